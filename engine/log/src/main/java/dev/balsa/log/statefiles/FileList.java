package dev.balsa.log.statefiles;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.balsa.core.LogId;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.CorruptSnapshotException;
import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.disk.Checksum;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The state files that belong to a snapshot.
 *
 * @param files the files, which are sorted by name
 */
public record FileList(List<ListedFile> files) {
  /*
   * Layout, big-endian: 0 "BALSALST", 8 checksum of the rest, 12 version, 16 owner, 24 number of
   * files, 28 for each file: name length (1 byte), name, size (8), CRC32C (4). The checksum is
   * seeded with the snapshot's index and term, so that the list of another snapshot is rejected.
   */

  /** The list without files. */
  public static final FileList EMPTY = new FileList(List.of());

  /** The maximum number of files in a list. */
  public static final int FILES_MAX = 1 << 16;

  private static final int HEAD_BYTES = 28;
  private static final int ENTRY_BYTES = 1 + Long.BYTES + Integer.BYTES;

  /** The maximum size of an encoded list. */
  public static final int BYTES_MAX =
      HEAD_BYTES + FILES_MAX * (ENTRY_BYTES + ListedFile.NAME_LENGTH_MAX);

  /** The first 8 bytes of a list, in every format version. */
  public static final long MAGIC = 0x42414c53414c5354L;

  /** The format version that this release reads and writes. */
  public static final int VERSION = 1;

  private static final String NEW = ".new";
  private static final Pattern NAME =
      Pattern.compile("snapshot-[0-9a-f]{16}-[0-9a-f]{16}\\.files(\\.new)?");

  /**
   * Sorts the files.
   *
   * @throws IllegalArgumentException if a name is repeated, or there are too many files
   */
  public FileList {
    files = files.stream().sorted(Comparator.comparing(ListedFile::name)).toList();
    if (files.size() > FILES_MAX) {
      throw new IllegalArgumentException(
          "a snapshot has " + files.size() + " files, but the limit is " + FILES_MAX);
    }
    for (int i = 1; i < files.size(); i++) {
      if (files.get(i).name().equals(files.get(i - 1).name())) {
        throw new IllegalArgumentException(files.get(i).name() + " is listed twice");
      }
    }
  }

  /** Returns the names in ascending order. */
  public List<String> names() {
    return files.stream().map(ListedFile::name).toList();
  }

  /** Returns the total size of the files. */
  public long sizeBytes() {
    return files.stream().mapToLong(ListedFile::sizeBytes).sum();
  }

  /** Returns a list without the files of the given names, and with the added ones. */
  public FileList replace(Collection<String> removed, List<ListedFile> added) {
    Set<String> names = Set.copyOf(removed);
    List<ListedFile> next = new ArrayList<>(added);
    files.stream().filter(file -> !names.contains(file.name())).forEach(next::add);
    return new FileList(next);
  }

  /** Returns the name of a snapshot's list in the data directory. */
  public static String fileName(SnapshotMeta meta) {
    return fileName(meta.logStart());
  }

  private static String fileName(LogId last) {
    return String.format("snapshot-%016x-%016x.files", last.index(), last.term());
  }

  /** Returns whether a name in the data directory is that of a list, complete or not. */
  public static boolean isList(String fileName) {
    return NAME.matcher(fileName).matches();
  }

  /** Encodes the list for a snapshot in the data directory with the given ID. */
  public ByteBuffer encode(SnapshotMeta meta, long owner) {
    int bytes = HEAD_BYTES + files.stream().mapToInt(f -> ENTRY_BYTES + f.name().length()).sum();
    ByteBuffer out = ByteBuffer.allocate(bytes);
    out.putLong(MAGIC).putInt(0).putInt(VERSION).putLong(owner).putInt(files.size());
    for (ListedFile file : files) {
      out.put((byte) file.name().length()).put(file.name().getBytes(US_ASCII));
      out.putLong(file.sizeBytes()).putInt(file.checksum());
    }
    return out.flip().putInt(8, checksum(out, meta.logStart()));
  }

