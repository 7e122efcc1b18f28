package dev.balsa.groups.journal;

import dev.balsa.core.Entry;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.Disk;
import dev.balsa.log.directory.FileFormats;
import dev.balsa.log.segments.SegmentHeader;
import dev.balsa.log.segments.SegmentedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Replays the journal's writes to the groups' segments and syncs them. A group with a missing
 * segment is left unchanged and rejected. Not thread-safe.
 */
final class JournalReplay {
  private static final int READ_BYTES = 1 << 20;

  private record SegmentKey(int group, long segmentId) {}

  private interface RecordVisitor {
    void visit(JournalRecord record) throws IOException;
  }

  private final SegmentedLog log;
  private final long owner;
  private final Journal.Disks disks;
  private final Map<Integer, @Nullable Disk> found = new HashMap<>();
  private final Map<SegmentKey, Disk.File> files = new LinkedHashMap<>();
  private final Map<Integer, CorruptLogException> rejected = new LinkedHashMap<>();

  private int replayedWrites;
  private long bytes;

  JournalReplay(SegmentedLog log, long owner, Journal.Disks disks) {
    this.log = log;
    this.owner = owner;
    this.disks = disks;
  }

  void run() throws IOException {
    try {
      forEachRecord(this::check);
      forEachRecord(this::write);
      for (Disk.File file : files.values()) {
        file.sync();
      }
      for (Map.Entry<Integer, CorruptLogException> each : rejected.entrySet()) {
        disks.markRejected(each.getKey(), each.getValue());
      }
    } finally {
      for (Disk.File file : files.values()) {
        file.close();
      }
    }
  }

  /** Returns the number of replayed writes. */
  int replayedWrites() {
    return replayedWrites;
  }

  /** Returns the total size of the writes in the journal, in bytes. */
  long bytes() {
    return bytes;
  }

  /** Visits only complete sets of writes; the last set may be incomplete after a crash. */
  private void forEachRecord(RecordVisitor step) throws IOException {
    List<JournalRecord> parts = new ArrayList<>();
    long next = log.start().index() + 1;
    while (next <= log.durableIndex()) {
      for (Entry entry : log.read(next, READ_BYTES)) {
        JournalRecord record = JournalRecord.decode(entry.payload());
        if (record == null) {
          throw new CorruptLogException(
              FileFormats.JOURNAL, 0, entry.index(), "the entry does not describe a write");
        }
        if (record.part() == 0) {
          parts.clear();
        }
        parts.add(record);
        if (parts.size() == record.parts()) {
          for (JournalRecord part : parts) {
            step.visit(part);
          }
        }
        next = entry.index() + 1;
      }
    }
  }

  private void write(JournalRecord record) throws IOException {
    bytes += record.bytes().length();
    Disk.File file = files.get(new SegmentKey(record.group(), record.segmentId()));
    if (file != null && !rejected.containsKey(record.group())) {
      file.write(record.position(), record.buffer());
      replayedWrites++;
    }
  }

  private void check(JournalRecord record) throws IOException {
    SegmentKey key = new SegmentKey(record.group(), record.segmentId());
    if (!files.containsKey(key)) {
      find(key, record);
    }
    Disk.File file = files.get(key);
    if (file != null && record.position() > file.sizeBytes() - record.bytes().length()) {
      reject(record, SegmentHeader.fileName(record.segmentId()), "a write lies beyond its end");
    }
  }

  private void find(SegmentKey key, JournalRecord record) throws IOException {
    if (!found.containsKey(record.group())) {
      found.put(record.group(), disks.of(record.group()));
    }
    Disk disk = found.get(record.group());
    String name = SegmentHeader.fileName(record.segmentId());
    long lowest = disk == null ? 0 : lowest(disk);
    if (disk == null || lowest == 0 || !disk.list().contains(name)) {
      if (lowest == 0 || record.segmentId() > lowest) {
        reject(record, name, "it is missing");
      }
      return;
    }
    Disk.File file = disk.openForWriting(name);
    files.put(key, file);
    ByteBuffer head = ByteBuffer.allocate(SegmentHeader.BYTES);
    file.read(0, head);
    String problem = SegmentHeader.validate(head.flip(), file.sizeBytes());
    if (problem == null) {
      SegmentHeader header = SegmentHeader.decode(head);
      if (header.group() != record.group()) {
        problem = "it belongs to group " + header.group() + ", not " + record.group();
      } else if (header.owner() != owner) {
        problem = "it belongs to another data directory";
      }
    }
    if (problem != null) {
      reject(record, name, problem);
    }
  }

  private static long lowest(Disk disk) throws IOException {
    return disk.list().stream().mapToLong(SegmentHeader::idOf).filter(id -> id > 0).min().orElse(0);
  }

  private void reject(JournalRecord record, String name, String reason) {
    rejected.putIfAbsent(
        record.group(),
        new CorruptLogException(
            name,
            record.position(),
            1,
            "the group journal contains writes to this segment of group "
                + record.group()
                + ", but "
                + reason));
  }
}
