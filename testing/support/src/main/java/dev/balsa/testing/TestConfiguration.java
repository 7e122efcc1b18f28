package dev.balsa.testing;

import java.util.List;

/**
 * The choices in which the clusters of users differ, as drawn from a seed. Any 16 consecutive seeds
 * cover all combinations: seed 1 has none of the choices, and seed 16 has all. The system
 * properties {@code balsa.test.tables}, {@code balsa.test.upgraded}, {@code balsa.test.tls} and
 * {@code balsa.test.authentication}, if set to {@code true} or {@code false}, override the seed.
 *
 * @param tables whether the stores are in {@link TinyTables} instead of in memory
 * @param upgraded whether the cluster level is raised to {@code ClusterLevel.TEST}
 * @param tls whether connections use mutual TLS
 * @param authentication whether clients must log in
 */
public record TestConfiguration(
    boolean tables, boolean upgraded, boolean tls, boolean authentication) {
  /** The configuration of every fixture that is not given a seed by its test. */
  public static final TestConfiguration CURRENT = of(Seeds.FIRST);

  /** Returns the configuration of a seed. */
  public static TestConfiguration of(long seed) {
    return new TestConfiguration(
        choice("balsa.test.tables", seed, 0),
        choice("balsa.test.upgraded", seed, 1),
        choice("balsa.test.tls", seed, 2),
        choice("balsa.test.authentication", seed, 3));
  }

  private static boolean choice(String property, long seed, int bit) {
    return switch (System.getProperty(property, "drawn")) {
      case "drawn" -> (((seed - 1) >> bit) & 1) == 1;
      case "true" -> true;
      case "false" -> false;
      default -> throw new IllegalArgumentException("-D" + property + " must be true or false");
    };
  }

  /** Returns the flags of {@code balsa etcd} that select where the store is kept. */
  public List<String> storeFlags() {
    return tables
        ? List.of(
            "--store-memory-bytes=0",
            "--store-cache-bytes=" + TinyTables.CACHE_BYTES,
            "--snapshot-every=" + TinyTables.SPILL_BYTES)
        : List.of();
  }
}
