package dev.balsa.server.config;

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
 * @param watches the memory and the progress notices of watches
 * @param auth how clients prove who they are
 * @param hosts names under which clients may ask this port, besides {@code localhost} and
 *     addresses; {@code *} for any. Empty means any where the port is open to other machines or
 *     speaks TLS, and none where it is not; see docs/server/security.md
 * @param events whether {@code /events} is served; disabled by default
 */
public record ServiceSettings(
    int learnersMax,
    boolean gateway,
    Set<String> origins,
    boolean timesCalls,
    WatchSettings watches,
    AuthSettings auth,
    Set<String> hosts,
    Events events) {

  /** Whether {@code GET /events}, which shows log entries, is served to the local machine. */
  public enum Events {
    /** The path is not served. */
    DISABLED,
    /** The path is served once the member has loaded its state. */
    ENABLED,
    /**
     * The path is also served before the member knows whether authentication is enabled. For the
     * lab, which shows members without a leader and copies their logs to text files anyway.
     */
    UNGATED
  }

  /** Checks the range. */
  public ServiceSettings {
    Check.range("learnersMax", learnersMax, 0, Configuration.LEARNERS_MAX);
    origins = Set.copyOf(origins);
    hosts = Set.copyOf(hosts);
  }

  /** Whether pages of another site may ask. */
  public boolean allows(String origin) {
    return origins.contains("*") || origins.contains(origin);
  }

  ServiceSettings with(WatchSettings newWatches, AuthSettings newAuth, Set<String> newHosts) {
    return new ServiceSettings(
        learnersMax, gateway, origins, timesCalls, newWatches, newAuth, newHosts, events);
  }

  ServiceSettings with(Events newEvents) {
    return new ServiceSettings(
        learnersMax, gateway, origins, timesCalls, watches, auth, hosts, newEvents);
  }
}
