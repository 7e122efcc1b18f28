package dev.balsa.cli.server;

import static dev.balsa.cli.server.EtcdFixture.initialCluster;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.balsa.cli.Run;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.ClientSettings;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.WatchCreateRequest;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.net.Security;
import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.net.tls.TlsFiles;
import dev.balsa.net.tls.TlsRules;
import dev.balsa.net.tls.TlsSockets;
import dev.balsa.server.cluster.ClusterDescription;
import dev.balsa.server.cluster.MemberUrl;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SystemTest
class TlsFlagsTest {
  private final Instant now = Instant.now();
  private final SelfSignedCa authority = ca();

  @TempDir Path directory;
  private EtcdFixture a;
  private EtcdFixture b;

  @BeforeEach
  void choosePorts() {
    List<EtcdFixture> all = EtcdFixture.of(directory, 2);
    a = all.get(0);
    b = all.get(1);
  }

  @AfterEach
  void stop() {
    List.of(b, a).forEach(EtcdFixture::close);
  }

  @Test
  void warnsOfSharedCaWithoutPeerNameCheck() throws IOException {
    Path ca = directory.resolve("ca.crt");
    authority.write(ca);
    Path other = directory.resolve("other.crt");
    ca().write(other);
    Path bundle =
        Files.writeString(
            directory.resolve("bundle.crt"), Files.readString(other) + Files.readString(ca));

    assertThat(warnings(bundle, ca, List.of()))
        .singleElement()
        .asString()
        .contains("same CA", "--peer-cert-allowed-cn");
    assertThat(warnings(bundle, ca, List.of("peer"))).isEmpty();
    assertThat(warnings(other, ca, List.of())).isEmpty();
  }

  @Test
  void httpUrlTakesOverOnlyEtcdPaths() throws Exception {
    int port = Ports.reserve();
    a.start("--listen-client-http-urls=http://127.0.0.1:" + port);
    assertThat(status(port, "/version")).isEqualTo(200);
    assertThat(status(port, "/balsa/members")).isEqualTo(404);
    assertThat(status(a.clientPort, "/metrics")).isEqualTo(404);
  }

  private static int status(int port, String path) throws IOException {
    HttpURLConnection http =
        (HttpURLConnection) URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
    try {
      return http.getResponseCode();
    } finally {
      http.disconnect();
    }
  }

  private static List<String> warnings(Path clientCa, Path peerCa, List<String> peerNames)
      throws IOException {
    TlsRules rules =
        new TlsRules(
            List.of(TlsRules.TLS_1_3), List.of(), TlsRules.PeerName.HOST, peerNames, List.of());
    Path unused = Path.of("unused");
    List<String> warnings = new ArrayList<>();
    TlsFlags.warnOfSharedCa(
        List.of(new Security.Tls(TlsFiles.of(unused, unused, clientCa))),
        new Security.Tls(new TlsFiles(unused, unused, peerCa, null, rules)),
        warnings::add);
    return warnings;
  }

  private SelfSignedCa ca() {
    return SelfSignedCa.create("ca", now.minusSeconds(3600), now.plusSeconds(3600));
  }

  /** Starts a member whose certificate names only its host. */
  private void startWithPeerTls(String... more) throws Exception {
    authority.write(directory.resolve("ca.crt"));
    issue(authority, "server", "127.0.0.1");
    restartWithPeerTls(more);
  }

  private void restartWithPeerTls(String... more) throws Exception {
    a.peerScheme = "https";
    a.start(
        Stream.concat(
                Stream.of(
                    "--peer-cert-file=" + directory.resolve("server.crt"),
                    "--peer-key-file=" + directory.resolve("server.key"),
                    "--peer-trusted-ca-file=" + directory.resolve("ca.crt")),
                Stream.of(more))
            .toArray(String[]::new));
  }

  private SelfSignedCa.Issued issue(SelfSignedCa issuer, String name, String host)
      throws IOException {
    SelfSignedCa.Issued issued = issuer.issue(name, "", List.of(host));
    issued.write(directory, name);
    return issued;
  }

  private boolean admits(String name) {
    return admits(name, "127.0.0.1", TlsRules.TLS_1_3);
  }

  private boolean admits(String name, String host, String protocol, String... suites) {
    return admits(directory, name, new MemberUrl(true, host, a.peerPort), protocol, suites);
  }

  /** Returns whether a peer port accepts the certificate with a name, which is in a directory. */
  static boolean admits(
      Path directory, String name, MemberUrl url, String protocol, String... suites) {
    TlsRules rules =
        new TlsRules(
            List.of(protocol), List.of(suites), TlsRules.PeerName.HOST, List.of(), List.of());
    TlsFiles files =
        new TlsFiles(
            directory.resolve(name + ".crt"),
            directory.resolve(name + ".key"),
            directory.resolve("ca.crt"),
            null,
            rules);
    try {
      return ClusterDescription.fetch(url, new Security.Tls(files), (int) Await.TIMEOUT.toMillis())
          .members()
          .isMember(1);
    } catch (IOException rejected) {
      return false;
    }
  }

