package dev.balsa.cli.server;

import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;

import dev.balsa.log.directory.DataDirectory;
import dev.balsa.net.Security;
import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.net.tls.TlsFiles;
import dev.balsa.net.tls.TlsRules;
import dev.balsa.server.cluster.MemberUrl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocketFactory;

/** The TLS flags for client connections and for peer connections. */
enum TlsFlags {
  CLIENT(
      Flag.CERT_FILE,
      Flag.KEY_FILE,
      Flag.TRUSTED_CA_FILE,
      Flag.CLIENT_CERT_AUTH,
      Flag.CLIENT_CRL_FILE,
      Flag.CLIENT_CERT_ALLOWED_HOSTNAME,
      Flag.AUTO_TLS),
  PEER(
      Flag.PEER_CERT_FILE,
      Flag.PEER_KEY_FILE,
      Flag.PEER_TRUSTED_CA_FILE,
      Flag.PEER_CLIENT_CERT_AUTH,
      Flag.PEER_CRL_FILE,
      Flag.PEER_CERT_ALLOWED_HOSTNAME,
      Flag.PEER_AUTO_TLS);

  private static final String TLS_1_2 = "TLS1.2";
  private static final String TLS_1_3 = "TLS1.3";

  private final Flag certificate;
  private final Flag key;
  private final Flag trusted;
  private final Flag requireCertificate;
  private final Flag revoked;
  private final Flag hosts;
  private final Flag autoTls;

  TlsFlags(
      Flag certificate,
      Flag key,
      Flag trusted,
      Flag demands,
      Flag revoked,
      Flag hosts,
      Flag generates) {
    this.certificate = certificate;
    this.key = key;
    this.trusted = trusted;
    this.requireCertificate = demands;
    this.revoked = revoked;
    this.hosts = hosts;
    this.autoTls = generates;
  }

  /**
   * Returns the security of each URL. As in etcd, the scheme determines whether TLS is used.
   *
   * @param warnings receives a message for each URL that is less protected than the flags suggest
   * @throws IllegalArgumentException if the flags are inconsistent
   */
  Map<MemberUrl, Security> security(Flags flags, List<MemberUrl> urls, Consumer<String> warnings)
      throws IOException {
    Security plain = new Security.UnsafePlaintext();
    Security tls =
        urls.stream().anyMatch(MemberUrl::isTls)
            ? new Security.Tls(files(flags, urls, warnings))
            : plain;
    List<Flag> given = given(flags);
    Map<MemberUrl, Security> security = new LinkedHashMap<>();
    for (MemberUrl url : urls) {
      security.put(url, url.isTls() ? tls : plain);
      // Health checks have no certificate, and the metrics port exposes no data.
      if (url.isTls() || flags.urls(Flag.LISTEN_METRICS_URLS).contains(url)) {
        continue;
      }
      if (!given.isEmpty()) {
        warnings.accept(url + " does not use TLS, so " + given + " do not protect it");
      } else if (!url.isUnix() && !url.resolve().getAddress().isLoopbackAddress()) {
        warnings.accept(
            "other machines can reach " + url + " without TLS; use it only on a trusted network");
      }
    }
    return security;
  }

  /** Returns the flags of this side that are set. */
  private List<Flag> given(Flags flags) {
    return Stream.concat(Stream.of(certificate, key, trusted, autoTls), flagsRequiringCa())
        .filter(flags::has)
        .toList();
  }

  /** Warns if a client certificate would also be accepted on the peer port. */
  static void warnOfSharedCa(
      Collection<Security> clients, Security peers, Consumer<String> warnings) throws IOException {
    if (!(peers instanceof Security.Tls(TlsFiles peer))
        || !peer.rules().commonNames().isEmpty()
        || !peer.rules().hosts().isEmpty()) {
      return;
    }
    for (Security each : clients) {
      if (each instanceof Security.Tls(TlsFiles client) && client.sharesCaWith(peer)) {
        warnings.accept(
            ("%s and %s contain the same CA, so any client with a certificate can act as a member"
                    + " and bypass authentication; use separate CAs, or set %s or %s")
                .formatted(CLIENT.trusted, PEER.trusted, Flag.PEER_CERT_ALLOWED_CN, PEER.hosts));
        return;
      }
    }
  }

  private Stream<Flag> flagsRequiringCa() {
    return this == PEER
        ? Stream.of(requireCertificate, revoked, hosts, Flag.PEER_CERT_ALLOWED_CN)
        : Stream.of(requireCertificate, revoked, hosts);
  }

