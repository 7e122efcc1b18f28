package dev.balsa.log.segments;

import dev.balsa.core.ConfigurationAt;
import dev.balsa.core.ConfigurationCodec;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The log state built up by replaying records. Not thread-safe. */
public final class Replay implements SegmentScan.Visitor {
  /*
   * If earlier segments were deleted, replay begins with a gap: "start" is the start of the log,
   * but terms are known only from a later index. A later start record closes the gap. Until then,
   * an entry may truncate the log within the gap; the preceding term is unknown, so the lowest
   * possible term is assumed.
   */
  private final Terms terms = new Terms();
  private final EntryIndex index = new EntryIndex();
  private final RecentEntries recentEntries;
  private final ArrayList<ConfigurationAt> configurations = new ArrayList<>();
  private HardState hardState = HardState.INITIAL;
  private LogId start = LogId.ORIGIN;
  private boolean keepsEntries;

  public Replay(long tailBytesMax) {
    recentEntries = new RecentEntries(tailBytesMax);
  }

  /** Returns the term and vote. */
  public HardState hardState() {
    return hardState;
  }

  /** Returns the start of the log. */
  public LogId start() {
    return start;
  }

  /** Returns whether entries after the start of the log are missing. */
  boolean hasGap() {
    return start.index() < terms.start().index();
  }

  /** Returns the terms of all entries. */
  public Terms terms() {
    return terms;
  }

  EntryIndex index() {
    return index;
  }

  RecentEntries recentEntries() {
    return recentEntries;
  }

  /** Returns the configuration entries in ascending order. */
  List<ConfigurationAt> configurations() {
    return List.copyOf(configurations);
  }

  /** Initializes the state from the header of a segment whose predecessors were deleted. */
  void adopt(SegmentHeader header) {
    hardState = header.hardState();
    start = header.start();
    LogId before = new LogId(header.firstIndex() - 1, header.lastTerm());
    terms.reset(before);
    index.reset(before.index());
  }

  /**
   * Starts a segment.
   *
   * @param newKeepsEntries whether to cache its entries; false for old segments, whose entries
   *     would be evicted anyway
   */
  void begin(long segmentId, boolean newKeepsEntries) {
    index.begin(segmentId);
    keepsEntries = newKeepsEntries;
  }

  /** Returns why a segment with this header cannot come next, or null if it can. */
  @Nullable String validate(SegmentHeader header) {
    if (header.firstIndex() != terms.lastIndex() + 1) {
      return "it begins with entry " + header.firstIndex() + " after entry " + terms.lastIndex();
    }
    if (header.lastTerm() != terms.lastTerm()
        || !header.hardState().equals(hardState)
        || !header.start().equals(start)) {
      return "the term, vote, or log start in its header does not match the preceding segments";
    }
    return null;
  }

  @Override
  public @Nullable String accept(LogRecord record, ByteBuffer file) {
    return switch (record.kind()) {
      case LogRecord.HARD_STATE -> accept(record.hardState());
      case LogRecord.START -> acceptStart(record);
      case LogRecord.ENTRY -> acceptEntry(record, file);
      default -> "a record has kind " + record.kind() + ", which this version does not support";
    };
  }

  /**
   * Returns why this version cannot read an entry, or null if it can. An unreadable entry must not
   * be skipped.
   */
  public static @Nullable String unreadable(LogRecord record, ByteBuffer file) {
    for (EntryKind kind : EntryKind.values()) {
      if (kind.number() == record.entryKind()) {
        return kind == EntryKind.CONFIGURATION ? unreadableConfiguration(record, file) : null;
      }
    }
    return "an entry has kind " + record.entryKind() + ", which this version does not support";
  }

  private static @Nullable String unreadableConfiguration(LogRecord record, ByteBuffer file) {
    try {
      record.entry(file);
      return null;
    } catch (IllegalArgumentException e) {
      return "entry " + record.index() + " cannot be read: " + e.getMessage();
    }
  }

