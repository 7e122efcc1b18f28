package dev.balsa.fuzz.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.etcd.auth.Role;
import dev.balsa.etcd.auth.User;
import dev.balsa.etcd.kv.KeyValue;
import dev.balsa.fuzz.Changes;
import dev.balsa.kv.StoreBuilder;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.backup.CorruptBackupException;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.statefiles.StateDirectory;
import dev.balsa.server.migration.EtcdImport;
import dev.balsa.server.migration.RestoredDirectory;
import dev.balsa.server.migration.bbolt.BboltWriter;
import dev.balsa.server.migration.bbolt.Bucket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Turns an input into the files of etcd that Balsa imports. */
final class EtcdFiles {
  private static final List<String> BUCKETS =
      List.of("key", "meta", "lease", "auth", "authUsers", "authRoles", "members");
  private static final int PAGE_BYTES = 4096;

  /** The rest of each page is empty, so changes are not spent on it. */
  private static final int USED_BYTES = 320;

  private final Path directory = Files.createTempDirectory("balsa-fuzz");
  private final Path database = directory.resolve("db");
  private final Path segment = directory.resolve("0000000000000000-0000000000000000.wal");
  private final byte[] valid = bbolt(records());

  EtcdFiles() throws IOException {
    List.of(directory, database, segment).forEach(path -> path.toFile().deleteOnExit());
  }

  /** Returns a valid database, as a list of bucket number, key and value. */
  static Bytes records() {
    ByteString a = ByteString.copyFromUtf8("a");
    KeyValue.Builder pair = KeyValue.newBuilder().setKey(a).setCreateRevision(2);
    Role.Builder role = Role.newBuilder().setName(ByteString.copyFromUtf8("r"));
    role.addKeyPermissionBuilder().setKey(a);
    ByteWriter out = new ByteWriter(512);
    out.octet(0).bytes(revision(2, "")).bytes(encoded(pair.setVersion(1)));
    out.octet(0).bytes(revision(3, "")).bytes(encoded(pair.setVersion(2).setLease(7)));
    out.octet(0).bytes(revision(4, "t")).bytes(encoded(KeyValue.newBuilder().setKey(a)));
    out.octet(0).bytes(revision(5, "")).bytes(encoded(pair.setCreateRevision(5).setVersion(1)));
    out.octet(1).bytes(Bytes.utf8("finishedCompactRev")).bytes(revision(2, ""));
    out.octet(1).bytes(Bytes.utf8("consistent_index")).bytes(number(1));
    out.octet(2).bytes(number(7)).bytes(Bytes.wrap(new byte[] {8, 7, 16, 1})); // ID and TTL
    out.octet(3).bytes(Bytes.utf8("authRevision")).bytes(number(3));
    out.octet(4).bytes(Bytes.utf8("a")).bytes(encoded(User.newBuilder().setName(a).addRoles("r")));
    out.octet(5).bytes(Bytes.utf8("r")).bytes(encoded(role));
    out.octet(6).bytes(Bytes.utf8("1"));
    return out.bytes(Bytes.utf8("{\"name\":\"a\",\"peerURLs\":[\"http://a:1\"]}")).written();
  }

  /** Returns the log that {@code etcdutl snapshot restore} writes for a single member. */
  static Bytes log() {
    ByteBuffer log = ByteBuffer.allocate(6 * 16).order(ByteOrder.LITTLE_ENDIAN);
    for (int type : new int[] {4, 1, 5, 2, 3, 5}) {
      // A length, then the type and data that holds member ID 1 and cluster ID 9.
      log.putLong(8).put(new byte[] {8, (byte) type, 26, 4, 8, 1, 16, 9});
    }
    return Bytes.wrap(log.array());
  }

  private static Bytes revision(long main, String suffix) {
    return new ByteWriter(18).anyLong(main).octet('_').anyLong(0).raw(Bytes.utf8(suffix)).written();
  }

  private static Bytes number(long value) {
    return new ByteWriter(8).anyLong(value).written();
  }

  private static Bytes encoded(Message.Builder message) {
    return Bytes.wrap(message.build().toByteArray());
  }

  private static byte[] bbolt(Bytes records) {
    Map<String, Map<Bytes, Bytes>> contents = new HashMap<>();
    ByteReader in = new ByteReader("records", records);
    try {
      while (in.remaining() > 0) {
        contents
            .computeIfAbsent(BUCKETS.get(in.octet("bucket") % BUCKETS.size()), _ -> new HashMap<>())
            .put(in.bytes("key"), in.bytes("value"));
      }
    } catch (MalformedBytesException truncated) {
      // The complete records are used.
    }
    Map<String, Bucket> buckets = new HashMap<>();
    contents.forEach((name, pairs) -> buckets.put(name, Bucket.of(pairs)));
    BboltWriter writer = new BboltWriter(buckets);
    ByteBuffer file = ByteBuffer.allocate((int) writer.sizeBytes());
    writer.fill(file);
    return file.array();
  }

  StoreView importRecords(Bytes records) throws IOException {
    return imported(bbolt(records));
  }

  /** Imports the valid database after {@link Changes} to the beginnings of its pages. */
  StoreView importChangedPages(Bytes changes) throws IOException {
    ByteBuffer used = ByteBuffer.allocate(valid.length / PAGE_BYTES * USED_BYTES);
    for (int at = 0; at < valid.length; at += PAGE_BYTES) {
      used.put(valid, at, USED_BYTES);
    }
    byte[] changed = Changes.apply(used.array(), changes.toArray());
    ByteBuffer file = ByteBuffer.allocate(Math.max(2, changed.length / USED_BYTES) * PAGE_BYTES);
    for (int page = 0; page < file.capacity() / PAGE_BYTES; page++) {
      int from = Math.min(page * USED_BYTES, changed.length);
      file.put(page * PAGE_BYTES, Arrays.copyOfRange(changed, from, from + USED_BYTES));
    }
    // Recomputes the FNV-1a checksum of the newer meta page.
    long checksum = 0xcbf29ce484222325L;
    for (int at = PAGE_BYTES + 16; at < PAGE_BYTES + 72; at++) {
      checksum = (checksum ^ (file.get(at) & 0xff)) * 0x100000001b3L;
    }
    return imported(file.order(ByteOrder.LITTLE_ENDIAN).putLong(PAGE_BYTES + 72, checksum).array());
  }

  private StoreView imported(byte[] file) throws IOException {
    var _ = isRestore(file, log());
    StoreBuilder store =
        new StoreBuilder(TableSettings.IN_MEMORY, new StateDirectory(FileDisk.at(directory)));
    return EtcdImport.read(database, /* checksDigest= */ false, store).finish().store().view();
  }

  boolean isRestoreLog(Bytes log) throws IOException {
    return isRestore(valid, log);
  }

  private boolean isRestore(byte[] file, Bytes log) throws IOException {
    Files.write(database, file);
    Files.write(segment, log.toArray());
    try {
      return RestoredDirectory.read(database, directory) != null;
    } catch (CorruptBackupException rejected) {
      return false;
    }
  }
}