  TlsFiles files(Flags flags, List<MemberUrl> urls, Consumer<String> warnings) throws IOException {
    for (Flag each : flagsRequiringCa().toList()) {
      if (flags.has(each) && !flags.has(trusted)) {
        throw new IllegalArgumentException(each + " requires " + trusted);
      }
    }
    Path certificateFile = flags.path(certificate);
    Path keyFile = flags.path(key);
    boolean isGenerated = certificateFile == null && keyFile == null && flags.isOn(autoTls);
    if (isGenerated) {
      if (this == PEER && flags.has(trusted)) {
        throw new IllegalArgumentException(
            "the CA in "
                + trusted
                + " cannot verify the certificates generated by "
                + autoTls
                + "; remove one of the two flags");
      }
      Path directory = generate(flags, urls);
      certificateFile = directory.resolve("cert.pem");
      keyFile = directory.resolve("key.pem");
    }
    if (certificateFile == null || keyFile == null) {
      boolean isForMetrics =
          this == CLIENT
              && flags.urls(Flag.LISTEN_METRICS_URLS).stream().anyMatch(MemberUrl::isTls);
      throw new IllegalArgumentException(
          isForMetrics
              ? "a client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url"
              : "TLS requires " + certificate + " and " + key + ", or " + autoTls);
    }
    TlsRules.PeerName peerName = isGenerated ? TlsRules.PeerName.UNCHECKED : TlsRules.PeerName.HOST;
    if (this == PEER && !flags.has(trusted)) {
      warnings.accept(
          "without "
              + trusted
              + ", any host that can reach the peer port can impersonate a member");
    }
    if (this == PEER
        && peerName == TlsRules.PeerName.HOST
        && !flags.isOn(Flag.PEER_SKIP_CLIENT_SAN_VERIFICATION)) {
      peerName = TlsRules.PeerName.HOST_AND_SOURCE;
    }
    Flag dialing = this == PEER ? Flag.PEER_CLIENT_CERT_FILE : Flag.CLIENT_CERT_FILE;
    Flag dialingKey = this == PEER ? Flag.PEER_CLIENT_KEY_FILE : Flag.CLIENT_KEY_FILE;
    if (flags.has(dialing) != flags.has(dialingKey)) {
      throw new IllegalArgumentException(dialing + " and " + dialingKey + " must be set together");
    }
    TlsRules rules =
        new TlsRules(
            protocols(flags),
            cipherSuites(flags, warnings),
            peerName,
            this == PEER ? flags.list(Flag.PEER_CERT_ALLOWED_CN) : List.of(),
            flags.list(hosts));
    return new TlsFiles(
        certificateFile,
        keyFile,
        flags.path(trusted),
        flags.path(revoked),
        rules,
        Objects.requireNonNullElse(flags.path(dialing), certificateFile),
        Objects.requireNonNullElse(flags.path(dialingKey), keyFile));
  }

  /**
   * Generates a self-signed certificate. It is never verified, so it is regenerated at every start
   * and cannot expire on disk. The files have etcd's names, which scripts pass to etcdctl.
   */
  private Path generate(Flags flags, List<MemberUrl> urls) throws IOException {
    Instant now = Instant.now();
    Duration validity =
        Duration.ofDays(365 * flags.number(Flag.SELF_SIGNED_CERT_VALIDITY, 1, 1000));
    DataDirectory.createDirectory(flags.dataDirectory().toAbsolutePath());
    Path directory =
        Files.createDirectories(
            flags.dataDirectory().resolve("fixtures").resolve(name().toLowerCase(Locale.ROOT)));
    Files.deleteIfExists(directory.resolve("auto.crt"));
    Files.deleteIfExists(directory.resolve("auto.key"));
    SelfSignedCa.create("balsa " + autoTls, now.minus(Duration.ofHours(1)), now.plus(validity))
        .issue(
            flags.text(Flag.NAME),
            "",
            urls.stream().map(url -> url.isUnix() ? "localhost" : url.host()).toList())
        .write(directory, "auto");
    Files.move(directory.resolve("auto.crt"), directory.resolve("cert.pem"), REPLACE_EXISTING);
    Files.move(directory.resolve("auto.key"), directory.resolve("key.pem"), REPLACE_EXISTING);
    return directory;
  }

  private static List<String> protocols(Flags flags) {
    List<String> protocols = new ArrayList<>();
    if (flags.oneOf(Flag.TLS_MAX_VERSION, TLS_1_2, TLS_1_3).equals(TLS_1_3)) {
      protocols.add(TlsRules.TLS_1_3);
    }
    if (flags.oneOf(Flag.TLS_MIN_VERSION, TLS_1_2, TLS_1_3).equals(TLS_1_2)) {
      protocols.add(TlsRules.TLS_1_2);
    } else if (protocols.isEmpty()) {
      throw new IllegalArgumentException("--tls-min-version is greater than --tls-max-version");
    } else if (flags.has(Flag.CIPHER_SUITES)) {
      throw new IllegalArgumentException(
          "--cipher-suites applies only to TLS 1.2, which --tls-min-version excludes");
    }
    return protocols;
  }

  private static List<String> cipherSuites(Flags flags, Consumer<String> warnings) {
    if (!flags.has(Flag.CIPHER_SUITES)) {
      return List.of();
    }
    List<String> known =
        List.of(((SSLSocketFactory) SSLSocketFactory.getDefault()).getSupportedCipherSuites());
    List<String> suites = new ArrayList<>();
    for (String name : flags.list(Flag.CIPHER_SUITES)) {
      // Go has shorter names for these suites.
      String suite = name.endsWith("_POLY1305") ? name + "_SHA256" : name;
      if (known.contains(suite)) {
        suites.add(suite);
      } else {
        warnings.accept("ignoring cipher suite " + name + ": unknown or too weak");
      }
    }
    if (suites.isEmpty()) {
      throw new IllegalArgumentException("--cipher-suites must include at least one of " + known);
    }
    return List.copyOf(suites);
  }
}