  /** Returns whether a record with a valid checksum has an unknown kind or version. */
  static boolean isUnsupported(LogRecord record, ByteBuffer file) {
    if (record.kind() != LogRecord.ENTRY) {
      return record.kind() > LogRecord.START;
    }
    if (record.entryKind() == EntryKind.CONFIGURATION.number()) {
      return record.payloadBytes() > 0
          && !ConfigurationCodec.isKnownFormat(record.payload(file).at(0));
    }
    return unreadable(record, file) != null;
  }

  /** Returns whether this version can read a start record. */
  public static boolean isValidStart(LogRecord record) {
    boolean knowsHow =
        record.entryKind() == LogRecord.KEEPS || record.entryKind() == LogRecord.RESETS;
    return knowsHow && record.index() > 0 && record.term() > 0;
  }

  private @Nullable String accept(HardState next) {
    String error = validate(hardState, next);
    if (error == null) {
      hardState = next;
    }
    return error;
  }

  /**
   * Returns why a hard state transition is invalid, or null if it is valid. The term never
   * decreases, and a vote never changes within a term (§5.2).
   */
  static @Nullable String validate(HardState before, HardState next) {
    if (next.term() < before.term()) {
      return "term " + next.term() + " follows term " + before.term();
    }
    boolean changed = next.term() == before.term() && next.votedFor() != before.votedFor();
    if (changed && before.votedFor() != HardState.NONE) {
      return "the vote of term "
          + next.term()
          + " changes from "
          + before.votedFor()
          + " to "
          + next.votedFor();
    }
    return null;
  }

  /**
   * Returns why a move of the log start is invalid, or null if it is valid. The start only
   * advances.
   */
  static @Nullable String validate(LogId before, LogId next, long currentTerm) {
    if (next.index() <= before.index() || next.term() < before.term()) {
      return "the start of the log moves from " + before + " to " + next;
    }
    return next.term() > currentTerm ? newerThan(currentTerm, next.index(), next.term()) : null;
  }

  /** Returns the error message for an entry whose term exceeds the current term. */
  static String newerThan(long currentTerm, long index, long term) {
    return "entry " + index + " has term " + term + ", but the current term is " + currentTerm;
  }

  private @Nullable String acceptStart(LogRecord record) {
    if (!isValidStart(record)) {
      return "this version cannot read a log start record";
    }
    LogId next = record.start();
    boolean resets = record.entryKind() == LogRecord.RESETS;
    String error = validate(start, next, hardState.term());
    if (error != null) {
      return error;
    }
    boolean known = next.index() > terms.start().index();
    if (known && resets == terms.contains(next)) {
      return "the log start record marks entry "
          + next.index()
          + (resets ? " as absent, but it is present" : " as present, but it is absent");
    }
    start = next;
    configurations.removeIf(each -> resets || each.index() <= next.index());
    if (resets) {
      terms.reset(next);
      index.reset(next.index());
      recentEntries.reset();
    } else if (next.index() >= terms.start().index()) {
      terms.discard(next);
      index.discard(next.index());
      recentEntries.discard(next.index());
    }
    return null;
  }

  private @Nullable String acceptEntry(LogRecord record, ByteBuffer file) {
    String unreadable = unreadable(record, file);
    if (unreadable != null) {
      return unreadable;
    }
    if (record.term() > hardState.term()) {
      return newerThan(hardState.term(), record.index(), record.term());
    }
    if (hasGap() && record.index() > start.index() && record.index() <= terms.start().index()) {
      truncateIntoGap(record.index() - 1);
    }
    String error = terms.validate(record.index(), record.term());
    if (error != null) {
      return error;
    }
    terms.add(record.index(), record.term());
    index.add(record.index(), record.offset());
    configurations.removeIf(each -> each.index() >= record.index());
    if (record.entryKind() == EntryKind.CONFIGURATION.number()) {
      configurations.add(new ConfigurationAt(record.index(), record.entry(file).configuration()));
    }
    if (keepsEntries) {
      recentEntries.add(record.entry(file));
    }
    return null;
  }

  private void truncateIntoGap(long lastIndex) {
    LogId before =
        lastIndex == start.index() ? start : new LogId(lastIndex, Math.max(1, start.term()));
    terms.reset(before);
    index.reset(lastIndex);
    recentEntries.reset();
  }
}