  @Test
  void peerNeedsTrustedCaAllowedNameAndNoRevocation() throws Exception {
    issue(authority, "good", "localhost");
    issue(authority, "other", "127.0.0.1");
    issue(ca(), "forged", "127.0.0.1");
    issue(authority, "far", "10.0.0.9");
    String pem =
        authority.revoke(
            List.of(issue(authority, "revoked", "127.0.0.1").certificate()),
            now.minusSeconds(60),
            now.plusSeconds(3600));
    Path der =
        Files.write(
            directory.resolve("crl"),
            Base64.getMimeDecoder().decode(pem.replaceAll("-----.*-----", "")));
    startWithPeerTls("--peer-cert-allowed-cn=good,forged,revoked,far", "--peer-crl-file=" + der);
    assertThat(Stream.of("good", "other", "forged", "revoked", "far").filter(this::admits))
        .containsExactly("good");
    assertThat(admits("good", "localhost", TlsRules.TLS_1_3))
        .as("a host that the server's certificate lacks")
        .isFalse();
    assertThatThrownBy(() ->
            ClusterDescription.fetch(
                MemberUrl.parse(a.peerUrl()),
                new Security.UnsafePlaintext(),
                (int) Await.TIMEOUT.toMillis()))
        .isInstanceOf(IOException.class);
  }

  @Test
  void expiredCrlRejectsOnlyListedCertificates() throws Exception {
    issue(authority, "good", "127.0.0.1");
    String pem =
        authority.revoke(
            List.of(issue(authority, "revoked", "127.0.0.1").certificate()),
            now.minusSeconds(200_000),
            now.minusSeconds(100_000));
    startWithPeerTls("--peer-crl-file=" + Files.writeString(directory.resolve("crl"), pem));
    assertThat(Stream.of("good", "revoked").filter(this::admits)).containsExactly("good");
  }

  private Path revoke(X509Certificate... certificates) throws IOException {
    String pem =
        authority.revoke(List.of(certificates), now.minusSeconds(60), now.plusSeconds(3600));
    Path next = Files.writeString(directory.resolve("crl.next"), pem);
    return Files.move(next, directory.resolve("crl"), StandardCopyOption.ATOMIC_MOVE);
  }

  @Test
  void revocationEndsTheWatchOfThatClientOnly() throws Exception {
    authority.write(directory.resolve("ca.crt"));
    issue(authority, "server", "127.0.0.1");
    issue(authority, "good", "127.0.0.1");
    X509Certificate stolen = issue(authority, "stolen", "127.0.0.1").certificate();
    a.start(
        "--listen-client-urls=https://127.0.0.1:" + a.clientPort,
        "--cert-file=" + directory.resolve("server.crt"),
        "--key-file=" + directory.resolve("server.key"),
        "--trusted-ca-file=" + directory.resolve("ca.crt"),
        "--client-crl-file=" + revoke());
    a.ready();
    WatchRequest create =
        WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
            .build();
    try (EtcdClient good = client("good");
        EtcdClient revoked = client("stolen");
        var kept = good.stream(Rpc.WATCH);
        var ended = revoked.stream(Rpc.WATCH)) {
      for (var watch : List.of(kept, ended)) {
        watch.send(create);
        assertThat(watch.next(Await.TIMEOUT).getCreated()).isTrue();
      }
      revoke(stolen);
      assertThatThrownBy(() -> ended.next(Await.TIMEOUT)).isInstanceOf(ClientException.class);
      kept.send(create);
      assertThat(kept.next(Await.TIMEOUT).getCreated()).isTrue();
    }
  }

  private EtcdClient client(String name) throws IOException {
    SSLContext tls =
        TlsSockets.context(
            directory.resolve("ca.crt"),
            directory.resolve(name + ".crt"),
            directory.resolve(name + ".key"));
    return new EtcdClient(
        new InetSocketAddress("127.0.0.1", a.clientPort),
        ClientSettings.DEFAULT.withConnectTimeout(Await.LONG_TIMEOUT).withTls(tls));
  }

  @Test
  void revocationDisconnectsAPeerInBothDirections() throws Exception {
    X509Certificate stolen = issue(authority, "stolen", "127.0.0.1").certificate();
    a.peerScheme = "https";
    b.peerScheme = "https";
    startWithPeerTls(EtcdFixture.initialCluster(a, b), "--peer-crl-file=" + revoke());
    b.start(
        EtcdFixture.initialCluster(a, b),
        "--peer-cert-file=" + directory.resolve("stolen.crt"),
        "--peer-key-file=" + directory.resolve("stolen.key"),
        "--peer-trusted-ca-file=" + directory.resolve("ca.crt"));
    BooleanSupplier outbound = () -> a.member().transport().isConnected(2);
    BooleanSupplier inbound = () -> b.member().transport().isConnected(1);
    Await.until("both are connected", () -> outbound.getAsBoolean() && inbound.getAsBoolean());
    revoke(stolen);
    Await.until("neither is connected", () -> !outbound.getAsBoolean() && !inbound.getAsBoolean());
  }

