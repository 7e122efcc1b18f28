package dev.balsa.server.config;

import dev.balsa.core.Check;
import java.util.Set;

/**
 * The settings of a server. Each group checks its own bounds, and throws an {@link
 * IllegalArgumentException} that names the setting, its value and its range.
 *
 * @param threads event loops; 1 to 64, standard one for each two processors, 1 to 8
 * @param requests how long a request may be
 * @param replies how long an answer to a read may be
 * @param connections how many clients may be connected
 * @param timeouts how long the server waits for clients, and for the member
 * @param rates how much one client may ask
 * @param grpc the settings of gRPC connections
 * @param services what is offered
 */
public record ServerSettings(
    int threads,
    RequestLimits requests,
    ReplyLimits replies,
    ConnectionLimits connections,
    Timeouts timeouts,
    RateLimits rates,
    GrpcSettings grpc,
    ServiceSettings services) {
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;
  private static final long GIB = 1 << 30;
  private static final int HOUR_MILLIS = 3_600_000;

  private static final int BODY_BYTES_STANDARD = 2 * MIB + 512 * KIB;

  /** Bodies, and long answers, get the heap divided by this; each is copied up to three times. */
  private static final int HEAP_PART = 16;

  /** Fit for one member on a small machine, as far as the heap of this program has room for it. */
  public static final ServerSettings STANDARD = forHeap(Runtime.getRuntime().maxMemory());

  /** Checks the number of threads. */
  public ServerSettings {
    Check.range("threads", threads, 1, 64);
  }

  /**
   * Bounds on what clients send.
   *
   * @param bodyBytesMax longest body of a request, in bytes; the JSON of the longest command is a
   *     third longer than the command; 1 KiB to 128 MiB, standard 2.5 MiB
   * @param bodiesBytesMax bodies of all requests that are arriving or waiting for their answer
   *     together, in bytes; {@code bodyBytesMax} to 64 GiB, standard a 16th of the heap, 128 MiB at
   *     most
   * @param headerBytesMax longest request line and longest sum of headers, in bytes; 256 to 1 MiB,
   *     standard 16 KiB
   * @param jsonDepthMax deepest nesting of JSON; 1 to 1,000, standard 100
   */
  public record RequestLimits(
      int bodyBytesMax, long bodiesBytesMax, int headerBytesMax, int jsonDepthMax) {
    /** Checks every range. */
    public RequestLimits {
      Check.range("bodyBytesMax", bodyBytesMax, KIB, 128 * MIB);
      Check.range("bodiesBytesMax", bodiesBytesMax, bodyBytesMax, 64 * GIB);
      Check.range("headerBytesMax", headerBytesMax, 256, MIB);
      Check.range("jsonDepthMax", jsonDepthMax, 1, 1000);
    }
  }

  /**
   * Bounds on long answers.
   *
   * @param replyBytesMax longest answer to a read, measured in keys and values, in bytes; 1 KiB to
   *     1 GiB, standard a 16th of the heap up to 64 MiB, then a 32nd up to 512 MiB
   * @param repliesBytesMax all long answers that wait for their readers together, in bytes; {@code
   *     replyBytesMax} to 64 GiB, standard a 16th of the heap, 1 GiB at most
   */
  public record ReplyLimits(long replyBytesMax, long repliesBytesMax) {
    /** Checks every range. */
    public ReplyLimits {
      Check.range("replyBytesMax", replyBytesMax, KIB, GIB);
      Check.range("repliesBytesMax", repliesBytesMax, replyBytesMax, 64 * GIB);
    }
  }

  /**
   * Bounds on connections.
   *
   * @param connectionsMax connections at a time; 1 to 1,000,000, standard 4,096
   * @param connectionsPerAddressMax connections of one address; 1 to {@code connectionsMax},
   *     standard 1,024
   * @param eventStreamsMax readers of the event stream at a time; 0 to 1,000, standard 16
   */
  public record ConnectionLimits(
      int connectionsMax, int connectionsPerAddressMax, int eventStreamsMax) {
    /** Checks every range. */
    public ConnectionLimits {
      Check.range("connectionsMax", connectionsMax, 1, 1_000_000);
      Check.range("connectionsPerAddressMax", connectionsPerAddressMax, 1, connectionsMax);
      Check.range("eventStreamsMax", eventStreamsMax, 0, 1000);
    }
  }

  /**
   * How long the server waits for what.
   *
   * @param idleTimeoutMillis how long a connection may ask nothing; 10 to 3,600,000, standard
   *     60,000
   * @param requestTimeoutMillis how long a request may take to arrive once its first byte is there;
   *     10 to 3,600,000, standard 20,000
   * @param writeTimeoutMillis how long a client may take nothing of its answer; 10 to 3,600,000,
   *     standard 10,000
   * @param answerTimeoutMillis how long the member may take to answer. It gives up by itself
   *     before; this is for one that is stuck; 10 to 3,600,000, standard 15,000
   * @param healthTimeoutMillis how long the read behind the health answer may take; 10 to 60,000,
   *     standard 2,000
   */
  public record Timeouts(
      int idleTimeoutMillis,
      int requestTimeoutMillis,
      int writeTimeoutMillis,
      int answerTimeoutMillis,
      int healthTimeoutMillis) {
    /** Checks every range. */
    public Timeouts {
      Check.range("idleTimeoutMillis", idleTimeoutMillis, 10, HOUR_MILLIS);
      Check.range("requestTimeoutMillis", requestTimeoutMillis, 10, HOUR_MILLIS);
      Check.range("writeTimeoutMillis", writeTimeoutMillis, 10, HOUR_MILLIS);
      Check.range("answerTimeoutMillis", answerTimeoutMillis, 10, HOUR_MILLIS);
      Check.range("healthTimeoutMillis", healthTimeoutMillis, 10, 60_000);
    }
  }

  /** The standard settings of a server with a heap of this many bytes. */
  public static ServerSettings forHeap(long heapBytes) {
    long share = Math.max(heapBytes / HEAP_PART, BODY_BYTES_STANDARD);
    return new ServerSettings(
        Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 8),
        new RequestLimits(BODY_BYTES_STANDARD, Math.min(128 * MIB, share), 16 * KIB, 100),
        new ReplyLimits(
            Math.clamp(share / 2, Math.min(64 * MIB, share), GIB / 2), Math.min(GIB, share)),
        new ConnectionLimits(4096, 1024, 16),
        new Timeouts(60_000, 20_000, 10_000, 15_000, 2_000),
        RateLimits.STANDARD,
        GrpcSettings.STANDARD,
        new ServiceSettings(
            1,
            true,
            Set.of(),
            false,
            WatchSettings.forHeap(heapBytes),
            AuthSettings.STANDARD,
            Set.of(),
            ServiceSettings.Events.DISABLED));
  }

  /** The same settings with other limits on requests. */
  public ServerSettings with(RequestLimits newRequests) {
    return new ServerSettings(
        threads, newRequests, replies, connections, timeouts, rates, grpc, services);
  }

  /** The same with other settings for tokens and passwords. */
  public ServerSettings with(AuthSettings newAuth) {
    return with(services.with(services.watches(), newAuth, services.hosts()));
  }

  /** The same settings with other rates for one client. */
  public ServerSettings with(RateLimits newRates) {
    return new ServerSettings(
        threads, requests, replies, connections, timeouts, newRates, grpc, services);
  }

  /** The same settings with others for gRPC. */
  public ServerSettings with(GrpcSettings newGrpc) {
    return new ServerSettings(
        threads, requests, replies, connections, timeouts, rates, newGrpc, services);
  }

  /** The same settings with others for watches. */
  public ServerSettings with(WatchSettings newWatches) {
    return with(services.with(newWatches, services.auth(), services.hosts()));
  }

  /** The same settings with names under which clients may ask. */
  public ServerSettings withHosts(Set<String> newHosts) {
    return with(services.with(services.watches(), services.auth(), newHosts));
  }

  /** Returns a copy that serves {@code /events} as given. */
  public ServerSettings with(ServiceSettings.Events newEvents) {
    return with(services.with(newEvents));
  }

  /** The same settings with another offer. */
  public ServerSettings with(ServiceSettings newServices) {
    return new ServerSettings(
        threads, requests, replies, connections, timeouts, rates, grpc, newServices);
  }

  /**
   * The same settings with room for a member's largest and slowest request.
   *
   * @param commandBytes its longest command, which is a third longer as JSON
   * @param requestMillis the time after which it gives up
   */
  public ServerSettings withRoomFor(int commandBytes, int requestMillis) {
    int bodyBytes = Math.max(requests.bodyBytesMax(), commandBytes / 3 * 4 + 512 * KIB);
    RequestLimits larger =
        new RequestLimits(
            bodyBytes,
            Math.max(requests.bodiesBytesMax(), bodyBytes),
            requests.headerBytesMax(),
            requests.jsonDepthMax());
    Timeouts longer =
        new Timeouts(
            timeouts.idleTimeoutMillis(),
            timeouts.requestTimeoutMillis(),
            timeouts.writeTimeoutMillis(),
            Math.max(timeouts.answerTimeoutMillis(), 2 * requestMillis),
            timeouts.healthTimeoutMillis());
    return new ServerSettings(threads, larger, replies, connections, longer, rates, grpc, services);
  }
}
