package dev.balsa.server.process;

import dev.balsa.BalsaStartException;
import dev.balsa.kv.requests.CapacityExceededException;
import dev.balsa.log.DamagedLogException;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.node.DivergedException;
import dev.balsa.node.RemovedException;
import java.io.UncheckedIOException;

/**
 * How a member's process and the {@code balsa} command end. The table in docs/reference/exit-codes.md says
 * the same.
 */
public enum ExitCode {
  /** It worked. */
  DONE(0),
  /** It did not work, and nothing happened. */
  FAILED(1),
  /** The command line or the machine has to be corrected. */
  USAGE(2),
  /** A living process uses this node's data directory. */
  SECOND_COPY(3),
  /** Another process listens on the address. */
  ADDRESS_BUSY(4),
  /** The data in the directory are damaged. */
  DAMAGED(5),
  /** The data directory belongs to another cluster or another member. */
  WRONG_IDENTITY(6),
  /** No member answers, or there is no leader; nothing happened. */
  UNAVAILABLE(7),
  /** The request may have taken effect or not. */
  UNKNOWN(8),
  /** Refuses to open a port to other machines without authentication. */
  INSECURE(9),
  /** A running node could not go on. */
  NODE_FAILED(10),
  /** Other members have refused the data directory for good. */
  RETIRED(11),
  /** The state of a node differed from that of a majority, and the node stopped. */
  DIVERGED(12),
  /** The cluster has removed this member. */
  REMOVED(13),
  /** The list names other members than the cluster has. */
  OTHER_MEMBERS(14),
  /** The data directory of a running node is not where it was any more. */
  DIRECTORY_GONE(15),
  /** The data has a format version that this release cannot read. */
  UNSUPPORTED_FORMAT(16),
  /** Ctrl-C. */
  INTERRUPTED(130),
  /** A member used up its memory, and Java or the system ended it. */
  OUT_OF_MEMORY(137);

  private final int number;

  ExitCode(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /** The code for a member that could not start, or was refused by the others later. */
  public static ExitCode of(BalsaStartException.Kind kind) {
    return switch (kind) {
      case DIRECTORY_LOCKED -> SECOND_COPY;
      case ADDRESS_BUSY -> ADDRESS_BUSY;
      case DAMAGED -> DAMAGED;
      case UNSUPPORTED_FORMAT -> UNSUPPORTED_FORMAT;
      case WRONG_IDENTITY -> WRONG_IDENTITY;
      case RETIRED -> RETIRED;
      case OTHER_MEMBERS -> OTHER_MEMBERS;
      case DIRECTORY_GONE -> DIRECTORY_GONE;
      case INSECURE -> INSECURE;
      case ADDRESS_UNUSABLE, DIRECTORY_UNUSABLE, CERTIFICATES_UNUSABLE -> USAGE;
      case INTERRUPTED, NETTY_UNUSABLE -> FAILED;
    };
  }

  /** The code for a member that ran and has stopped by itself. */
  public static ExitCode stopped(Throwable cause) {
    for (Throwable each = cause; each != null; each = each.getCause()) {
      if (each instanceof UnsupportedFormatException) {
        return UNSUPPORTED_FORMAT;
      }
    }
    return switch (cause) {
      case DivergedException other -> DIVERGED;
      case RemovedException removed -> REMOVED;
      case UncheckedIOException io when io.getCause() instanceof DamagedLogException -> DAMAGED;
      case CapacityExceededException inSnapshot -> USAGE;
      case IllegalStateException inLog when inLog.getCause() instanceof CapacityExceededException ->
          USAGE;
      default -> NODE_FAILED;
    };
  }

  /** The code with a number, or {@link #FAILED}. */
  public static ExitCode of(int number) {
    for (ExitCode code : values()) {
      if (code.number == number) {
        return code;
      }
    }
    return FAILED;
  }
}
