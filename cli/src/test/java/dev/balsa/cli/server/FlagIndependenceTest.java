package dev.balsa.cli.server;

import static dev.balsa.testing.OptionModel.assertEffects;
import static dev.balsa.testing.OptionModel.fields;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Member;
import dev.balsa.internal.member.MemberAssembly;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.server.ServerConfig;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.OptionModel;
import dev.balsa.testing.OptionModel.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Flags are written without their dashes, and {@code ~} is the directory of the test. */
@CampaignPart("models")
class FlagIndependenceTest {
  /** Without TLS on a port, the flags for it have no effect. */
  private static final String CLIENT_TLS =
      "listen-client-urls=https://127.0.0.1:2379 cert-file=~/a.crt key-file=~/a.key"
          + " trusted-ca-file=~/a-ca.crt";

  private static final String PEER_TLS =
      "listen-peer-urls=https://127.0.0.1:2380 peer-cert-file=~/b.crt peer-key-file=~/b.key"
          + " peer-trusted-ca-file=~/b-ca.crt";

  /** Flags and their effects, as {@link OptionModel} defines them. */
  private static final String FLAGS =
      """
      listen-client-urls=https://127.0.0.1:3 | EVERYTHING.address=/127.0.0.1:3 clientUrls=[https://127.0.0.1:3]
      advertise-client-urls=https://c:4,https://d:5 | clientUrls=[https://c:4,https://d:5]
      listen-client-http-urls=http://127.0.0.1:5 | HTTP HTTP.address=/127.0.0.1:5
      listen-metrics-urls=http://127.0.0.1:6 | METRICS METRICS.address=/127.0.0.1:6
      listen-peer-urls=https://127.0.0.1:7,https://127.0.0.1:8 | listen=127.0.0.1:7 peerAddresses=[/127.0.0.1:8]
      cors=http://o | origins=[http://o]
      host-whitelist=h | services.hosts=[h]
      enable-grpc-gateway=false | gateway=false
      enable-events=true | events=ENABLED
      cert-file=~/c.crt key-file=~/c.key | clients.certificate=c.crt clients.key=c.key \
        clients.dialingCertificate=c.crt clients.dialingKey=c.key
      client-cert-file=~/d.crt client-key-file=~/d.key | clients.dialingCertificate=d.crt clients.dialingKey=d.key
      trusted-ca-file=~/c-ca.crt | clients.trusted=c-ca.crt
      client-cert-auth=true | commonNameIsUser=true
      client-crl-file=~/a.crl | clients.revoked=a.crl
      client-cert-allowed-hostname=c,h | clients.rules.hosts=[c,h]
      peer-cert-file=~/d.crt peer-key-file=~/d.key | peers.certificate=d.crt peers.key=d.key \
        peers.dialingCertificate=d.crt peers.dialingKey=d.key
      peer-client-cert-file=~/c.crt peer-client-key-file=~/c.key | peers.dialingCertificate=c.crt peers.dialingKey=c.key
      peer-trusted-ca-file=~/d-ca.crt | peers.trusted=d-ca.crt
      peer-skip-client-san-verification=true | peers.rules.peerName=HOST
      peer-crl-file=~/b.crl | peers.revoked=b.crl
      peer-cert-allowed-cn=p,n | peers.rules.commonNames=[p,n]
      peer-cert-allowed-hostname=p,h | peers.rules.hosts=[p,h]
      cipher-suites=TLS_AES_128_GCM_SHA256 | cipherSuites=[TLS_AES_128_GCM_SHA256]
      tls-min-version=TLS1.3 | protocols=[TLSv1.3]
      tls-max-version=TLS1.2 | protocols=[TLSv1.2]
      auth-token=jwt,sign-method=HS256,priv-key=~/a.key | jwt
      auth-token-ttl=77 | tokenTtlSeconds=77
      bcrypt-cost=5 | bcryptCost=5
      heartbeat-interval=70 | heartbeatMillis=70
      election-timeout=6000 | electionTimeoutMillis=6000 node.timeouts.requestTimeoutMillis=17000 \
        responseTimeoutMillis=34000 healthTimeoutMillis=17000
      leader-priority=3 | priority=3
      max-learners=4 | learnersMax=4
      max-scanned-keys=200000 | visitedKeysMax=200000
      max-sessions=99 | services.sessions.sessionsMax=99
      max-session-bytes=3000000 | services.sessions.bytesMax=3000000
      quota-backend-bytes=16MiB | storeBytesMax=16777216
      quota-memory-bytes=8000000 | memoryQuotaBytes=8000000
      store-memory-bytes=0 | memory.memoryBytes=0
      store-cache-bytes=6000000 | cacheBytes=6000000
      memory-budget-bytes=50000000 | settings.memoryBytes=50000000
      worker-threads=6 | workerThreads=6
      write-window-bytes=700000 | writeWindowBytes=700000
      auto-compaction-retention=2h30m | everyMillis=3600000 keptMillis=9000000
      auto-compaction-mode=revision auto-compaction-retention=9 | everyMillis=300000 keptRevisions=9
      keep-history=true | atQuota=false
      snapshot-every=65536 | everyBytes=65536
      snapshot-kept=4KiB | keptBytes=4096
      snapshot-free-min=2GiB | freeBytesMin=2147483648
      snapshot-rate=8mib | sendBytesPerSecond=8388608
      snapshot-write-rate=9000000 | writeBytesPerSecond=9000000
      scrub-rate=500000 | scrub.bytesPerSecond=500000
      scrub-every=90.5 | roundMillis=90500
      client-rate=50 | requestsPerSecond=50 requestsBurst=100
      client-burst=7 | requestsBurst=7
      client-bytes=400000 | rates.bytesPerSecond=400000 bytesBurst=800000
      max-txn-ops=500 | txnOpsMax=500
      max-request-bytes=3000000 | commandBytesMax=3000000 valueBytesMax=3000000 bodyBytesMax=4524288 \
        segmentBytes recordBytesMax messageBytesMax bulkBytesMax
      max-connections=88 | connectionsMax=88
      max-concurrent-streams=66 | concurrentStreamsMax=66
      grpc-keepalive-min-time=11s | keepAliveMinMillis=11000
      grpc-keepalive-interval=12s | keepAliveIntervalMillis=12000
      grpc-keepalive-timeout=13s | keepAliveTimeoutMillis=13000
      watch-progress-notify-interval=14s | watchProgressMillis=14000
      warning-unary-request-duration=15s | slowRequestThreshold=PT15S
      metrics=extensive | latencyHistograms=true
      audit-log=stdout | observers
      auto-tls=true peer-auto-tls=true self-signed-cert-validity=2 peer-client-cert-auth=true |
      log-level=debug log-outputs=stdout log-format=console version=false snapshot-count=5 |
      """;

