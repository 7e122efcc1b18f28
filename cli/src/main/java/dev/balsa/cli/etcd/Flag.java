package dev.balsa.cli.etcd;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The flags of etcd that have an effect in Balsa. {@link UnusedFlags} has the others. */
enum Flag {
  NAME("NAME", "default", "The name of this member."),
  DATA_DIR("DIR", "", "Where it keeps its data (default: NAME.etcd)."),
  CONFIG_FILE("FILE", "", "YAML or JSON, in the place of all flags and variables."),
  LISTEN_CLIENT_URLS("URLS", "http://localhost:2379", "Where it listens for clients."),
  LISTEN_CLIENT_HTTP_URLS(
      "URLS", "", "Where it serves only HTTP: health, metrics and the gateway."),
  ADVERTISE_CLIENT_URLS("URLS", "", "Where clients reach it (default: where it listens)."),
  LISTEN_PEER_URLS("URLS", "http://localhost:2380", "Where it listens for other members."),
  INITIAL_ADVERTISE_PEER_URLS("URLS", "http://localhost:2380", "Where they reach it."),
  INITIAL_CLUSTER("NAME=URL,...", "", "All members at the first start (default: this one)."),
  INITIAL_CLUSTER_TOKEN("TEXT", "etcd-cluster", "Tells clusters with equal URLs apart."),
  INITIAL_CLUSTER_STATE("STATE", "new", "new, or existing after 'etcdctl member add'."),
  FORCE_NEW_CLUSTER("", "", "Make this member the only one, after a majority was lost for good."),
  MAX_LEARNERS("N", "1", "How many learners the cluster may have."),
  HEARTBEAT_INTERVAL("MILLIS", "100", "Time between heartbeats."),
  ELECTION_TIMEOUT("MILLIS", "1000", "Least time without a leader before an election."),
  QUOTA_BACKEND_BYTES("BYTES", "0", "Size of the store; 0 for 2 GiB, or less if memory is short."),
  MAX_TXN_OPS("N", "128", "Operations in one transaction."),
  MAX_REQUEST_BYTES("BYTES", "1572864", "Size of one write, the same on all members."),
  MAX_CONCURRENT_STREAMS("N", "4294967295", "Calls on one connection at a time."),
  GRPC_KEEPALIVE_MIN_TIME("TIME", "5s", "Least time between two pings of a client."),
  GRPC_KEEPALIVE_INTERVAL("TIME", "2h", "Silence after which a client gets a ping."),
  GRPC_KEEPALIVE_TIMEOUT("TIME", "20s", "Time for its answer."),
  AUTO_COMPACTION_MODE("MODE", "periodic", "periodic or revision."),
  AUTO_COMPACTION_RETENTION(
      "AMOUNT", "0", "History to keep: a time, hours, or revisions; 0 for all."),
  BALSA_KEEP_HISTORY("", "", "At the quota, refuse writes and do not compact old revisions."),
  BALSA_ENABLE_EVENTS("", "", "Serve /events, which shows log entries, to this machine."),
  WATCH_PROGRESS_NOTIFY_INTERVAL("TIME", "10m", "Time between progress notices of idle watches."),
  CERT_FILE("FILE", "", "The certificate shown to clients."),
  KEY_FILE("FILE", "", "Its key."),
  TRUSTED_CA_FILE("FILE", "", "The authority of clients' certificates, which are then demanded."),
  CLIENT_CERT_AUTH("", "", "Demand certificates of clients; the common name is the user."),
  CLIENT_CRL_FILE("FILE", "", "The revoked certificates of clients."),
  CLIENT_CERT_ALLOWED_HOSTNAME("HOSTS", "", "A client's certificate must name one of these."),
  AUTO_TLS("", "", "Show clients a generated certificate."),
  PEER_CERT_FILE("FILE", "", "The certificate shown to other members."),
  PEER_KEY_FILE("FILE", "", "Its key."),
  PEER_TRUSTED_CA_FILE(
      "FILE", "", "The authority of members' certificates, which are then demanded."),
  PEER_CLIENT_CERT_AUTH("", "", "Demand certificates of members."),
  PEER_CRL_FILE("FILE", "", "The revoked certificates of members."),
  PEER_CERT_ALLOWED_CN("NAMES", "", "A member's certificate must have one of these common names."),
  PEER_CERT_ALLOWED_HOSTNAME("HOSTS", "", "A member's certificate must name one of these."),
  PEER_AUTO_TLS("", "", "Encrypt between members with generated certificates, and check none."),
  SELF_SIGNED_CERT_VALIDITY("YEARS", "1", "How long generated certificates are valid."),
  CIPHER_SUITES("NAMES", "", "The cipher suites of TLS 1.2."),
  TLS_MIN_VERSION("VERSION", "TLS1.2", "TLS1.2 or TLS1.3."),
  TLS_MAX_VERSION("VERSION", "TLS1.3", "TLS1.2 or TLS1.3."),
  CORS("ORIGINS", "", "Web pages that may ask through a browser; * for all."),
  HOST_WHITELIST("HOSTS", "", "Names under which HTTP clients may ask without TLS; * for all."),
  ENABLE_GRPC_GATEWAY("", "true", "Serve the API as JSON, too."),
  AUTH_TOKEN(
      "KIND", "simple", "simple, or jwt,pub-key=FILE,priv-key=FILE,sign-method=RS256,ttl=5m."),
  AUTH_TOKEN_TTL("SECONDS", "300", "How long an unused simple token is valid."),
  BCRYPT_COST("N", "10", "The cost of password hashes."),
  LISTEN_METRICS_URLS("URLS", "", "Further URLs, for /metrics and health checks only."),
  METRICS("DETAIL", "basic", "basic, or extensive for the durations of calls."),
  LOG_LEVEL("LEVEL", "info", "debug, info, warn or error."),
  LOG_OUTPUTS("PLACES", "default", "stderr, stdout or files."),
  LOG_FORMAT("FORMAT", "", "json or console (default: console on a terminal, else json)."),
  VERSION("", "", "Print the versions and end.");

  /** What the help calls its value; empty for a flag that is true or false. */
  final String label;

  final String standard;
  final String help;

  Flag(String label, String standard, String help) {
    this.label = label;
    this.standard = standard;
    this.help = help;
  }

  /** The flag with a name such as {@code data-dir}, or null. */
  static @Nullable Flag named(String key) {
    for (Flag flag : values()) {
      if (flag.key().equals(key)) {
        return flag;
      }
    }
    return null;
  }

  String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  boolean isBoolean() {
    return label.isEmpty();
  }

  @Override
  public String toString() {
    return "--" + key();
  }
}
