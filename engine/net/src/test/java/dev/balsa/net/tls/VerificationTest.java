package dev.balsa.net.tls;

import static dev.balsa.net.tls.Link.ACCEPTED;
import static dev.balsa.net.tls.TestCertificate.CA;
import static dev.balsa.net.tls.TestCertificate.CA_WITHOUT_INTERMEDIATES;
import static dev.balsa.net.tls.TestCertificate.CODE_SIGNING;
import static dev.balsa.net.tls.TestCertificate.HOST;
import static dev.balsa.net.tls.TestCertificate.KEY_ENCIPHERMENT;
import static dev.balsa.net.tls.TestCertificate.host;
import static dev.balsa.net.tls.TestCertificate.issue;
import static dev.balsa.net.tls.TestCertificate.permits;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.SystemTest;
import io.netty.handler.ssl.SslHandler;
import java.io.OutputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests certificate verification in each role, using in-memory handshakes. */
@SystemTest // hundreds of handshakes take too long for the quick tier
class VerificationTest {
  private static final Certificates.Watcher SILENT =
      new Certificates.Watcher() {
        @Override
        public void loaded(String text) {}

        @Override
        public void reloadFailed(String text) {}
      };

  private final Instant start = Instant.now();
  private final Instant tomorrow = start.plusSeconds(86_400);
  private final Instant past = start.minusSeconds(3600);
  private volatile Instant now = start;

  @TempDir Path directory;
  private TestCertificate root;
  private Path trusted;

  @BeforeEach
  void createRoot() throws Exception {
    root = issue(null, "root", tomorrow, CA);
    trusted = Files.writeString(directory.resolve("ca.crt"), root.pem());
  }

  @Test
  void rejectsExpiredRootUntilRenewed() throws Exception {
    TestCertificate old = trust(issue(null, "old", past, CA));
    TestCertificate leaf = issue(old, "leaf", tomorrow, HOST);
    assertThat(verdicts(leaf)).allMatch(text -> text.contains("'CN=old' has expired"));

    trust(issue(null, old.keys(), "old", tomorrow, CA));
    assertThat(verdicts(leaf)).containsOnly(ACCEPTED);
  }

  @Test
  void rejectsRootThatIsNotYetValid() throws Exception {
    TestCertificate early = trust(issue(null, "early", start.plusSeconds(9 * 86_400), CA));
    assertThat(verdicts(issue(early, "leaf", tomorrow, HOST)))
        .allMatch(text -> text.contains("not yet valid"));
  }

  @Test
  void rejectsExpiredIntermediate() throws Exception {
    TestCertificate valid = issue(root, "valid", tomorrow, CA);
    assertThat(verdicts(issue(valid, "leaf", tomorrow, HOST))).containsOnly(ACCEPTED);

    TestCertificate old = issue(root, "old", past, CA);
    TestCertificate leaf = issue(old, "leaf", tomorrow, HOST);
    assertThat(verdicts(leaf)).allMatch(text -> text.contains("has expired"));
    trust(old);
    assertThat(verdicts(leaf)).allMatch(text -> text.contains("has expired"));
  }

  @Test
  void rejectsExpiredLeafInTrustedFile() throws Exception {
    TestCertificate leaf = trust(issue(null, "leaf", start.plusSeconds(3600), HOST));
    assertThat(verdicts(leaf)).containsOnly(ACCEPTED);

    CurrentCertificates server = load(good());
    SSLContext client = client(leaf.write(directory, trusted, rules(TlsRules.TLS_1_3)));
    now = start.plusSeconds(7200);
    assertThat(handshake(handler(client), server.newServerHandler())).contains("has expired");
  }

  @Test
  void enforcesBasicConstraintsOfTrustAnchor() throws Exception {
    TestCertificate notCa = trust(issue(null, "not a CA", tomorrow, HOST));
    assertThat(verdicts(issue(notCa, "leaf", tomorrow, HOST))).doesNotContain(ACCEPTED);

    TestCertificate flat = trust(issue(null, "flat", tomorrow, CA_WITHOUT_INTERMEDIATES));
    assertThat(verdicts(issue(flat, "leaf", tomorrow, HOST))).containsOnly(ACCEPTED);
    assertThat(verdicts(issue(issue(flat, "below", tomorrow, CA), "leaf", tomorrow, HOST)))
        .allMatch(text -> text.contains("path length"));
  }

  /** One signature check with a key that the client chose can take minutes. */
  @Test
  void ignoresIssuersThatNoTrustedCaSigned() throws Exception {
    TestCertificate forged = issue(issue(null, "root", tomorrow, CA), "forged", past, CA);
    assertThat(verdicts(issue(forged, "leaf", tomorrow, HOST)))
        .noneMatch(text -> text.equals(ACCEPTED) || text.contains("CN=forged"));
    TestCertificate second = issue(issue(root, "first", tomorrow, CA), "second", tomorrow, CA);
    assertThat(verdicts(issue(second, "leaf", tomorrow, HOST))).containsOnly(ACCEPTED);
  }

