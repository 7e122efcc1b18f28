package dev.balsa.log.segments;

import dev.balsa.log.LogSettings;
import dev.balsa.log.Sectors;
import dev.balsa.log.disk.Checksum;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Verifies a sealed segment incrementally in constant memory. Not thread-safe. */
final class SealedScan {
  /*
   * A state machine over the segment's bytes, excluding sector stamps. Each part (segment header,
   * batch or record header, payload, sector padding) determines the length of the next. Payloads
   * are checksummed but not retained. The only result is whether everything up to the end mark is
   * valid. SegmentScan reports the kind and location of an error, but needs the whole file in
   * memory.
   */

  private enum Part {
    HEADER,
    FRAME,
    RECORD,
    PAYLOAD,
    GAP,
    /** The segment is sealed; the rest is ignored. */
    REST,
    WRONG
  }

  private final LogSettings settings;
  private final long id;
  private final long fileBytes;
  private final int contentBytes;
  private final Checksum checksum;
  private final ByteBuffer part = ByteBuffer.allocate(SegmentHeader.BYTES);

  private Part state = Part.HEADER;
  private int wanted = SegmentHeader.BYTES;
  private long position;
  private int offset;
  private int chain;
  private long sequence;
  private int recordsEnd;
  private int frameEnd;
  private @Nullable LogRecord record;
  private long nextId;

  /**
   * Creates a scan that starts at the first byte of a file.
   *
   * @param settings the required owner
   * @param id the required segment number
   * @param fileBytes the size of the file
   */
  public SealedScan(LogSettings settings, long id, long fileBytes) {
    this.settings = settings;
    this.id = id;
    this.fileBytes = fileBytes;
    this.contentBytes = Sectors.contentBytes(fileBytes);
    this.checksum = new Checksum(settings.owner(), id);
  }

  /** Verifies the buffer's remaining bytes as the next part of the file. */
  public void add(ByteBuffer piece) {
    while (wanted > 0 && piece.hasRemaining()) {
      int inSector = (int) (position % Sectors.SECTOR_BYTES);
      if (inSector >= Sectors.CONTENT_BYTES) {
        skip(piece, Math.min(Sectors.SECTOR_BYTES - inSector, piece.remaining()));
        continue;
      }
      int length = Math.min(Math.min(wanted, Sectors.CONTENT_BYTES - inSector), piece.remaining());
      int from = piece.position();
      if (state == Part.PAYLOAD) {
        checksum.add(piece, from, from + length);
      } else if (state != Part.GAP) {
        part.put(piece.slice(from, length));
      }
      skip(piece, length);
      offset += length;
      wanted -= length;
      if (wanted == 0) {
        part.flip();
        partCompleted();
        part.clear();
      }
    }
  }

  private void skip(ByteBuffer piece, int length) {
    piece.position(piece.position() + length);
    position += length;
  }

  /**
   * Returns whether the segment is valid and complete, and its end mark refers to the next segment.
   */
  public boolean isIntact() {
    return state == Part.REST && nextId == id + 1;
  }

  private void expect(Part next, int bytes) {
    state = next;
    wanted = bytes;
  }

  private void wrong() {
    expect(Part.WRONG, 0);
  }

  private void partCompleted() {
    switch (state) {
      case HEADER -> header();
      case FRAME -> frame();
      case RECORD -> record();
      case PAYLOAD -> payload();
      case GAP -> end();
      case REST, WRONG -> throw new IllegalStateException("the scan has already finished");
    }
  }

  private void header() {
    if (SegmentHeader.validate(part, fileBytes) != null) {
      wrong();
      return;
    }
    SegmentHeader header = SegmentHeader.decode(part);
    chain = header.chain();
    sequence = header.sequence();
    if (header.id() == id && header.owner() == settings.owner()) {
      expect(Part.FRAME, BatchFrame.HEAD_BYTES);
    } else {
      wrong();
    }
  }

  private void frame() {
    BatchFrame frame =
        BatchFrame.decode(part, 0, offset - BatchFrame.HEAD_BYTES, contentBytes, checksum);
    if (frame == null || frame.sequence() != sequence || frame.previous() != chain) {
      wrong();
      return;
    }
    recordsEnd = frame.recordsEnd();
    frameEnd = frame.end();
    next();
  }

  /** Expects another record or the end of the batch. No record may follow the end mark. */
  private void next() {
    int left = recordsEnd - offset;
    if (left == 0 && offset == frameEnd) {
      end();
    } else if (left == 0) {
      expect(Part.GAP, frameEnd - offset);
    } else if (left < LogRecord.HEAD_BYTES || nextId != 0) {
      wrong();
    } else {
      expect(Part.RECORD, LogRecord.HEAD_BYTES);
    }
  }

  private void record() {
    LogRecord head = LogRecord.unchecked(part, 0, offset - LogRecord.HEAD_BYTES);
    record = head;
    if (head.payloadBytes() < 0 || head.payloadBytes() > recordsEnd - offset) {
      wrong();
      return;
    }
    checksum.begin();
    checksum.add(part, Integer.BYTES, LogRecord.HEAD_BYTES);
    if (head.payloadBytes() == 0) {
      payload();
    } else {
      expect(Part.PAYLOAD, head.payloadBytes());
    }
  }

  private void payload() {
    LogRecord read = record;
    if (read == null || read.checksum() != checksum.value() || read.previous() != chain) {
      wrong();
      return;
    }
    if (read.kind() == LogRecord.SEAL) {
      nextId = read.index();
    } else {
      chain = read.checksum();
    }
    next();
  }

  private void end() {
    sequence++;
    if (nextId != 0) {
      expect(Part.REST, 0);
    } else if (offset + BatchFrame.HEAD_BYTES > contentBytes) {
      wrong();
    } else {
      expect(Part.FRAME, BatchFrame.HEAD_BYTES);
    }
  }
}
