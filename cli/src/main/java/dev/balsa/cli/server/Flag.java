package dev.balsa.cli.server;

import static dev.balsa.cli.server.Flag.Section.CLUSTER;
import static dev.balsa.cli.server.Flag.Section.GENERAL;
import static dev.balsa.cli.server.Flag.Section.MONITORING;
import static dev.balsa.cli.server.Flag.Section.PORTS;
import static dev.balsa.cli.server.Flag.Section.SECURITY;
import static dev.balsa.cli.server.Flag.Section.TUNING;

import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The flags of the server. The defaults match etcd. {@link UnusedFlags} lists the etcd flags that
 * have no effect.
 */
enum Flag {
  NAME(CLUSTER, "NAME", "default", "The name of this member."),
  INITIAL_CLUSTER(
      CLUSTER, "NAME=URL,...", "", "The initial cluster members (default: only this member)."),
  INITIAL_ADVERTISE_PEER_URLS(
      CLUSTER, "URLS", "http://localhost:2380", "The URLs at which peers reach this member."),
  INITIAL_CLUSTER_TOKEN(
      CLUSTER,
      "TEXT",
      InitialCluster.TOKEN_DEFAULT,
      "Token that distinguishes clusters with the same URLs."),
  INITIAL_CLUSTER_STATE(
      CLUSTER,
      "STATE",
      "new",
      "Initial cluster state: new, or existing if the member was added with 'etcdctl "
          + "member add'."),
  FORCE_NEW_CLUSTER(
      CLUSTER,
      "",
      "",
      "Make this the only member of the cluster, after quorum is permanently lost. Acts once."),

  DATA_DIR(GENERAL, "DIR", "", "The data directory (default: NAME.etcd)."),
  WAL_DIR(
      GENERAL,
      "DIR",
      "",
      "The --wal-dir of 'etcdutl snapshot restore'. Balsa's log is always in the data directory."),
  CONFIG_FILE(
      GENERAL,
      "FILE",
      "",
      "A YAML or JSON file to use instead of flags and environment variables."),
  REJOIN(
      GENERAL,
      "",
      "",
      "If this member's data is corrupt, missing or outdated, move it aside and rejoin the "
          + "cluster as its replacement, which deletes the old data. A new cluster then forms "
          + "only when all initial members are running. A member without data needs other "
          + "members in --initial-cluster."),
  VERSION(GENERAL, "", "", "Print version information and exit."),

  LISTEN_CLIENT_URLS(PORTS, "URLS", "http://localhost:2379", "URLs to listen on for clients."),
  LISTEN_CLIENT_HTTP_URLS(
      PORTS,
      "URLS",
      "",
      "URLs that serve only HTTP: health, metrics and the gateway. If set, --listen-client-urls "
          + "serves only gRPC."),
  LISTEN_METRICS_URLS(
      PORTS, "URLS", "", "Additional URLs that serve only /metrics and health checks."),
  LISTEN_PEER_URLS(PORTS, "URLS", "http://localhost:2380", "URLs to listen on for peers."),
  ADVERTISE_CLIENT_URLS(
      PORTS,
      "URLS",
      "",
      "The client URLs to publish in etcd's member list (default: the listen URLs)."),
  CORS(PORTS, "ORIGINS", "", "Origins that may send requests from a browser; * for all."),
  HOST_WHITELIST(
      PORTS,
      "HOSTS",
      "",
      "Host names that plaintext HTTP clients may use, in addition to localhost and IP "
          + "addresses; * for all."),
  ENABLE_GRPC_GATEWAY(PORTS, "", "true", "Also serve the API as JSON."),
  ENABLE_EVENTS(
      PORTS,
      "",
      "",
      "Serve /events, which exposes log entries, to local clients; used by 'balsa page'."),

