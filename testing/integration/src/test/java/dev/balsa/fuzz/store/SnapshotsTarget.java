package dev.balsa.fuzz.store;

import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.fuzz.FuzzTarget;
import dev.balsa.fuzz.NoCrc;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.AuthRequest;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.log.backup.CorruptBackupException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Loads a state from a member's snapshot or from etcd's files. The state is either rejected with an
 * {@link IOException}, or it can be saved, restored and changed. The first byte selects the format.
 */
final class SnapshotsTarget implements FuzzTarget {
  private static final int MEMBER = 0;
  private static final int STORE_WITHOUT_HASH = 1;
  private static final int ETCD_RECORDS = 2;
  private static final int ETCD_PAGES = 3;
  private static final int ETCD_LOG = 4;
  private static final long CHECKSUM = new NoCrc().getValue();
  private static final Pattern COMPUTED_HASH = Pattern.compile("computed hash is (\\w+)");

  private final EtcdFiles etcd = new EtcdFiles();

  SnapshotsTarget() throws IOException {}

  @Override
  public List<byte[]> seeds() throws IOException, ReflectiveOperationException {
    List<byte[]> seeds = new ArrayList<>();
    for (byte[] commands : new CommandsTarget().seeds()) {
      // Later steps of a sequence undo what the earlier ones have built.
      byte[] first = Arrays.copyOf(commands, commands.length * 2 / 3);
      Replica replica = new CommandsTarget.Sequence(first).original.copy();
      StoreView view = replica.store.view();
      Bytes store = Replica.written(view);
      int trailer = ByteWriter.varintBytes(view.stateHash()) + ByteWriter.varintBytes(CHECKSUM);
      seeds.add(input(MEMBER, replica.restoredFrom));
      seeds.add(input(STORE_WITHOUT_HASH, store.slice(0, store.length() - trailer)));
    }
    seeds.removeIf(seed -> seed.length > inputBytesMax());
    seeds.add(input(ETCD_RECORDS, EtcdFiles.records()));
    seeds.add(input(ETCD_PAGES, Bytes.EMPTY));
    seeds.add(input(ETCD_LOG, EtcdFiles.log()));
    return seeds;
  }

  private static byte[] input(int format, Bytes content) {
    return new ByteWriter(content.length() + 1).octet(format).raw(content).written().toArray();
  }

  @Override
  public int inputBytesMax() {
    return 2048;
  }

  @Override
  public boolean run(byte[] input) throws IOException {
    if (input.length == 0) {
      return false;
    }
    Bytes content = Bytes.wrap(input, 1, input.length - 1);
    int format = Math.floorMod(input[0], ETCD_LOG + 1);
    Replica replica = new Replica();
    try {
      switch (format) {
        case MEMBER, STORE_WITHOUT_HASH -> {
          Bytes snapshot = format == MEMBER ? content : withHash(content);
          if (restore(replica, snapshot) != null) {
            return false;
          }
        }
        case ETCD_RECORDS -> load(replica, etcd.importRecords(content));
        case ETCD_PAGES -> load(replica, etcd.importChangedPages(content));
        default -> {
          return etcd.isRestoreLog(content);
        }
      }
    } catch (CorruptBackupException rejected) {
      return false;
    }
    use(replica.copy());
    return true;
  }

  private static void load(Replica replica, StoreView imported) throws IOException {
    replica.machine.restore(new ByteArrayInputStream(Replica.written(imported).toArray()));
  }

  /** Appends the state hash that the reader expects, which the fuzzer could not guess. */
  private static Bytes withHash(Bytes content) {
    String rejection = restore(new Replica(), withTrailer(content, 0));
    Matcher computed = COMPUTED_HASH.matcher(String.valueOf(rejection));
    return withTrailer(
        content, computed.find() ? Long.parseUnsignedLong(computed.group(1), 16) : 0);
  }

  private static Bytes withTrailer(Bytes content, long hash) {
    return new ByteWriter(content.length()).raw(content).varint(hash).varint(CHECKSUM).written();
  }

  /** Returns why a snapshot is rejected, or null. */
  private static @Nullable String restore(Replica replica, Bytes snapshot) {
    List<?> before = replica.summary();
    try {
      replica.machine.restore(new ByteArrayInputStream(snapshot.toArray()));
      return null;
    } catch (IOException rejected) {
      Check.that(replica.summary().equals(before), "a failed restore changes nothing");
      return rejected.toString();
    }
  }

  /** Applies commands that touch every part of the state. */
  private static void use(Replica replica) throws IOException {
    StoreView view = replica.store.view();
    long oldest = Math.max(1, view.compactRevision());
    List<Request> requests = new ArrayList<>();
    view.scan(KeyRange.ALL, pair -> requests.add(PutRequest.of(pair.key(), Bytes.EMPTY)));
    requests.addFirst(new TickRequest(view.logTimeMillis(), 1_500));
    requests.add(RangeRequest.range(KeyRange.NO_END, KeyRange.NO_END).at(oldest));
    requests.add(new CompactionRequest(oldest + 1));
    requests.add(new AuthRequest.RoleDelete("r"));
    requests.add(DeleteRangeRequest.of(Bytes.utf8("a")));
    requests.add(new RestoreRequest());
    long index = view.appliedIndex();
    for (Request request : requests) {
      Bytes command = Commands.encode(request, StoreLimits.DEFAULT);
      replica.machine.apply(new Entry(++index, 1, EntryKind.COMMAND, command));
    }
    replica.copy().machine.termStarted(new Entry(index + 1, 2, EntryKind.NO_OP, Bytes.EMPTY));
  }
}