  private static final String PEERS =
      "initial-cluster=m=https://127.0.0.1:2380,b=https://127.0.0.1:1 name=m";

  /** The ways to start a member, with their flags and their effects. */
  private enum Start {
    NEW("", ""),
    FROM_VARIABLES("", ""),
    FROM_FILE("", ""),
    WITH_PEERS(
        PEERS + " initial-cluster-token=t initial-advertise-peer-urls=https://127.0.0.1:2380",
        "member=2 advertisement.name=m members cluster.name aliases peerUrls=[https://127.0.0.1:2380]"),
    RESTARTED("", ""),
    JOINING(
        "initial-cluster-state=existing", "joins=true addedId=1 cluster.name=found aliases=[5]"),
    REJOINING(
        PEERS + " rejoin=true",
        "rejoins=true member=2 advertisement.name=m members cluster.name aliases"),
    RESTARTED_TO_REJOIN("rejoin=true", "rejoins=true"),
    RESTORED("", ""),
    RECOVERED("force-new-cluster=true", "");

    final String flags;
    final String effects;

    Start(String flags, String effects) {
      this.flags = flags;
      this.effects = effects;
    }
  }

  private final List<String> base = new ArrayList<>(List.of(CLIENT_TLS));

  @TempDir Path root;

  private static OptionModel<String> model(Stream<String> lines) {
    var model = new OptionModel<String>();
    for (String line : lines.toList()) {
      String[] parts = line.split(" \\|", 2);
      model.add(parts[0].split("=", 2)[0], parts[0], parts[1]);
    }
    model.alternatives("cipher-suites", "tls-min-version", "tls-max-version");
    model.alternatives("auto-compaction-mode", "auto-compaction-retention");
    return model;
  }

  @Test
  void everyFlagIsCovered() {
    List<String> lines = new ArrayList<>(List.of("data-dir= config-file= wal-dir="));
    FLAGS.lines().forEach(line -> lines.add(line.split(" \\|", 2)[0]));
    Stream.of(Start.values()).forEach(start -> lines.add(start.flags));
    assertThat(parse(lines))
        .containsKeys(Stream.of(Flag.values()).map(Flag::key).toArray(String[]::new));
  }

  @Test
  void withoutFlagsOnlyEtcdsDefaultsDifferFromTheLibrarys() throws Exception {
    Flags flags = Flags.of(List.of("--data-dir=" + root), Map.of());
    assertEffects(
        "the member's defaults",
        fields("member", MemberSettings.DEFAULT),
        fields("member", FlagSettings.member(flags)),
        "electionTimeoutMillis=1000 heartbeatMillis=100 requestTimeoutMillis=7000 compaction"
            + " keyBytesMax historyBytesMax storeBytesMax volumeQuotaBytes memoryQuotaBytes"
            + " memoryBytes");
    assertEffects(
        "the server's defaults",
        fields("server", ServerSettings.DEFAULT),
        fields("server", FlagSettings.server(flags)),
        "healthTimeoutMillis=7000 rates");
  }

