package dev.balsa.log.statefiles;

import java.io.IOException;

/** Thrown when a file of a snapshot is missing, is unreadable or has wrong contents. */
public final class CorruptFileException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** Stands for the log. No state file has this name, so none is repaired. */
  private static final String LOG = "log";

  /** What is known about the file, in the order of increasing certainty that it is damaged. */
  public enum Evidence {
    /** A read has failed, which says nothing about the contents. */
    READ_FAILED,
    /** Reads have kept failing for several seconds. */
    UNREADABLE,
    /** The file is missing, or has the wrong size or contents. */
    WRONG_CONTENTS
  }

  private final String name;
  private final Evidence evidence;
  private final String predicate;

  /** Creates an exception for a file, named as in {@link StateFiles#names}, with wrong contents. */
  public CorruptFileException(String name, String problem) {
    this(name, Evidence.WRONG_CONTENTS, "is corrupt: " + problem);
  }

  private CorruptFileException(String name, Evidence evidence, String predicate) {
    super((name.equals(LOG) ? "the log " : "the state file " + name + " ") + predicate);
    this.name = name;
    this.evidence = evidence;
    this.predicate = predicate;
  }

  static CorruptFileException readFailed(String name, long position, IOException cause) {
    return new CorruptFileException(
        name,
        Evidence.READ_FAILED,
        "cannot be read at byte " + position + ": " + cause.getMessage());
  }

  /** Returns an exception for a failed read of the log, which can only be tried again. */
  public static CorruptFileException logReadFailed(long index, IOException cause) {
    return new CorruptFileException(
        LOG, Evidence.READ_FAILED, "cannot be read at entry " + index + ": " + cause.getMessage());
  }

  /** Returns the same error for a file whose reads have kept failing. */
  CorruptFileException persistent() {

    return evidence == Evidence.READ_FAILED
        ? new CorruptFileException(name, Evidence.UNREADABLE, predicate)
        : this;
  }

  /** Returns what is known about the file. */
  public Evidence evidence() {
    return evidence;
  }

  /** Returns the file's name in {@link StateFiles#names}. */
  public String name() {
    return name;
  }
}
