package dev.balsa.cli.random;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The behavior of all clients for a few seconds. A uniform mix would keep the store in an average
 * state, so each phase chooses one value in each dimension and a few dominant kinds of requests.
 *
 * @param length how long the phase lasts; one that fills the store ends as soon as it is full
 * @param keys the number of distinct keys, or 0 if every put creates a key, to fill the store
 * @param valueBytes the length of the values, or {@link #MIXED}
 * @param leased whether all keys are attached to one lease, which ends after the phase
 * @param requestClients the number of threads that send {@code requests}
 * @param streamClients the number of threads that open {@code streams}
 * @param requests a kind that is listed twice is chosen twice as often
 * @param staysFull how long the operator waits before freeing a full store
 */
record Phase(
    Duration length,
    int keys,
    int keyBytes,
    int valueBytes,
    boolean leased,
    int requestClients,
    int streamClients,
    int jsonPercent,
    List<Kind> requests,
    List<Kind> streams,
    Duration staysFull) {
  /** Each value has a random length. */
  static final int MIXED = -1;

  static final int MAX_REQUEST_CLIENTS = 16;
  static final int MAX_STREAM_CLIENTS = 8;

  /** The default of {@code --max-request-bytes}, without room for the request's other fields. */
  static final int MAX_PAYLOAD_BYTES = (3 << 19) - 1024;

  private static final int MIN_KEY_BYTES = 16;
  private static final int MAX_KEY_BYTES = 1 << 20;
  private static final Duration MAX_FILL_TIME = Duration.ofSeconds(40);

  /**
   * Returns a phase. The first of a run fills the store quickly, so that short runs do that too.
   */
  static Phase random(RandomGenerator random, boolean first) {
    boolean fills = first || random.nextInt(4) == 0;
    int keyBytes =
        random.nextInt(6) == 0
            ? Math.clamp(size(random), MIN_KEY_BYTES, MAX_KEY_BYTES)
            : MIN_KEY_BYTES + random.nextInt(48);
    int valueBytes = random.nextInt(5) == 0 ? MIXED : size(random);
    if (first) {
      valueBytes = random.nextInt(1 << 16, MAX_PAYLOAD_BYTES);
    }
    List<Kind> requests =
        fills
            ? List.of(Kind.BULK_PUT, Kind.BULK_PUT, Kind.BULK_PUT, Kind.PUT, Kind.BURST)
            : mix(random, Kind.REQUESTS);
    if (!fills && random.nextBoolean()) {
      // Rewriting the store gives watchers their events, and makes open readers retain old data.
      List<Kind> writes = Collections.nCopies(requests.size(), Kind.BULK_PUT);
      requests = Stream.concat(requests.stream(), writes.stream()).toList();
    }
    return new Phase(
        fills ? MAX_FILL_TIME : Duration.ofSeconds(random.nextInt(3, 10)),
        fills ? 0 : logUniform(random, 100_000),
        keyBytes,
        valueBytes,
        random.nextInt(4) == 0,
        fills
            ? random.nextInt(4, MAX_REQUEST_CLIENTS + 1)
            : logUniform(random, MAX_REQUEST_CLIENTS),
        logUniform(random, MAX_STREAM_CLIENTS),
        List.of(0, 0, 30, 100).get(random.nextInt(4)),
        requests,
        mix(random, Kind.STREAMS),
        Duration.ofMillis(random.nextInt(10_000)));
  }

  private static List<Kind> mix(RandomGenerator random, List<Kind> kinds) {
    List<Kind> mix = new ArrayList<>();
    for (int count = random.nextInt(2, 8); count > 0; count--) {
      mix.addAll(Collections.nCopies(logUniform(random, 8), pick(random, kinds)));
    }
    return List.copyOf(mix);
  }

  /** Returns the length of a key or value. Collectors round arrays up near powers of two. */
  static int size(RandomGenerator random) {
    return switch (random.nextInt(7)) {
      case 0, 1 -> random.nextInt(16);
      case 2, 3 -> logUniform(random, MAX_PAYLOAD_BYTES);
      case 4, 5 -> (1 << random.nextInt(12, 21)) + random.nextInt(-64, 64);
      default -> MAX_PAYLOAD_BYTES;
    };
  }

  /**
   * Returns a number from 1 to {@code max}, in which every order of magnitude is equally likely.
   */
  static int logUniform(RandomGenerator random, int max) {
    return Math.clamp((long) Math.pow(max + 1.0, random.nextDouble()), 1, max);
  }

  static <T> T pick(RandomGenerator random, List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  boolean fills() {
    return keys == 0;
  }

  /** Returns a line for the progress output. */
  String describe() {
    return "%s keys of %s bytes%s, values of %s bytes, %s%% JSON; %s x %s; %s x %s"
        .formatted(
            fills() ? "new" : keys,
            keyBytes,
            leased ? " on one lease" : "",
            valueBytes == MIXED ? "any" : valueBytes,
            jsonPercent,
            requestClients,
            labels(requests),
            streamClients,
            labels(streams));
  }

  private static String labels(List<Kind> kinds) {
    return kinds.stream()
        .distinct()
        .map(kind -> kind.label(false))
        .collect(Collectors.joining(", "));
  }
}
