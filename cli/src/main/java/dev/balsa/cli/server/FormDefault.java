package dev.balsa.cli.server;

import dev.balsa.kv.StoreLimits;
import dev.balsa.net.tls.TlsRules.PeerName;
import dev.balsa.net.tls.TlsRules.Revocation;
import dev.balsa.server.process.ExitCode;
import java.util.Map;

/**
 * A default that depends on how the member is identified. The constants are all the differences
 * between the two forms, and docs/server/production.md lists them.
 *
 * @param named the value with {@code --name}, which is compatible with etcd
 * @param numbered the value with {@code --id}, and in the lab
 */
record FormDefault<T>(T named, T numbered) {
  /** The defaults with {@code --id} that replace those in {@link Flag}. */
  static final Map<Flag, String> NUMBERED_FLAGS =
      Map.of(
          Flag.ELECTION_TIMEOUT, "400",
          Flag.HEARTBEAT_INTERVAL, "80",
          Flag.CLIENT_RATE, "10000",
          Flag.CLIENT_BYTES, "128MiB",
          Flag.TLS_MIN_VERSION, "TLS1.3",
          Flag.UNSAFE_WITHOUT_TLS, "false");

  /** The request timeout is this value plus two election timeouts: 7 s or 5 s by default. */
  static final FormDefault<Integer> REQUEST_BASE_MILLIS = new FormDefault<>(5_000, 4_200);

  /** The minimum number of heartbeats per election timeout. */
  static final FormDefault<Integer> HEARTBEATS_MIN = new FormDefault<>(5, 3);

  /** In etcd, only the size of the request limits a key. */
  static final FormDefault<Integer> KEY_BYTES_MAX =
      new FormDefault<>(32 << 20, StoreLimits.DEFAULT.keyBytesMax());

  /** True if compaction is left to clients, rather than keeping a few minutes of history. */
  static final FormDefault<Boolean> UNLIMITED_HISTORY = new FormDefault<>(true, false);

  /**
   * True if a new member rejects a quota that its volume cannot hold. Charts pass generous quotas
   * to etcd, so with its flags the quota is lowered instead.
   */
  static final FormDefault<Boolean> REJECTS_LARGE_QUOTA = new FormDefault<>(false, true);

  static final FormDefault<PeerName> PEER_NAME = new FormDefault<>(PeerName.HOST, PeerName.MEMBER);

  static final FormDefault<Revocation> REVOCATION =
      new FormDefault<>(Revocation.NOT_LISTED, Revocation.CURRENT_LIST);

  /** True if {@code --client-cert-auth} also logs a client in as its certificate's common name. */
  static final FormDefault<Boolean> COMMON_NAME_IS_USER = new FormDefault<>(true, false);

  /** True if the member publishes its name and URLs without {@code --advertise-client-urls}. */
  static final FormDefault<Boolean> ADVERTISES = new FormDefault<>(true, false);

  /** True if systemd is notified once clients are served, rather than once the ports are open. */
  static final FormDefault<Boolean> SYSTEMD_AWAITS_QUORUM = new FormDefault<>(true, false);

  /**
   * The exit code of a removed member. Systemd units written for etcd restart it unless this is 0.
   */
  static final FormDefault<ExitCode> REMOVED = new FormDefault<>(ExitCode.DONE, ExitCode.REMOVED);

  T of(Flags flags) {
    return flags.isNumbered() ? numbered : named;
  }
}
