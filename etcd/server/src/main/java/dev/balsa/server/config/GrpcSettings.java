package dev.balsa.server.config;

import dev.balsa.core.Check;

/**
 * The settings of gRPC connections; the standards are etcd's.
 *
 * @param concurrentStreamsMax calls of one connection at a time; 1 or more, standard 2^31 - 1
 * @param keepAliveMinMillis a client that pings more often is disconnected; 0 or more, standard
 *     5,000
 * @param keepAliveIntervalMillis the server pings a connection that was silent for so long, 10 s at
 *     least; 0 for never, standard 2 hours
 * @param keepAliveTimeoutMillis how long the answer to this ping may take; 0 for no pings, standard
 *     20,000
 * @param callsMax calls of all connections at a time, of which one client gets a half; 1 or more,
 *     standard one for each 8 KiB of heap
 */
public record GrpcSettings(
    int concurrentStreamsMax,
    long keepAliveMinMillis,
    long keepAliveIntervalMillis,
    long keepAliveTimeoutMillis,
    long callsMax) {
  public static final GrpcSettings STANDARD =
      new GrpcSettings(
          Integer.MAX_VALUE, 5_000, 7_200_000, 20_000, Runtime.getRuntime().maxMemory() / 8192);

  /** Checks every range. */
  public GrpcSettings {
    Check.range("concurrentStreamsMax", concurrentStreamsMax, 1, Integer.MAX_VALUE);
    Check.range("keepAliveMinMillis", keepAliveMinMillis, 0, Long.MAX_VALUE);
    Check.range("keepAliveIntervalMillis", keepAliveIntervalMillis, 0, Long.MAX_VALUE);
    Check.range("keepAliveTimeoutMillis", keepAliveTimeoutMillis, 0, Long.MAX_VALUE);
    Check.range("callsMax", callsMax, 1, Long.MAX_VALUE);
  }
}
