package dev.balsa.cli.server;

import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The flags of etcd 3.4 to 3.7 that Balsa does not implement. They tune components that Balsa does
 * not have, or turn off a safeguard that Balsa always keeps.
 */
final class UnusedFlags {
  /** The flags with which etcd finds its initial cluster. */
  static final Set<String> DISCOVERY =
      Set.of("discovery", "discovery-srv", "discovery-token", "discovery-endpoints");

  private static final Map<Syntax, String> NAMES =
      Map.of(
          Syntax.BOOLEAN,
          """
          (?x) memory-mlock | pre-vote | strict-reconfig-check | initial-election-tick-advance | debug
          | enable-(v2|pprof|log-rotation|distributed-tracing) | socket-reuse-(port|address)
          | discovery-insecure-(transport|skip-tls-verify)
          | unsafe-no-fsync | cluster-(active-size|remove-delay|sync-interval) | config | force | vv?
          | max-(result-buffer|retry-attempts) | peer-(heartbeat-interval|election-timeout) | snapshot
          | retry-interval | test\\.(coverprofile|outputdir)
          """,
          Syntax.UNSIGNED,
          "snapshot-(count|catchup-entries)|max-(wals|snapshots)|bootstrap-defrag-threshold-megabytes",
          Syntax.SIGNED,
          "(backend|compaction)-batch-limit|distributed-tracing-sampling-rate",
          Syntax.DURATION,
          """
          (?x) backend-batch-interval | compaction-sleep-interval | raft-(read|write)-timeout
          | (corrupt|compact-hash|downgrade)-check-time | warning-apply-duration
          | discovery-(dial-timeout|request-timeout|keepalive-time|keepalive-timeout)
          """,
          Syntax.TEXT,
          """
          (?x) backend-bbolt-freelist-type | feature-gates | v2-deprecation | logger
          | log-(package-levels|rotation-config-json) | experimental-.+ | proxy(-.+)? | unsupported-arch
          | distributed-tracing-(address|service-name|instance-id)
          | discovery(-(srv|srv-name|token|endpoints|cert|key|cacert|user|password|fallback|proxy))?
          """);

  private UnusedFlags() {}

  /** Returns the syntax of the flag with this name, or null if there is no such flag. */
  static @Nullable Syntax syntax(String name) {
    return NAMES.entrySet().stream()
        .filter(each -> name.matches(each.getValue()))
        .map(Map.Entry::getKey)
        .findAny()
        .orElse(null);
  }

  /** Returns the reason why this setting is rejected, or null if it is accepted. */
  static @Nullable String rejection(String name, String value) {
    if (Set.of("", "off").contains(value)) {
      return null;
    }
    return switch (name) {
      case "proxy" -> "Balsa has no proxy mode; point clients directly at the members";
      default -> null;
    };
  }
}
