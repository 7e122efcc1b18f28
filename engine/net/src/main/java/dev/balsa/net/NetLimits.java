package dev.balsa.net;

import dev.balsa.core.Check;

/**
 * The bounds and times of the transport. Each group checks its own, and throws an {@link
 * IllegalArgumentException} that names the limit, its value and its range.
 */
public record NetLimits(Sizes sizes, Times times, Retries retries, Handshakes handshakes) {
  public static final int FRAME_BYTES_LEAST = 1 << 10;

  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long GIB = 1 << 30;

  /** Fit for machines in one building and for processes on one machine. */
  public static final NetLimits STANDARD =
      new NetLimits(
          new Sizes(64 * KIB, 8 * MIB, 32 * MIB, MIB),
          new Times(10, 1000, 5000, 500, 3000, 2000),
          new Retries(50, 1000, 5000),
          new Handshakes(64, 16));

  /**
   * Sizes of frames and messages, and how much may wait.
   *
   * @param frameBytesMax longest body of a frame; longer messages go in fragments, between which
   *     short ones pass; 1 KiB to 16 MiB, standard 64 KiB
   * @param messageBytesMax longest message; {@code frameBytesMax} to 256 MiB, standard 8 MiB
   * @param bulkBytesMax messages with payloads waiting for one member before further ones are
   *     dropped; {@code messageBytesMax} to 4 GiB, standard 32 MiB
   * @param urgentBytesMax the same for messages without payloads (heartbeats, votes, answers); 4
   *     KiB to 1 GiB, standard 1 MiB
   */
  public record Sizes(
      int frameBytesMax, int messageBytesMax, long bulkBytesMax, long urgentBytesMax) {
    /** Checks every range. */
    public Sizes {
      Check.range("frameBytesMax", frameBytesMax, FRAME_BYTES_LEAST, 16 * MIB);
      Check.range("messageBytesMax", messageBytesMax, frameBytesMax, 256 * MIB);
      Check.range("bulkBytesMax", bulkBytesMax, messageBytesMax, 4 * GIB);
      Check.range("urgentBytesMax", urgentBytesMax, 4 * KIB, GIB);
    }
  }

  /**
   * How long the transport waits for what.
   *
   * @param overtakeMillis how long an urgent message keeps its place behind messages with payloads
   *     before it overtakes them; 0 to 60,000, standard 10
   * @param connectMillis time for a TCP connection; 10 to 60,000, standard 1,000
   * @param handshakeMillis time for a handshake; 10 to 60,000, standard 5,000
   * @param pingMillis time between two questions whether the other side is alive; 5 to 60,000,
   *     standard 500
   * @param idleMillis a connection on which nothing has arrived for so long is dropped; twice
   *     {@code pingMillis} to 600,000, standard 3,000
   * @param closeMillis time for {@link dev.balsa.net.tcp.TcpTransport#close}; 10 to 60,000,
   *     standard 2,000
   */
  public record Times(
      int overtakeMillis,
      int connectMillis,
      int handshakeMillis,
      int pingMillis,
      int idleMillis,
      int closeMillis) {
    /** Checks every range. */
    public Times {
      Check.range("overtakeMillis", overtakeMillis, 0, 60_000);
      Check.range("connectMillis", connectMillis, 10, 60_000);
      Check.range("handshakeMillis", handshakeMillis, 10, 60_000);
      Check.range("pingMillis", pingMillis, 5, 60_000);
      Check.range("idleMillis", idleMillis, 2L * pingMillis, 600_000);
      Check.range("closeMillis", closeMillis, 10, 60_000);
    }
  }

  /**
   * Waits before connecting again.
   *
   * @param reconnectMillisMin first wait before dialling again, doubled after each failure; 1 to
   *     60,000, standard 50
   * @param reconnectMillisMax longest such wait; {@code reconnectMillisMin} to 600,000, standard
   *     1,000
   * @param refusedRetryMillis wait after a refused handshake, which only people can mend; {@code
   *     reconnectMillisMin} to 3,600,000, standard 5,000
   */
  public record Retries(int reconnectMillisMin, int reconnectMillisMax, int refusedRetryMillis) {
    /** Checks every range. */
    public Retries {
      Check.range("reconnectMillisMin", reconnectMillisMin, 1, 60_000);
      Check.range("reconnectMillisMax", reconnectMillisMax, reconnectMillisMin, 600_000);
      Check.range("refusedRetryMillis", refusedRetryMillis, reconnectMillisMin, 3_600_000);
    }
  }

  /**
   * How many inbound connections may have an unfinished handshake. Together with one connection for
   * each member this bounds all inbound connections.
   *
   * @param handshakesMax of all addresses; above it the oldest is closed; 1 to 10,000, standard 64
   * @param handshakesPerAddressMax the same of one address, so that it does not push out the
   *     others; 1 to {@code handshakesMax}, standard 16
   */
  public record Handshakes(int handshakesMax, int handshakesPerAddressMax) {
    /** Checks every range. */
    public Handshakes {
      Check.range("handshakesMax", handshakesMax, 1, 10_000);
      Check.range("handshakesPerAddressMax", handshakesPerAddressMax, 1, handshakesMax);
    }
  }
}
