package dev.balsa.node;

import dev.balsa.core.Check;

/**
 * The limits and times of a node. Those of the core are in {@link dev.balsa.core.Settings}. Each
 * group checks its own ranges, and throws an {@link IllegalArgumentException} that names the limit,
 * its value and its range.
 *
 * @param queues how many requests and messages may wait
 * @param applyBytesMax bytes of entries that the applier reads from the log and applies in one
 *     turn; 1 KiB to 1 GiB, standard 1 MiB
 * @param timeouts how long the node waits for what
 */
public record NodeLimits(Queues queues, int applyBytesMax, Timeouts timeouts) {
  /** The bytes that each command counts toward {@code proposalBytesMax} beyond its length. */
  public static final long PROPOSAL_OVERHEAD_BYTES = 128;

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  /** Good values for most programs. */
  public static final NodeLimits STANDARD =
      new NodeLimits(
          new Queues(64 * MIB, 100_000, 16_384, 64 * MIB),
          MIB,
          new Timeouts(5_000, 60_000, 50, 5_000, 2_000));

  /** Checks the range outside the groups. */
  public NodeLimits {
    Check.range("applyBytesMax", applyBytesMax, KIB, GIB);
  }

  /**
   * How many requests and messages may wait.
   *
   * @param proposalBytesMax bytes of the commands that wait for an answer, with 128 bytes added for
   *     each; further commands are refused as overloaded; 64 KiB to 16 GiB, standard 64 MiB
   * @param readsMax reads that wait for an answer; further reads are refused as overloaded; 1 to
   *     10,000,000, standard 100,000
   * @param peerMessagesMax messages from other members that wait for the consensus loop; further
   *     messages are dropped and counted; 16 to 1,000,000, standard 16,384
   * @param peerBytesMax the same in bytes; 1 MiB to 16 GiB, standard 64 MiB
   */
  public record Queues(
      long proposalBytesMax, int readsMax, int peerMessagesMax, long peerBytesMax) {
    /** Checks all ranges. */
    public Queues {
      Check.range("proposalBytesMax", proposalBytesMax, 64 * KIB, 16 * GIB);
      Check.range("readsMax", readsMax, 1, 10_000_000);
      Check.range("peerMessagesMax", peerMessagesMax, 16, 1_000_000);
      Check.range("peerBytesMax", peerBytesMax, MIB, 16 * GIB);
    }
  }

  /**
   * How long the node waits for what.
   *
   * @param requestTimeoutMillis time after which a request ends, with or without success; 10 to
   *     3,600,000, standard 5,000
   * @param changeTimeoutMillis time after which the client of a membership change gets an answer,
   *     while the change may go on; 10 to 86,400,000, standard 60,000
   * @param retryMillis pause before a request is sent again to a leader that refused it; 1 to
   *     10,000, standard 50
   * @param closeTimeoutMillis time that closing waits for the threads to end; 10 to 600,000,
   *     standard 5,000
   * @param handOverTimeoutMillis time that closing a leader first waits for another member to take
   *     over; 0 not to hand over, to 60,000, standard 2,000
   */
  public record Timeouts(
      int requestTimeoutMillis,
      int changeTimeoutMillis,
      int retryMillis,
      int closeTimeoutMillis,
      int handOverTimeoutMillis) {
    /** Checks all ranges. */
    public Timeouts {
      Check.range("requestTimeoutMillis", requestTimeoutMillis, 10, 3_600_000);
      Check.range("changeTimeoutMillis", changeTimeoutMillis, 10, 86_400_000);
      Check.range("retryMillis", retryMillis, 1, 10_000);
      Check.range("closeTimeoutMillis", closeTimeoutMillis, 10, 600_000);
      Check.range("handOverTimeoutMillis", handOverTimeoutMillis, 0, 60_000);
    }
  }

  /** The same limits with another time for handing over, in milliseconds. */
  public NodeLimits withHandOver(int newHandOverTimeoutMillis) {
    Timeouts changed =
        new Timeouts(
            timeouts.requestTimeoutMillis,
            timeouts.changeTimeoutMillis,
            timeouts.retryMillis,
            timeouts.closeTimeoutMillis,
            newHandOverTimeoutMillis);
    return new NodeLimits(queues, applyBytesMax, changed);
  }

  /** The same limits with other times for requests and closing, in milliseconds. */
  public NodeLimits withTimeouts(int newRequestTimeoutMillis, int newCloseTimeoutMillis) {
    Timeouts changed =
        new Timeouts(
            newRequestTimeoutMillis,
            timeouts.changeTimeoutMillis,
            timeouts.retryMillis,
            newCloseTimeoutMillis,
            timeouts.handOverTimeoutMillis);
    return new NodeLimits(queues, applyBytesMax, changed);
  }
}