  private static int checksum(ByteBuffer list, LogId last) {
    return new Checksum(last.index(), last.term()).of(list, 12, list.limit());
  }

  /**
   * Decodes the buffer's remaining bytes, leaving the buffer unchanged.
   *
   * @throws CorruptSnapshotException unless {@link #encode} returned them for the same arguments
   */
  public static FileList decode(ByteBuffer bytes, SnapshotMeta meta, long owner)
      throws CorruptSnapshotException {
    return decode(bytes, meta.logStart(), owner);
  }

  private static FileList decode(ByteBuffer bytes, LogId last, long owner)
      throws CorruptSnapshotException {
    ByteBuffer in = bytes.slice();
    if (in.limit() < HEAD_BYTES || in.getLong() != MAGIC || in.getInt() != checksum(in, last)) {
      throw corrupt(last, "the list of files does not match its checksum");
    }
    if (in.getInt() != VERSION) {
      throw corrupt(last, "the list of files has an unknown format version");
    }
    if (in.getLong() != owner) {
      throw corrupt(last, "the list of files was written by another data directory");
    }
    try {
      List<ListedFile> files = new ArrayList<>();
      int count = in.getInt();
      while (in.hasRemaining()) {
        byte[] name = new byte[Byte.toUnsignedInt(in.get())];
        in.get(name);
        files.add(new ListedFile(new String(name, US_ASCII), in.getLong(), in.getInt()));
      }
      if (files.size() != count) {
        throw corrupt(last, "the list has " + files.size() + " files instead of " + count);
      }
      return new FileList(files);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw corrupt(last, "the list of files is invalid: " + e);
    }
  }

  /**
   * Reads the list of a snapshot.
   *
   * @param owner the owner in the snapshot's header
   * @throws CorruptSnapshotException if the list is missing or corrupt
   */
  public static FileList read(Disk disk, SnapshotMeta meta, long owner) throws IOException {
    try (Disk.File file = disk.open(fileName(meta))) {
      return read(file, meta.logStart(), owner);
    } catch (NoSuchFileException missing) {
      throw corrupt(meta.logStart(), "the list of files is missing");
    }
  }

  /** Reads the list of a snapshot without needing its header. Returns null if there is none. */
  public static @Nullable FileList readIfIntact(Disk disk, LogId last) throws IOException {
    try (Disk.File file = disk.open(fileName(last))) {
      ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES);
      file.read(0, head);
      return read(file, last, /* owner= */ head.getLong(16));
    } catch (NoSuchFileException | CorruptSnapshotException lost) {
      return null;
    }
  }

  private static FileList read(Disk.File file, LogId last, long owner) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(file.sizeBytes(), BYTES_MAX));
    file.read(0, bytes);
    return decode(bytes.flip(), last, owner);
  }

  /**
   * Makes this the durable list of a snapshot, atomically replacing any other. The contents of the
   * files must be durable; this method makes their names durable first (rule F1).
   *
   * @throws DiskFullException if the disk is full, in which case nothing has changed
   * @throws IOException if an I/O error occurs; either list may be present after a restart
   */
  public void write(Disk disk, SnapshotMeta meta, long owner) throws IOException {
    String temporary = fileName(meta) + NEW;
    Disk.File file = disk.create(temporary);
    try (file) {
      file.write(0, encode(meta, owner));
      file.sync();
      read(file, meta.logStart(), owner);
    } catch (DiskFullException full) {
      disk.delete(temporary);
      throw full;
    }
    try {
      disk.sync();
      disk.rename(temporary, fileName(meta));
      disk.sync();
    } catch (DiskFullException full) {
      // Callers take a full disk to mean that the old list is still in effect.
      throw new IOException("cannot replace " + fileName(meta) + ": " + full.getMessage(), full);
    }
  }

  private static CorruptSnapshotException corrupt(LogId last, String reason) {
    return new CorruptSnapshotException(fileName(last), 0, reason);
  }
}
