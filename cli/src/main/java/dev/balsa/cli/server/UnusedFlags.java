package dev.balsa.cli.server;

import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The flags of etcd 3.4 to 3.7 that Balsa does not implement. Most are ignored; some are rejected.
 */
final class UnusedFlags {
  /** Flags that tune components Balsa does not have, or enable behavior that is always on. */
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

  /** Returns the reason why this setting is rejected, or null if it is accepted. */
  static @Nullable String rejection(String name, String value) {
    if (Set.of("", "false", "off").contains(value)) {
      return null;
    }
    return switch (name) {
      case "unsafe-no-fsync" ->
          "Balsa always syncs a write to disk before acknowledging it; remove the flag";
      case "discovery", "discovery-srv", "discovery-token", "discovery-endpoints" ->
          "Balsa has no discovery; list the members in --initial-cluster";
      case "proxy" -> "Balsa has no proxy mode; point clients directly at the members";
      case "peer-client-cert-file", "peer-client-key-file" ->
          "a member uses one certificate for both incoming and outgoing connections; "
              + "set it with --peer-cert-file";
      default -> null;
    };
  }
}
