package dev.balsa.node;

import dev.balsa.core.Check;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * The limits and timeouts of a node. For those of the core, see {@link dev.balsa.core.Settings}.
 * The constructors throw {@link IllegalArgumentException} if a value is out of range.
 *
 * @param queues the limits on pending requests and messages
 * @param applyBytesMax the maximum number of entry bytes that the applier reads and applies in one
 *     turn; 1 KiB to 1 GiB; the default is 1 MiB
 * @param timeouts the timeouts
 */
@RecordBuilder
public record NodeLimits(Queues queues, int applyBytesMax, Timeouts timeouts)
    implements NodeLimitsBuilder.With {
  /** The per-command overhead, in bytes, that counts toward {@code proposalBytesMax}. */
  public static final long PROPOSAL_OVERHEAD_BYTES = 128;

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  /** The default limits. */
  public static final NodeLimits DEFAULT =
      new NodeLimits(
          new Queues(
              /* proposalBytesMax= */ 64 * MIB,
              /* readsMax= */ 100_000,
              /* peerMessagesMax= */ 16_384,
              /* peerBytesMax= */ 64 * MIB),
          /* applyBytesMax= */ MIB,
          new Timeouts(
              /* requestTimeoutMillis= */ 5_000,
              /* changeTimeoutMillis= */ 60_000,
              /* retryMillis= */ 50,
              /* closeTimeoutMillis= */ 5_000,
              /* transferTimeoutMillis= */ 2_000));

  /** Validates {@code applyBytesMax}. */
  public NodeLimits {
    Check.range("applyBytesMax", applyBytesMax, KIB, GIB);
  }

  /**
   * The limits on pending requests and messages.
   *
   * @param proposalBytesMax the maximum total size of pending commands, plus 128 bytes each.
   *     Further commands are rejected as overloaded; 64 KiB to 16 GiB; the default is 64 MiB
   * @param readsMax the maximum number of pending reads. Further reads are rejected as overloaded;
   *     1 to 10,000,000; the default is 100,000
   * @param peerMessagesMax the maximum number of peer messages queued for the consensus loop.
   *     Further messages are dropped and counted; 16 to 1,000,000; the default is 16,384
   * @param peerBytesMax the maximum total size of those messages; 1 MiB to 16 GiB; the default is
   *     64 MiB
   */
  @RecordBuilder
  public record Queues(long proposalBytesMax, int readsMax, int peerMessagesMax, long peerBytesMax)
      implements NodeLimitsQueuesBuilder.With {
    /** Validates the limits. */
    public Queues {
      Check.range("proposalBytesMax", proposalBytesMax, 64 * KIB, 16 * GIB);
      Check.range("readsMax", readsMax, 1, 10_000_000);
      Check.range("peerMessagesMax", peerMessagesMax, 16, 1_000_000);
      Check.range("peerBytesMax", peerBytesMax, MIB, 16 * GIB);
    }
  }

  /**
   * The timeouts of a node.
   *
   * @param requestTimeoutMillis the time after which a request times out; 10 to 3,600,000; the
   *     default is 5,000
   * @param changeTimeoutMillis the time after which a membership change request times out, although
   *     the change itself may continue; 10 to 86,400,000; the default is 60,000
   * @param retryMillis the delay before retrying a request that the leader rejected; 1 to 10,000;
   *     the default is 50
   * @param closeTimeoutMillis how long closing waits for the threads to exit, and before that for
   *     the last snapshot of a state with files; 10 to 600,000; the default is 5,000
   * @param transferTimeoutMillis how long a closing leader waits for leadership transfer; 0 (no
   *     transfer) to 600,000; the default is 2,000
   */
  @RecordBuilder
  public record Timeouts(
      int requestTimeoutMillis,
      int changeTimeoutMillis,
      int retryMillis,
      int closeTimeoutMillis,
      int transferTimeoutMillis)
      implements NodeLimitsTimeoutsBuilder.With {
    /** Validates the timeouts. */
    public Timeouts {
      Check.range("requestTimeoutMillis", requestTimeoutMillis, 10, 3_600_000);
      Check.range("changeTimeoutMillis", changeTimeoutMillis, 10, 86_400_000);
      Check.range("retryMillis", retryMillis, 1, 10_000);
      Check.range("closeTimeoutMillis", closeTimeoutMillis, 10, 600_000);
      Check.range("transferTimeoutMillis", transferTimeoutMillis, 0, 600_000);
    }
  }

  /** Returns a copy with the given sizes of the queues of commands and of peer messages. */
  public NodeLimits withQueueBytes(long proposalBytesMax, long peerBytesMax) {
    return withQueues(queues.withProposalBytesMax(proposalBytesMax).withPeerBytesMax(peerBytesMax));
  }

  /** Returns a copy with the given leadership transfer timeout, in milliseconds. */
  public NodeLimits withTransferTimeout(int millis) {
    return withTimeouts(timeouts.withTransferTimeoutMillis(millis));
  }

  /** Returns a copy with the given request and close timeouts, in milliseconds. */
  public NodeLimits withTimeouts(int requestMillis, int closeMillis) {
    return withTimeouts(
        timeouts.withRequestTimeoutMillis(requestMillis).withCloseTimeoutMillis(closeMillis));
  }
}