  @Test
  void peerNeedsAllowedHost() throws Exception {
    Map<String, String> hosts =
        Map.of(
            "exact",
            "a.example.org",
            "wild",
            "*.example.org",
            "address",
            "10.0.0.1",
            "wide",
            "*.org",
            "other",
            "b.example.org");
    for (Map.Entry<String, String> each : hosts.entrySet()) {
      issue(authority, each.getKey(), each.getValue());
    }
    startWithPeerTls(
        "--peer-cert-allowed-hostname=a.example.org,10.0.0.1",
        "--peer-skip-client-san-verification");
    assertThat(hosts.keySet().stream().filter(this::admits))
        .containsExactlyInAnyOrder("exact", "wild", "address");
  }

  @Test
  void usesOnlyConfiguredVersionsAndSuites() throws Exception {
    String suite = "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305";
    startWithPeerTls("--tls-max-version=TLS1.2", "--cipher-suites=" + suite);
    assertThat(admits("server", "127.0.0.1", TlsRules.TLS_1_2, suite + "_SHA256")).isTrue();
    assertThat(
            admits(
                "server", "127.0.0.1", TlsRules.TLS_1_2, "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256"))
        .isFalse();
    assertThat(admits("server")).isFalse();
  }

  @Test
  void readsKeyWithoutPkcs8Envelope() throws Exception {
    byte[] pkcs8 = issue(authority, "bare", "127.0.0.1").key().getEncoded();
    // For P-256 the envelope is the first 28 bytes.
    String bare =
        Base64.getMimeEncoder().encodeToString(Arrays.copyOfRange(pkcs8, 28, pkcs8.length));
    Files.writeString(
        directory.resolve("bare.key"),
        "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n".formatted("EC PRIVATE KEY", bare));
    startWithPeerTls();
    assertThat(admits("bare")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"--tls-min-version=TLS1.3", "--tls-max-version=TLS1.2"})
  void restoreTellsRestoredMembersFromFormerOnes(String version) throws Exception {
    Path backup = directory.resolve("backup");
    startWithPeerTls(version);
    a.ready();
    a.put("k", "saved");
    assertThat(Run.of("backup", backup.toString(), "--data-dir=" + a.directory).code()).isZero();
    b.peerScheme = "https";
    String members = initialCluster(a, b);
    assertThat(restore(backup, b, members).err()).contains("still has a majority");

    a.close();
    a.directory = directory.resolve("restored");
    assertThat(restore(backup, a, members).code()).isZero();
    restartWithPeerTls(version, members);
    assertThat(restore(backup, b, members, "--cluster=other").err())
        .contains("still has a majority");
    Run last = restore(backup, b, members);
    assertThat(last.code()).as(last.err()).isZero();
  }

  private static Run restore(Path backup, EtcdFixture member, String... more) {
    Stream<String> line =
        Stream.of(
            "restore",
            backup.toString(),
            "--name=" + member.name,
            "--data-dir=" + member.directory);
    return Run.of(Stream.concat(line, Stream.of(more)).toArray(String[]::new));
  }

  @Test
  void membersWithGeneratedCertificatesFindEachOther() throws Exception {
    a.peerScheme = "https";
    b.peerScheme = "https";
    a.start("--peer-auto-tls").ready();
    a.add(b.peerUrl(), false);
    b.start("--peer-auto-tls", "--initial-cluster-state=existing", initialCluster(a, b)).ready();
    assertThat(b.members())
        .extracting(each -> each.getPeerURLs(0))
        .containsExactlyInAnyOrder(a.peerUrl(), b.peerUrl());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--peer-client-cert-auth",
        "--peer-crl-file=x",
        "--peer-cert-allowed-cn=x",
        "--peer-cert-allowed-hostname=x",
        "--peer-trusted-ca-file=x"
      })
  void ineffectiveSecurityFlagIsNeverSilentlyIgnored(String flag) throws IOException {
    Flags flags = Flags.of(a.arguments("--peer-auto-tls", flag), Map.of());
    String name = flag.replace("=x", "");
    List<String> warnings = new ArrayList<>();
    TlsFlags.PEER.security(flags, List.of(new MemberUrl(false, "127.0.0.1", 1)), warnings::add);
    assertThat(warnings).singleElement().asString().contains(name, "does not use TLS");
    assertThatThrownBy(() ->
            TlsFlags.PEER.security(
                flags, List.of(new MemberUrl(true, "127.0.0.1", 1)), warnings::add))
        .hasMessageContaining(name);
  }
}
