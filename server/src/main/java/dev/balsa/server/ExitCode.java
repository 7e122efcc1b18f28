package dev.balsa.server;

import dev.balsa.exception.BalsaStartException;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.node.DivergedException;
import dev.balsa.node.RemovedException;
import java.io.UncheckedIOException;
import java.util.stream.Stream;

/** The exit codes of the {@code balsa} command. */
public enum ExitCode {
  DONE(0, "Success."),
  FAILED(
      1,
      "The command failed without changing anything: for example, a key was not found or a check failed."),
  USAGE(
      2,
      "An argument or the environment is invalid: for example, an unknown flag or a heap that is too small."),
  SECOND_COPY(3, "Another process is using the data directory."),
  ADDRESS_BUSY(4, "The address is already in use."),
  CORRUPT(5, "The data directory, backup or snapshot is corrupt."),
  WRONG_IDENTITY(6, "The data directory belongs to another cluster or member."),
  UNAVAILABLE(
      7,
      "No member responded, or there is no leader. The request had no effect and can be retried."),
  UNKNOWN(8, "The request may have taken effect. Check the result before you retry it."),
  NODE_FAILED(
      10, "The member stopped because of a disk error or a command that it could not apply."),
  RETIRED(
      11, "The data directory is fenced because it is a stale copy, a clone, or has lost entries."),
  DIVERGED(12, "The member stopped because its state differs from the majority's."),
  REMOVED(
      13, "The lab node was removed from the cluster. A removed server exits with 0, as in etcd."),
  OTHER_MEMBERS(14, "The member list does not match the cluster's membership."),
  DIRECTORY_GONE(
      15,
      "The data directory of a server that has run is empty, or a directory was deleted,"
          + " renamed, replaced or unmounted while its member was running."),
  UNSUPPORTED_FORMAT(
      16, "This version is too old for the cluster level, or for the format of the data."),
  SALVAGE_INCOMPLETE(
      17, "The salvage has created the data directory, but data is or may be missing."),
  INTERRUPTED(130, "The command was interrupted with Ctrl-C."),
  OUT_OF_MEMORY(
      137,
      "The member ran out of memory or was killed with SIGKILL. Acknowledged writes are on disk.");

  private final int number;
  private final String description;

  ExitCode(int number, String description) {
    this.number = number;
    this.description = description;
  }

  /** Returns the process exit status. */
  public int number() {
    return number;
  }

  /** Returns the meaning, as listed in docs/reference/exit-codes.md. */
  public String description() {
    return description;
  }

  /** Returns the code for a member that could not start, or was later rejected by its peers. */
  public static ExitCode of(BalsaStartException.Kind kind) {
    return switch (kind) {
      case DIRECTORY_LOCKED -> SECOND_COPY;
      case ADDRESS_IN_USE -> ADDRESS_BUSY;
      case CORRUPT -> CORRUPT;
      case UNSUPPORTED_FORMAT -> UNSUPPORTED_FORMAT;
      case IDENTITY_MISMATCH -> WRONG_IDENTITY;
      case FENCED -> RETIRED;
      case MEMBERSHIP_MISMATCH -> OTHER_MEMBERS;
      case DIRECTORY_MISSING -> DIRECTORY_GONE;
      case ADDRESS_UNUSABLE, DIRECTORY_UNUSABLE, INVALID_CERTIFICATES, TLS_REQUIRED -> USAGE;
      // Only clients have these.
      case UNREACHABLE, LOGIN_FAILED, EXACTLY_ONCE_UNSUPPORTED, UNSUPPORTED_PROXY -> USAGE;
      case INTERRUPTED, INCOMPATIBLE_DEPENDENCY -> FAILED;
    };
  }

  /** Returns the code for a running member that stopped with the given cause. */
  public static ExitCode stopped(Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof UnsupportedFormatException) {
        return UNSUPPORTED_FORMAT;
      }
    }
    return switch (cause) {
      case DivergedException _ -> DIVERGED;
      case RemovedException _ -> REMOVED;
      case UncheckedIOException io when io.getCause() instanceof CorruptLogException -> CORRUPT;
      default -> NODE_FAILED;
    };
  }

  /** Returns the code with the given number, or {@link #FAILED} if there is none. */
  public static ExitCode of(int number) {
    return Stream.of(values()).filter(code -> code.number == number).findFirst().orElse(FAILED);
  }
}
