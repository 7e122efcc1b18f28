package dev.balsa.net.tls;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requirements of a TLS handshake, in addition to a certificate from a trusted CA.
 *
 * @param protocols {@link #TLS_1_3}, {@link #TLS_1_2}, or both
 * @param cipherSuites the IANA names of the TLS 1.2 cipher suites, or empty for the defaults. TLS
 *     1.3 suites are always enabled
 * @param peerName what a peer's certificate must identify
 * @param commonNames if not empty, the common names allowed in the remote certificate
 * @param hosts if not empty, the host names or addresses for one of which the remote certificate
 *     must be valid
 */
public record TlsRules(
    List<String> protocols,
    List<String> cipherSuites,
    PeerName peerName,
    List<String> commonNames,
    List<String> hosts) {
  public static final String TLS_1_2 = "TLSv1.2";
  public static final String TLS_1_3 = "TLSv1.3";

  private static final List<String> TLS_1_3_SUITES =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /** The name that a peer's certificate must contain. */
  public enum PeerName {
    /** The cluster and member; see {@link CertificateNames#member}. */
    MEMBER,
    /** The dialed host, as in certificates issued for etcd. */
    HOST,
    /** Like {@link #HOST}, and a peer that connects must pass the {@link SourceCheck}. */
    HOST_AND_SOURCE,
    /** No verification: connections are encrypted, but any machine can impersonate a member. */
    UNCHECKED
  }

  /** Makes defensive copies of the lists. */
  public TlsRules {
    protocols = List.copyOf(protocols);
    cipherSuites = List.copyOf(cipherSuites);
    commonNames = List.copyOf(commonNames);
    hosts = List.copyOf(hosts);
  }

  static TlsRules defaults(boolean allowTls12) {
    return new TlsRules(
        allowTls12 ? List.of(TLS_1_3, TLS_1_2) : List.of(TLS_1_3),
        List.of(),
        PeerName.MEMBER,
        List.of(),
        List.of());
  }

  boolean restrictsNames() {
    return !commonNames.isEmpty() || !hosts.isEmpty();
  }

  /** Returns the cipher suites for both versions, or null for the defaults. */
  @Nullable List<String> enabledSuites() {
    return cipherSuites.isEmpty()
        ? null
        : Stream.concat(TLS_1_3_SUITES.stream(), cipherSuites.stream()).distinct().toList();
  }
}
