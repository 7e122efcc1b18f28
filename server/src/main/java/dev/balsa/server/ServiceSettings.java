package dev.balsa.server;

import dev.balsa.core.Check;
import dev.balsa.core.Configuration;
import java.util.Set;

/**
 * What a server offers its clients.
 *
 * @param learnersMax learners that etcd's clients may add; 0 to 16, standard 1
 * @param gateway whether etcd's API is served as JSON, too; standard true
 * @param origins other sites whose pages may ask through a browser (CORS), such as {@code
 *     https://example.org}; {@code *} for all; standard none
 * @param timesCalls whether the metrics have a histogram for each method; standard false
 */
public record ServiceSettings(
    int learnersMax, boolean gateway, Set<String> origins, boolean timesCalls) {
  public static final ServiceSettings STANDARD = new ServiceSettings(1, true, Set.of(), false);

  /** Checks the range. */
  public ServiceSettings {
    Check.range("learnersMax", learnersMax, 0, Configuration.LEARNERS_MAX);
    origins = Set.copyOf(origins);
  }

  /** Whether pages of another site may ask. */
  public boolean allows(String origin) {
    return origins.contains("*") || origins.contains(origin);
  }
}