  CERT_FILE(
      SECURITY,
      "FILE",
      "",
      "The certificate presented to clients (PEM); reloaded when it changes."),
  KEY_FILE(SECURITY, "FILE", "", "The private key for --cert-file."),
  TRUSTED_CA_FILE(
      SECURITY, "FILE", "", "CA for verifying client certificates; clients must present one."),
  CLIENT_CERT_AUTH(SECURITY, "", "", "Require client certificates. The common name is the user."),
  CLIENT_CERT_FILE(
      SECURITY, "FILE", "", "Only validated: unlike etcd, a member never dials its client port."),
  CLIENT_KEY_FILE(SECURITY, "FILE", "", "The private key of --client-cert-file."),
  CLIENT_CRL_FILE(SECURITY, "FILE", "", "The revocation list for client certificates."),
  CLIENT_CERT_ALLOWED_HOSTNAME(SECURITY, "HOSTS", "", "Host names allowed in client certificates."),
  AUTO_TLS(SECURITY, "", "", "Present a generated certificate to clients."),
  PEER_CERT_FILE(
      SECURITY, "FILE", "", "The certificate presented to peers (PEM); reloaded when it changes."),
  PEER_KEY_FILE(SECURITY, "FILE", "", "The private key for --peer-cert-file."),
  PEER_TRUSTED_CA_FILE(
      SECURITY, "FILE", "", "CA for verifying peer certificates; peers must present one."),
  PEER_CLIENT_CERT_AUTH(SECURITY, "", "", "Require peer certificates."),
  PEER_CLIENT_CERT_FILE(
      SECURITY, "FILE", "", "The certificate for dialing peers (default: --peer-cert-file)."),
  PEER_CLIENT_KEY_FILE(SECURITY, "FILE", "", "The private key of --peer-client-cert-file."),
  PEER_SKIP_CLIENT_SAN_VERIFICATION(
      SECURITY, "", "", "Accept a peer from an address that its certificate does not name."),
  PEER_CRL_FILE(SECURITY, "FILE", "", "The revocation list for peer certificates."),
  PEER_CERT_ALLOWED_CN(SECURITY, "NAMES", "", "Common names allowed in peer certificates."),
  PEER_CERT_ALLOWED_HOSTNAME(SECURITY, "HOSTS", "", "Host names allowed in peer certificates."),
  PEER_AUTO_TLS(
      SECURITY,
      "",
      "",
      "Encrypt peer traffic with generated certificates, without authentication."),
  SELF_SIGNED_CERT_VALIDITY(SECURITY, "YEARS", "1", "How long generated certificates are valid."),
  CIPHER_SUITES(SECURITY, "NAMES", "", "The cipher suites for TLS 1.2."),
  TLS_MIN_VERSION(SECURITY, "VERSION", "TLS1.2", "Minimum TLS version: TLS1.2 or TLS1.3."),
  TLS_MAX_VERSION(SECURITY, "VERSION", "TLS1.3", "Maximum TLS version: TLS1.2 or TLS1.3."),
  AUTH_TOKEN(
      SECURITY,
      "KIND",
      "simple",
      "Token type: simple, or jwt,priv-key=FILE,sign-method=RS256,ttl=5m."),
  AUTH_TOKEN_TTL(SECURITY, "SECONDS", "300", "How long an unused simple token stays valid."),
  BCRYPT_COST(SECURITY, "N", "10", "The bcrypt cost factor for password hashes."),