  /** Java's case folding takes the long s for an s, but a name constraint does not. */
  @Test
  void rejectsNameThatIsNotAscii() throws Exception {
    assertThat(verdicts(issue(root, "leaf", tomorrow, host("ſecret"))))
        .allMatch(text -> text.contains("not ASCII"));
  }

  @Test
  void keyUsageIsIgnored() throws Exception {
    assertThat(verdicts(issue(root, "leaf", tomorrow, HOST, KEY_ENCIPHERMENT)))
        .containsOnly(ACCEPTED);
  }

  @Test
  void extendedKeyUsageAppliesAtEveryLevel() throws Exception {
    assertThat(verdicts(issue(root, "leaf", tomorrow, HOST, CODE_SIGNING)))
        .doesNotContain(ACCEPTED);
    TestCertificate signer = issue(root, "signer", tomorrow, CA, CODE_SIGNING);
    assertThat(verdicts(issue(signer, "leaf", tomorrow, HOST)))
        .allMatch(text -> text.contains("'CN=signer' has an extended key usage"));
  }

  @Test
  void enforcesNameConstraintsOfTrustAnchor() throws Exception {
    TestCertificate ours = trust(issue(null, "ours", tomorrow, CA, permits("member")));
    assertThat(verdicts(issue(ours, "leaf", tomorrow, HOST))).containsOnly(ACCEPTED);
    TestCertificate theirs = trust(issue(null, "theirs", tomorrow, CA, permits("ember")));
    assertThat(verdicts(issue(theirs, "leaf", tomorrow, HOST)))
        .allMatch(text -> text.contains("name constraints that do not allow member"));
  }

  @ParameterizedTest
  @CsvSource({
    "a_b.test, A_b.test., true",
    "*.b.test, a.b.test, true",
    "*.test, a.b.test, false",
    "a*.b.test, ab.b.test, false",
    "other, common, false"
  })
  void hostNamesMatchAsInGo(String name, String host, boolean matches) throws Exception {
    TestCertificate leaf = issue(root, "common", tomorrow, host(name));
    CurrentCertificates both = load(leaf.write(directory, trusted, rules(TlsRules.TLS_1_3)));
    assertThat(handshake(both.newClientHandler(host, 1), both.newServerHandler()))
        .contains(matches ? ACCEPTED : "is not valid for " + host);
  }

  @Test
  void sourceAddressMustBelongToAName() throws Exception {
    X509Certificate local = issue(root, "leaf", tomorrow, host("localhost")).certificate();
    InetAddress far = InetAddress.getByAddress(new byte[] {10, 0, 0, 9});
    assertThat(new SourceCheck(local, InetAddress.getByName("localhost")).rejection(List.of()))
        .isNull();
    assertThat(new SourceCheck(local, far).rejection(List.of())).contains("not 10.0.0.9");
    assertThat(new SourceCheck(root.certificate(), far).passesWithoutLookup()).isTrue();
  }

  @Test
  void dialsWithSeparateCertificateAndStartsWithExpiredOne() throws Exception {
    TlsFiles good = good();
    TlsFiles old = issue(root, "old", past, HOST).write(directory, trusted, good.rules());
    CurrentCertificates split =
        load(
            new TlsFiles(
                old.certificate(),
                old.key(),
                trusted,
                null,
                good.rules(),
                good.certificate(),
                good.key()));
    assertThat(handshake(split.newClientHandler("member", 1), load(good).newServerHandler()))
        .isEqualTo(ACCEPTED);
    assertThat(handshake(load(good).newClientHandler("member", 1), split.newServerHandler()))
        .contains("has expired");
  }

  @Test
  void contentsDetermineKeyFormat() throws Exception {
    TlsFiles good = good();
    Files.writeString(good.key(), Files.readString(good.key()).replace("PRIVATE", "EC PRIVATE"));
    assertThat(load(good).chain()).hasSize(1);
  }

  @Test
  void allowedNamesDoNotDisableHostNameVerification() throws Exception {
    TlsRules named =
        new TlsRules(
            List.of(TlsRules.TLS_1_3),
            List.of(),
            TlsRules.PeerName.HOST,
            List.of("good"),
            List.of());
    TlsFiles other = issue(root, "other", tomorrow, HOST).write(directory, trusted, named);
    CurrentCertificates both =
        load(issue(root, "good", tomorrow, HOST).write(directory, trusted, named));
    assertThat(handshake(both.newClientHandler("member", 1), both.newServerHandler()))
        .isEqualTo(ACCEPTED);
    assertThat(handshake(both.newClientHandler("other", 1), both.newServerHandler()))
        .contains("other");
    assertThat(handshake(both.newClientHandler("member", 1), load(other).newServerHandler()))
        .contains("not among the allowed names");
  }

  @ParameterizedTest
  @ValueSource(strings = {TlsRules.TLS_1_2, TlsRules.TLS_1_3})
  void clientCannotResumeSessionAfterRootExpires(String protocol) throws Exception {
    TestCertificate brief = trust(issue(null, "brief", start.plusSeconds(3600), CA));
    CurrentCertificates server =
        load(issue(root, "good", tomorrow, HOST).write(directory, trusted, rules(protocol)));
    SSLContext client =
        client(issue(brief, "leaf", tomorrow, HOST).write(directory, trusted, rules(protocol)));
    client.getClientSessionContext().setSessionTimeout(0);
    assertThat(handshake(handler(client), server.newServerHandler())).isEqualTo(ACCEPTED);

    now = start.plusSeconds(7200);
    assertThat(handshake(handler(client), server.newServerHandler())).contains("has expired");
  }

