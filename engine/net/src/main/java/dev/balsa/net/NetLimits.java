package dev.balsa.net;

import dev.balsa.core.Check;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * The limits and timeouts of the transport. The constructor of each nested record throws {@link
 * IllegalArgumentException} if a value is out of range.
 */
@RecordBuilder
public record NetLimits(Sizes sizes, Timeouts timeouts, Retries retries, Handshakes handshakes)
    implements NetLimitsBuilder.With {
  /** The smallest frame size or message size that a peer may announce. */
  public static final int FRAME_BYTES_MIN = 1 << 10;

  /**
   * The maximum size of a frame body. Larger messages are fragmented, and small messages may be
   * sent between the fragments.
   */
  public static final int FRAME_BYTES_MAX = 64 << 10;

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  /** The defaults, which suit a single data center or a single machine. */
  public static final NetLimits DEFAULT =
      new NetLimits(
          new Sizes(
              /* messageBytesMax= */ 8 * MIB,
              /* bulkBytesMax= */ 32 * MIB,
              /* urgentBytesMax= */ MIB),
          new Timeouts(
              /* overtakeMillis= */ 10,
              /* connectMillis= */ 1000,
              /* handshakeMillis= */ 5000,
              /* pingMillis= */ 500,
              /* idleMillis= */ 3000,
              /* closeMillis= */ 2000),
          new Retries(
              /* reconnectMillisMin= */ 50,
              /* reconnectMillisMax= */ 1000,
              /* rejectedRetryMillis= */ 5000),
          new Handshakes(/* handshakesMax= */ 64, /* handshakesPerAddressMax= */ 16));

  /**
   * Size limits for messages and send queues.
   *
   * @param messageBytesMax the maximum message size; 64 KiB to 256 MiB; the default is 8 MiB
   * @param bulkBytesMax the per-member queue limit for messages with payloads, beyond which they
   *     are dropped; {@code messageBytesMax} to 4 GiB; the default is 32 MiB
   * @param urgentBytesMax the per-member queue limit for messages without payloads (heartbeats,
   *     votes, responses); 4 KiB to 1 GiB; the default is 1 MiB
   */
  public record Sizes(int messageBytesMax, long bulkBytesMax, long urgentBytesMax) {
    /** Validates the ranges. */
    public Sizes {
      Check.range("messageBytesMax", messageBytesMax, FRAME_BYTES_MAX, 256 * MIB);
      Check.range("bulkBytesMax", bulkBytesMax, messageBytesMax, 4 * GIB);
      Check.range("urgentBytesMax", urgentBytesMax, 4 * KIB, GIB);
    }
  }

  /**
   * The timeouts and intervals of the transport.
   *
   * @param overtakeMillis how long an urgent message waits behind messages with payloads before it
   *     overtakes them; 0 to 60,000; the default is 10
   * @param connectMillis the TCP connect timeout; 10 to 600,000; the default is 1,000
   * @param handshakeMillis the handshake timeout; 10 to 600,000; the default is 5,000
   * @param pingMillis the keepalive interval; 5 to 60,000; the default is 500
   * @param idleMillis the time without incoming data after which a connection is closed; twice
   *     {@code pingMillis} to 600,000; the default is 3,000
   * @param closeMillis the timeout for {@code TcpTransport.close}; 10 to 600,000; the default is
   *     2,000
   */
  @RecordBuilder
  public record Timeouts(
      int overtakeMillis,
      int connectMillis,
      int handshakeMillis,
      int pingMillis,
      int idleMillis,
      int closeMillis)
      implements NetLimitsTimeoutsBuilder.With {
    /** Validates the ranges. */
    public Timeouts {
      Check.range("overtakeMillis", overtakeMillis, 0, 60_000);
      Check.range("connectMillis", connectMillis, 10, 600_000);
      Check.range("handshakeMillis", handshakeMillis, 10, 600_000);
      Check.range("pingMillis", pingMillis, 5, 60_000);
      Check.range("idleMillis", idleMillis, 2L * pingMillis, 600_000);
      Check.range("closeMillis", closeMillis, 10, 600_000);
    }
  }

  /**
   * Reconnect delays.
   *
   * @param reconnectMillisMin the initial delay, doubled after each failure; 1 to 60,000; the
   *     default is 50
   * @param reconnectMillisMax the maximum delay; {@code reconnectMillisMin} to 600,000; the default
   *     is 1,000
   * @param rejectedRetryMillis the delay after a rejected handshake, which requires operator
   *     action; {@code reconnectMillisMin} to 3,600,000; the default is 5,000
   */
  public record Retries(int reconnectMillisMin, int reconnectMillisMax, int rejectedRetryMillis) {
    /** Validates the ranges. */
    public Retries {
      Check.range("reconnectMillisMin", reconnectMillisMin, 1, 60_000);
      Check.range("reconnectMillisMax", reconnectMillisMax, reconnectMillisMin, 600_000);
      Check.range("rejectedRetryMillis", rejectedRetryMillis, reconnectMillisMin, 3_600_000);
    }
  }

  /**
   * Limits on inbound connections with a pending handshake. Since each member has at most one
   * established inbound connection, they bound the total number.
   *
   * @param handshakesMax the overall limit, beyond which the oldest connection is closed; 1 to
   *     10,000; the default is 64
   * @param handshakesPerAddressMax the limit per remote address, which keeps one address from
   *     evicting the others; 1 to {@code handshakesMax}; the default is 16
   */
  public record Handshakes(int handshakesMax, int handshakesPerAddressMax) {
    /** Validates the ranges. */
    public Handshakes {
      Check.range("handshakesMax", handshakesMax, 1, 10_000);
      Check.range("handshakesPerAddressMax", handshakesPerAddressMax, 1, handshakesMax);
    }
  }

  /** Returns a copy with the given maximum sizes of a message and of the queued bulk messages. */
  public NetLimits withMessageBytes(int messageBytesMax, long bulkBytesMax) {
    return withSizes(new Sizes(messageBytesMax, bulkBytesMax, sizes.urgentBytesMax));
  }
}