  HEARTBEAT_INTERVAL(TUNING, "MILLIS", "100", "Time between heartbeats."),
  ELECTION_TIMEOUT(TUNING, "MILLIS", "1000", "Minimum time without a leader before an election."),
  LEADER_PRIORITY(
      TUNING,
      "N",
      "10",
      "From 1 to 10. A leader transfers leadership to an up-to-date member with a higher "
          + "priority, so lower it on the members that should not lead."),
  MAX_LEARNERS(TUNING, "N", "1", "Maximum number of learners that etcd's clients may add."),
  MAX_SCANNED_KEYS(
      TUNING,
      "N",
      "15000000",
      "Maximum work of a transaction or sorted range, as a number of scanned keys; at least "
          + "100000. A write is also limited to 2000000."),
  MAX_SESSIONS(TUNING, "N", "10000", "Maximum number of sessions of Balsa's Java clients."),
  MAX_SESSION_BYTES(
      TUNING,
      "BYTES",
      "0",
      "Maximum size of all sessions' unacknowledged results; 0 for 1/32 of the heap, at most "
          + "256MiB."),
  QUOTA_BACKEND_BYTES(
      TUNING,
      "BYTES",
      "0",
      "Maximum size of the store, such as 100MiB; 0 for 8GiB or the most that the volume holds, "
          + "-1 for no limit. The cluster uses the smallest quota of any member."),
  QUOTA_MEMORY_BYTES(
      TUNING,
      "BYTES",
      "0",
      "Maximum memory for the changes of one write; also limits leases, users and roles. 0 for a "
          + "quarter of the heap, at most 256MiB. The cluster uses the smallest of any member."),
  STORE_MEMORY_BYTES(
      TUNING,
      "BYTES",
      "",
      "Size up to which the store stays on the heap; a larger one moves to tables on disk "
          + "(default: 1/32 of the heap, at most 32MiB)."),
  STORE_CACHE_BYTES(
      TUNING,
      "BYTES",
      "",
      "Size of the cache for the store's tables (default: 1/32 of the heap, at most 32MiB)."),
  MEMORY_BUDGET_BYTES(
      TUNING,
      "BYTES",
      "0",
      "Maximum memory for all client connections, requests, responses and watchers; 0 for a "
          + "quarter of the heap."),
  WORKER_THREADS(
      TUNING,
      "N",
      "3",
      "Threads that parse large requests, 2 to 64. One client may use all but one."),
  WRITE_WINDOW_BYTES(
      TUNING,
      "BYTES",
      "0",
      "Size of the writes in flight beyond which further writes wait; 0 for 1/256 of the heap, at "
          + "most 4MiB. A larger window adds throughput on slow links, and latency under load."),
  AUTO_COMPACTION_MODE(
      TUNING, "MODE", "periodic", "How to interpret the retention: periodic or revision."),
  AUTO_COMPACTION_RETENTION(
      TUNING,
      "AMOUNT",
      "0",
      "History to keep: a duration, or a number of hours or revisions; 0 keeps all " + "history."),
  KEEP_HISTORY(
      TUNING,
      "",
      "",
      "When the quota is reached, reject writes instead of compacting old revisions."),
  SNAPSHOT_EVERY(
      TUNING,
      "BYTES",
      "64MiB",
      "Take a snapshot and compact the log after this many bytes of commands."),
  SNAPSHOT_KEPT(
      TUNING,
      "BYTES",
      "16MiB",
      "Amount of log to retain after a snapshot, for slightly lagging members."),
  SNAPSHOT_FREE_MIN(
      TUNING,
      "BYTES",
      "512MiB",
      "When free disk space falls below this amount, take snapshots sooner and retain log only "
          + "for a member that is catching up from one; 0 to disable."),
  SNAPSHOT_RATE(
      TUNING, "BYTES", "64MiB", "Maximum bytes per second for sending snapshots to peers."),
  SNAPSHOT_WRITE_RATE(TUNING, "BYTES", "32MiB", "Maximum bytes per second for writing snapshots."),
  SCRUB_RATE(
      TUNING,
      "BYTES",
      "1MiB",
      "Maximum bytes per second for checking the disk for corruption; 0 to disable."),
  SCRUB_EVERY(
      TUNING, "SECONDS", "3600", "Minimum time between the starts of two corruption checks."),
  CLIENT_RATE(
      TUNING,
      "N",
      "0",
      "Maximum requests per second per client, identified by certificate or address; 0 "
          + "for no limit."),
  CLIENT_BURST(TUNING, "N", "", "Maximum burst of requests per client (default: twice the rate)."),
  CLIENT_BYTES(
      TUNING,
      "BYTES",
      "0",
      "Maximum bytes per second per client, with bursts of twice that; 0 for no limit."),
  MAX_TXN_OPS(TUNING, "N", "128", "Maximum number of operations in a transaction."),
  MAX_REQUEST_BYTES(
      TUNING,
      "BYTES",
      "1572864",
      "Maximum size of a write; must be the same on each member. Lowered to 32MiB, or further if "
          + "the heap is too small."),
  MAX_CONNECTIONS(
      TUNING,
      "N",
      "0",
      "Maximum number of client connections; 0 for as many as the open file limit and the "
          + "memory budget allow."),
  MAX_CONCURRENT_STREAMS(
      TUNING, "N", "4294967295", "Maximum number of concurrent calls on one connection."),
  GRPC_KEEPALIVE_MIN_TIME(
      TUNING, "TIME", "5s", "Minimum time that a client must wait between pings."),
  GRPC_KEEPALIVE_INTERVAL(TUNING, "TIME", "2h", "Idle time after which the server pings a client."),
  GRPC_KEEPALIVE_TIMEOUT(
      TUNING, "TIME", "20s", "How long the server waits for the response to a ping."),
  WATCH_PROGRESS_NOTIFY_INTERVAL(
      TUNING, "TIME", "10m", "Time between progress notifications on idle watches."),

