package dev.balsa.cli.server;

import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The flags of etcd 3.4 to 3.7 that have no effect in Balsa: some are accepted, some refused. */
final class UnusedFlags {
  /** They tune parts that Balsa does not have, or switch on what it always does. */
  private static final Pattern IGNORED =
      Pattern.compile(
          """
          snapshot-(count|catchup-entries) | max-(wals|snapshots) | wal-dir | backend-.+ | compaction-.+
          | bootstrap-defrag-.+ | memory-mlock | pre-vote | strict-reconfig-check | feature-gates
          | (corrupt|compact-hash|downgrade)-check-time | experimental-.+ | enable-(v2|pprof) | debug
          | v2-deprecation | logger | log-package-levels | enable-log-rotation | log-rotation-config-json
          | socket-.+ | raft-(read|write)-timeout | initial-election-tick-advance | warning-.+
          | (enable-)?distributed-tracing.* | discovery.* | proxy.* | unsafe-no-fsync | unsupported-arch
          | (peer-)?client-(cert|key)-file | peer-skip-client-san-verification
          """,
          Pattern.COMMENTS);

  private UnusedFlags() {}

  static boolean contains(String name) {
    return IGNORED.matcher(name).matches();
  }

  /** Why Balsa does not start with this setting; null if it does. */
  static @Nullable String refusal(String name, String value) {
    if (Set.of("", "false", "off").contains(value)) {
      return null;
    }
    return switch (name) {
      case "unsafe-no-fsync" -> "Balsa answers no write before it is on disk; leave the flag out";
      case "discovery", "discovery-srv", "discovery-token", "discovery-endpoints" ->
          "Balsa has no discovery; name the members with --initial-cluster";
      case "proxy" -> "Balsa is no proxy; give clients the URLs of the members";
      case "peer-client-cert-file", "peer-client-key-file" ->
          "a member shows one certificate in both directions; name it with --peer-cert-file";
      default -> null;
    };
  }
}
