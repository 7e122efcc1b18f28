package dev.balsa.server.config;

import dev.balsa.core.Check;
import dev.balsa.kv.watch.WatchLimits;
import java.time.Duration;
import java.util.Set;

/**
 * The settings of a server. Each constructor throws an {@link IllegalArgumentException} if a value
 * is out of range.
 *
 * @param threads the number of event loops; 1 to 64; the default is half the number of processors,
 *     between 1 and 8
 * @param memoryBytes the budget for all heap and direct memory that clients hold; 64 KiB to 1 TiB;
 *     the default is a quarter of the heap
 * @param requests the limits on request sizes
 * @param connectionsMax the maximum number of connections; 0 to 1,000,000; the default is 0, which
 *     allows as many as the file descriptors and the memory budget do
 * @param timeouts how long the server waits for clients and for the member
 * @param rates the per-client rate limits
 * @param grpc the settings of gRPC connections
 * @param services the features that the server exposes
 */
public record ServerSettings(
    int threads,
    long memoryBytes,
    RequestLimits requests,
    int connectionsMax,
    Timeouts timeouts,
    RateLimits rates,
    GrpcSettings grpc,
    ServiceSettings services) {
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long GIB = 1 << 30;
  private static final int HOUR_MILLIS = 3_600_000;

  private static final int SESSIONS_DEFAULT = 10_000;
  private static final int BODY_BYTES_DEFAULT = 2 * MIB + 512 * KIB;

  /**
   * The defaults, which suit one member on a small machine and are scaled to this JVM's maximum
   * heap.
   */
  public static final ServerSettings DEFAULT = forHeap(Runtime.getRuntime().maxMemory());

  public ServerSettings {
    Check.range("threads", threads, 1, 64);
    Check.range("memoryBytes", memoryBytes, 64 * KIB, 1024 * GIB);
    Check.range("connectionsMax", connectionsMax, 0, 1_000_000);
  }

  /**
   * Limits on request sizes.
   *
   * @param bodyBytesMax the maximum size of a request body; a command is one third larger as JSON;
   *     1 KiB to 128 MiB; the default is 2.5 MiB
   * @param headerBytesMax the maximum size of the request line, and of all headers combined; 256 to
   *     1 MiB; the default is 16 KiB
   * @param jsonDepthMax the maximum JSON nesting depth; 1 to 1,000; the default is 100
   */
  public record RequestLimits(int bodyBytesMax, int headerBytesMax, int jsonDepthMax) {
    public RequestLimits {
      Check.range("bodyBytesMax", bodyBytesMax, KIB, 128 * MIB);
      Check.range("headerBytesMax", headerBytesMax, 256, MIB);
      Check.range("jsonDepthMax", jsonDepthMax, 1, 1000);
    }
  }

  /**
   * The server's timeouts.
   *
   * @param idleTimeoutMillis how long a connection may be idle; 10 to 3,600,000; the default is
   *     60,000
   * @param requestTimeoutMillis how long a request may take to arrive after its first byte; 10 to
   *     3,600,000; the default is 20,000
   * @param writeTimeoutMillis how long an HTTP/1.1 client may go without reading any of its
   *     response; 10 to 3,600,000; the default is 10,000
   * @param responseTimeoutMillis how long the member may take to respond; its own timeout is
   *     shorter, so this only guards against a stuck member; 10 to 3,600,000; the default is 15,000
   * @param healthTimeoutMillis how long the read of a health check may take; 10 to 60,000; the
   *     default is 2,000
   */
  public record Timeouts(
      int idleTimeoutMillis,
      int requestTimeoutMillis,
      int writeTimeoutMillis,
      int responseTimeoutMillis,
      int healthTimeoutMillis) {
    public Timeouts {
      Check.range("idleTimeoutMillis", idleTimeoutMillis, 10, HOUR_MILLIS);
      Check.range("requestTimeoutMillis", requestTimeoutMillis, 10, HOUR_MILLIS);
      Check.range("writeTimeoutMillis", writeTimeoutMillis, 10, HOUR_MILLIS);
      Check.range("responseTimeoutMillis", responseTimeoutMillis, 10, HOUR_MILLIS);
      Check.range("healthTimeoutMillis", healthTimeoutMillis, 10, 60_000);
    }
  }

  /** Returns the default settings for the given heap size. */
  public static ServerSettings forHeap(long heapBytes) {
    long sessionBytes = Math.clamp(heapBytes / 32, BODY_BYTES_DEFAULT / 2, 256 * MIB);
    return new ServerSettings(
        Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 8),
        heapBytes / 4,
        new RequestLimits(BODY_BYTES_DEFAULT, 16 * KIB, 100),
        0,
        new Timeouts(60_000, 20_000, 10_000, 15_000, 2_000),
        RateLimits.DEFAULT,
        GrpcSettings.DEFAULT,
        new ServiceSettings(
            1,
            true,
            Set.of(),
            false,
            WatchLimits.DEFAULT.progressIntervalMillis(),
            AuthSettings.DEFAULT,
            Set.of(),
            ServiceSettings.Events.DISABLED,
            ServiceSettings.sessionLimits(SESSIONS_DEFAULT, sessionBytes),
            Math.clamp(heapBytes / 256, 64 * KIB, 4 * MIB),
            3,
            Duration.ofMillis(300)));
  }

  /** Returns a copy with the given memory budget. */
  public ServerSettings withMemoryBytes(long bytes) {
    return new ServerSettings(
        threads, bytes, requests, connectionsMax, timeouts, rates, grpc, services);
  }

  /** Returns a copy with the given request limits. */
  public ServerSettings with(RequestLimits newRequests) {
    return new ServerSettings(
        threads, memoryBytes, newRequests, connectionsMax, timeouts, rates, grpc, services);
  }

  /** Returns a copy with the given authentication settings. */
  public ServerSettings with(AuthSettings newAuth) {
    return with(services.with(services.watchProgressMillis(), newAuth, services.hosts()));
  }

  /** Returns a copy with the given maximum number of connections. */
  public ServerSettings withConnectionsMax(int max) {
    return new ServerSettings(threads, memoryBytes, requests, max, timeouts, rates, grpc, services);
  }

  /** Returns a copy with the given rate limits. */
  public ServerSettings with(RateLimits newRates) {
    return new ServerSettings(
        threads, memoryBytes, requests, connectionsMax, timeouts, newRates, grpc, services);
  }

  /** Returns a copy with the given gRPC settings. */
  public ServerSettings with(GrpcSettings newGrpc) {
    return new ServerSettings(
        threads, memoryBytes, requests, connectionsMax, timeouts, rates, newGrpc, services);
  }

  /** Returns a copy with the given {@link ServiceSettings#watchProgressMillis}. */
  public ServerSettings withWatchProgressMillis(long millis) {
    return with(services.with(millis, services.auth(), services.hosts()));
  }

  /** Returns a copy with the given allowed host names. */
  public ServerSettings withHosts(Set<String> newHosts) {
    return with(services.with(services.watchProgressMillis(), services.auth(), newHosts));
  }

  /** Returns a copy with the given setting for {@code /events}. */
  public ServerSettings with(ServiceSettings.Events newEvents) {
    return with(services.with(newEvents));
  }

  /** Returns a copy with the given service settings. */
  public ServerSettings with(ServiceSettings newServices) {
    return new ServerSettings(
        threads, memoryBytes, requests, connectionsMax, timeouts, rates, grpc, newServices);
  }

  /**
   * Returns a copy whose limits accommodate a member's largest and slowest request.
   *
   * @param commandBytes the member's maximum command size; a command is one third larger as JSON
   * @param requestMillis the member's request timeout
   */
  public ServerSettings withCapacityFor(int commandBytes, int requestMillis) {
    int bodyBytes = Math.max(requests.bodyBytesMax(), commandBytes / 3 * 4 + 512 * KIB);
    RequestLimits larger =
        new RequestLimits(bodyBytes, requests.headerBytesMax(), requests.jsonDepthMax());
    Timeouts longer =
        new Timeouts(
            timeouts.idleTimeoutMillis(),
            timeouts.requestTimeoutMillis(),
            timeouts.writeTimeoutMillis(),
            Math.max(timeouts.responseTimeoutMillis(), 2 * requestMillis),
            timeouts.healthTimeoutMillis());
    return new ServerSettings(
        threads, memoryBytes, larger, connectionsMax, longer, rates, grpc, services);
  }
}