  METRICS(
      MONITORING,
      "DETAIL",
      "basic",
      "Level of detail: basic, or extensive to include call durations."),
  AUDIT_LOG(
      MONITORING, "PLACE", "", "Log who made each write, as JSON, to a file, stdout or stderr."),
  LOG_LEVEL(MONITORING, "LEVEL", "info", "Log level: debug, info, warn or error."),
  LOG_OUTPUTS(MONITORING, "PLACES", "default", "Log destinations: stderr, stdout or file paths."),
  LOG_FORMAT(MONITORING, "FORMAT", "json", "Log format: json or console."),
  WARNING_UNARY_REQUEST_DURATION(
      MONITORING, "TIME", "300ms", "Log key-value and lease requests that take longer than this.");

  /** A group of flags in the help. */
  enum Section {
    CLUSTER("Member and cluster"),
    GENERAL("General"),
    PORTS("Ports"),
    SECURITY("TLS and authentication"),
    TUNING("Timing, storage and limits"),
    MONITORING("Logging and metrics");

    final String heading;

    Section(String heading) {
      this.heading = heading;
    }
  }

  final Section section;

  /** The placeholder for the value in the help; empty for a boolean flag. */
  final String label;

  final String defaultValue;
  final String help;

  Flag(Section section, String label, String defaultValue, String help) {
    this.section = section;
    this.label = label;
    this.defaultValue = defaultValue;
    this.help = help;
  }

  /** Returns the flag with a name such as {@code data-dir}, or null if there is none. */
  static @Nullable Flag named(String name) {
    // Many flags were experimental in earlier releases of etcd.
    String key =
        name.equals("log-output") ? "log-outputs" : name.replaceFirst("^experimental-", "");
    return Stream.of(values()).filter(flag -> flag.key().equals(key)).findFirst().orElse(null);
  }

  String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  boolean isBoolean() {
    return label.isEmpty();
  }

  Syntax syntax() {
    return switch (label) {
      case "" -> Syntax.BOOLEAN;
      case "N", "MILLIS", "YEARS" -> Syntax.UNSIGNED;
      case "SECONDS" -> this == SCRUB_EVERY ? Syntax.TEXT : Syntax.UNSIGNED;
      case "BYTES" -> Syntax.SIZE;
      case "TIME" -> Syntax.DURATION;
      default -> Syntax.TEXT;
    };
  }

  @Override
  public String toString() {
    return "--" + key();
  }
}