  /** Leaves the peer flags to the next test, because loading a peer's key is slow. */
  @Test
  @FaultsTest
  void flagsAreIndependent() throws Exception {
    writeCertificates();
    model(FLAGS.lines().filter(line -> !line.contains("peer-")))
        .check(1, List.of(flags -> describe(start(Start.NEW, flags))));
  }

  @Test
  @FaultsTest
  void flagsAreIndependentOnEveryStart() throws Exception {
    writeCertificates();
    base.add(PEER_TLS);
    List<Subject<String>> starts = new ArrayList<>();
    Map<String, String> defaults = describe(start(Start.NEW, List.of()));
    for (Start start : Start.values()) {
      assertEffects(start.name(), defaults, describe(start(start, List.of())), start.effects);
      starts.add(flags -> describe(start(start, flags)));
    }
    model(FLAGS.lines()).check(Effort.choose(1, 1, 4), starts);
  }

  private void writeCertificates() throws IOException {
    Instant from = Instant.now().minusSeconds(3600);
    Instant until = from.plusSeconds(86_400);
    for (String name : List.of("a", "b", "c", "d")) {
      SelfSignedCa authority = SelfSignedCa.create(name, from, until);
      authority.write(root.resolve(name + "-ca.crt"));
      authority.issue(name, "", List.of("127.0.0.1")).write(root, name);
      Files.writeString(root.resolve(name + ".crl"), authority.revoke(List.of(), from, until));
    }
  }

  private ServerConfig start(Start start, List<String> options) throws Exception {
    Path directory = Files.createTempDirectory(root, "start");
    List<String> lines = new ArrayList<>(base);
    lines.add("data-dir=" + directory.resolve("plain"));
    if (start == Start.RESTARTED || start == Start.RESTARTED_TO_REJOIN) {
      MemberAssembly.openDirectory(ServerFlags.config(arguments(lines)).cluster(), 1).close();
    } else if (start == Start.RESTORED || start == Start.RECOVERED) {
      EtcdDirectoryTest.unpack(directory);
      lines.add(
          "wal-dir=" + Files.move(directory.resolve("plain/member/wal"), directory.resolve("wal")));
    }
    lines.addAll(options);
    lines.add(start.flags);
    return switch (start) {
      case FROM_VARIABLES -> {
        Map<String, String> variables = new TreeMap<>();
        parse(lines)
            .forEach((name, value) ->
                variables.put("ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_'), value));
        yield ServerFlags.config(Flags.of(List.of(), variables));
      }
      case FROM_FILE -> {
        Path file = directory.resolve("etcd.yml");
        Files.write(file, format(lines, ": "));
        yield ServerFlags.config(arguments(List.of("config-file=" + file)));
      }
      case JOINING -> {
        // The identity is what a running peer would report.
        List<Member> members = List.of(Member.of(1, "localhost:2380"));
        yield ServerFlags.config(
            arguments(lines), new MemberIdentity("found", 1, members, true, List.of(5L)));
      }
      default -> ServerFlags.config(arguments(lines));
    };
  }

  private Flags arguments(List<String> lines) throws IOException {
    return Flags.of(format(lines, "=").stream().map(flag -> "--" + flag).toList(), Map.of());
  }

  private List<String> format(List<String> lines, String separator) {
    return parse(lines).entrySet().stream()
        .map(flag -> flag.getKey() + separator + flag.getValue())
        .toList();
  }

  /** Returns the last value of each flag. */
  private Map<String, String> parse(List<String> lines) {
    Map<String, String> flags = new LinkedHashMap<>();
    for (String flag : String.join(" ", lines).strip().split(" +", -1)) {
      String[] parts = flag.split("=", 2);
      flags.put(parts[0], parts[1].replace("~", root.toString()));
    }
    return flags;
  }

  /** Names listeners by their purpose, because their positions depend on each other. */
  private static Map<String, String> describe(ServerConfig config) {
    Map<String, String> all = fields("config", config);
    all.remove("config.listeners");
    config.listeners().forEach(each -> all.putAll(fields(each.serves().name(), each)));
    Map<String, String> shortened = new TreeMap<>();
    all.forEach((path, value) ->
        shortened.put(
            path.replace("EVERYTHING.security.source", "clients")
                .replace("network.security.source", "peers"),
            value));
    return shortened;
  }
}
