package dev.balsa.log.directory;

import dev.balsa.log.UnsupportedFormatException;
import java.io.IOException;
import java.nio.file.Path;

/** A data directory cannot be used. It was not changed. */
public final class DataDirectoryException extends IOException {
  private static final long serialVersionUID = 1;

  /** The reason why a data directory cannot be used. */
  public sealed interface Problem {
    /**
     * A running process has it open.
     *
     * @param pid its process id, 0 if unknown
     * @param started start time of that process, empty if unknown
     */
    record Locked(long pid, String started) implements Problem {}

    /** It belongs to another cluster. */
    record WrongCluster(long expected, long actual) implements Problem {}

    /** It belongs to another member of the cluster. */
    record WrongMember(long expected, long actual) implements Problem {}

    /** It contains no data of a member. */
    record Empty() implements Problem {}

    /** A restore or an import into it has not ended. */
    record Unfinished() implements Problem {}

    /** Its identity cannot be read. */
    record Damaged(String file, String why) implements Problem {}

    /** It was written by a version of the program with another format. */
    record OtherVersion(String why) implements Problem {}

    /** It contains a log, but no identity. */
    record IdentityMissing(String logFile) implements Problem {}

    /** Its log is missing. */
    record LogMissing() implements Problem {}

    /** It is fenced: another member has recognised that its data is not complete. */
    record Retired(FencedDirectory fencedDirectory) implements Problem {}

    /** It cannot be created or written. */
    record NotWritable(String why) implements Problem {}
  }

  private final transient Path directory;
  private final transient Problem problem;

  /** Creates an exception whose message describes the problem and the remedy. */
  public DataDirectoryException(Path directory, Problem problem) {
    super("Data directory " + directory + " " + text(problem));
    this.directory = directory;
    this.problem = problem;
  }

  DataDirectoryException(Path directory, IOException cause) {
    this(
        directory,
        cause instanceof UnsupportedFormatException
            ? new Problem.OtherVersion(String.valueOf(cause.getMessage()))
            : new Problem.NotWritable(String.valueOf(cause)));
    initCause(cause);
  }

  /** The directory. */
  public Path directory() {
    return directory;
  }

  /** The reason. */
  public Problem problem() {
    return problem;
  }

  private static String text(Problem problem) {
    return switch (problem) {
      case Problem.Locked locked ->
          "is in use by "
              + (locked.pid() == 0 ? "another process" : "process " + locked.pid())
              + (locked.started().isEmpty() ? "" : ", started " + locked.started())
              + ". Stop that one first, or give this one a directory of its own.";
      case Problem.WrongCluster wrong ->
          String.format(
              "belongs to cluster %016x, and this member was told to be in cluster %016x. Check the"
                  + " cluster's name and the path, or use an empty directory.",
              wrong.actual(), wrong.expected());
      case Problem.WrongMember wrong ->
          String.format(
              "belongs to member %d, and this is member %d. Two members must not share a log:"
                  + " check the path, or use an empty directory.",
              wrong.actual(), wrong.expected());
      case Problem.Unfinished unfinished ->
          "holds a restore or an import that has not ended. If that was interrupted, empty the"
              + " directory and repeat it.";
      case Problem.Empty() ->
          "holds nothing of a member. Check the path; if it lies on a disk of its own, see whether"
              + " that is mounted.";
      case Problem.Damaged damaged ->
          "has a damaged identity: "
              + damaged.file()
              + " "
              + damaged.why()
              + ". This member cannot prove who it was: set the directory aside and let the member"
              + " join as a new one.";
      case Problem.OtherVersion other -> "was not changed: " + other.why() + ".";
      case Problem.IdentityMissing missing ->
          "holds a log ("
              + missing.logFile()
              + ") but no identity. Restore the two identity files, or set the directory aside and"
              + " let the member join as a new one.";
      case Problem.LogMissing() ->
          "has lost its log: this member ran here before, and no segment is left. It must not vote"
              + " again as if it knew nothing: restore the segments, or set the directory aside and"
              + " let the member join as a new one.";
      case Problem.Retired retired -> retired.fencedDirectory().text();
      case Problem.NotWritable not ->
          "cannot be used: "
              + not.why()
              + ". Check the path, its owner and permissions, and the space on the disk.";
    };
  }
}