  @Test
  void clientCannotRenegotiate() throws Exception {
    TlsFiles files =
        issue(root, "good", tomorrow, HOST).write(directory, trusted, rules(TlsRules.TLS_1_2));
    SslHandler client = handler(client(files));
    try (Link link = new Link(client, load(files).newServerHandler())) {
      assertThat(link.exchange()).isEqualTo(ACCEPTED);
      var again = client.renegotiate();
      assertThat(link.exchange()).isNotEqualTo(ACCEPTED);
      assertThat(again.isSuccess()).isFalse();
    }
  }

  @Test
  void neverUsesStaleRevocationList() throws Exception {
    TlsFiles files = withRevocationList();
    Path list = directory.resolve("crl");
    String valid = Files.readString(list);
    try (Certificates server =
        Certificates.load(files, null, SILENT, (int) Await.TIMEOUT.toMillis())) {
      assertThat(connect(server)).isEqualTo(ACCEPTED);
      Files.writeString(list, valid.substring(0, 40));
      assertThat(connect(server)).contains("revocation list");
      Files.writeString(list, valid);
      assertThat(connect(server)).isEqualTo(ACCEPTED);
      Files.writeString(files.key(), "half written");
      assertThat(connect(server)).isEqualTo(ACCEPTED);
    }
  }

  /** Opening a named pipe without a writer blocks, like a file on a hung volume. */
  @Test
  @SystemTest
  void handshakesAreRejectedWhileReadingTheRevocationListHangs() throws Exception {
    TlsFiles files = withRevocationList();
    Path list = directory.resolve("crl");
    byte[] valid = Files.readAllBytes(list);
    try (Certificates server = Certificates.load(files, null, SILENT, 50)) {
      Files.delete(list);
      String mkfifo = Prerequisites.program("mkfifo").toString();
      assertThat(new ProcessBuilder(mkfifo, list.toString()).start().waitFor()).isZero();
      assertThat(List.of(connect(server), connect(server)))
          .allMatch(text -> text.contains("revocation list"));
      try (OutputStream pipe = Files.newOutputStream(list)) {
        pipe.write(valid);
      }
    }
  }

  private TlsFiles withRevocationList() throws Exception {
    Path list =
        Files.writeString(
            directory.resolve("crl"),
            SelfSignedCa.create("other", past, tomorrow).revoke(List.of(), past, tomorrow));
    TlsFiles good = good();
    return new TlsFiles(good.certificate(), good.key(), trusted, list, good.rules());
  }

  private String connect(Certificates server) throws Exception {
    CompletableFuture<CurrentCertificates> fresh = new CompletableFuture<>();
    server.refresh(fresh::complete);
    return handshake(handler(client(good())), Await.result(fresh).newServerHandler());
  }

  private TestCertificate trust(TestCertificate ca) throws Exception {
    Files.writeString(trusted, Files.readString(trusted) + ca.pem());
    return ca;
  }

  /** Presents a certificate to a listener, to a member that dials, and to Balsa's own client. */
  private List<String> verdicts(TestCertificate leaf) throws Exception {
    CurrentCertificates subject = load(leaf.write(directory, trusted, rules(TlsRules.TLS_1_3)));
    TlsFiles good = good();
    CurrentCertificates verifier = load(good);
    return List.of(
        handshake(subject.newClientHandler("member", 1), verifier.newServerHandler()),
        handshake(verifier.newClientHandler("member", 1), subject.newServerHandler()),
        handshake(handler(client(good)), subject.newServerHandler()));
  }

  private TlsFiles good() throws Exception {
    return issue(root, "good", tomorrow, HOST).write(directory, trusted, rules(TlsRules.TLS_1_3));
  }

  private static TlsRules rules(String protocol) {
    return new TlsRules(List.of(protocol), List.of(), TlsRules.PeerName.HOST, List.of(), List.of());
  }

  private CurrentCertificates load(TlsFiles files) throws Exception {
    try (Certificates loaded = Certificates.load(files, null, SILENT, 1, () -> now)) {
      return loaded.current();
    }
  }

  private SSLContext client(TlsFiles files) throws Exception {
    return TlsSockets.context(trusted, files.certificate(), files.key());
  }

  private static SslHandler handler(SSLContext client) {
    SSLEngine engine = client.createSSLEngine("member", 1);
    engine.setUseClientMode(true);
    return new SslHandler(engine);
  }

  private static String handshake(SslHandler client, SslHandler server) {
    try (Link link = new Link(client, server)) {
      String verdict = link.exchange();
      assertThat(server.handshakeFuture().isSuccess())
          .as(verdict)
          .isEqualTo(verdict.equals(ACCEPTED));
      return verdict;
    }
  }
}
