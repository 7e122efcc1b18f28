package dev.balsa.net.tls;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a TLS handshake demands besides a certificate of a trusted authority.
 *
 * @param protocols {@link #TLS_1_3}, {@link #TLS_1_2} or both
 * @param cipherSuites the suites of TLS 1.2 by their IANA names; empty for the standard ones. Those
 *     of TLS 1.3 are always on
 * @param peerName what the certificate of another member must name
 * @param commonNames if there are any, the certificate of the connecting side must have one of
 *     these common names
 * @param hosts if there are any, the certificate of the connecting side must be valid for one of
 *     these host names or addresses
 * @param revocation how the lists of revoked certificates count, if there are any
 */
public record TlsRules(
    List<String> protocols,
    List<String> cipherSuites,
    PeerName peerName,
    List<String> commonNames,
    List<String> hosts,
    Revocation revocation) {
  public static final String TLS_1_2 = "TLSv1.2";
  public static final String TLS_1_3 = "TLSv1.3";

  private static final List<String> TLS_1_3_SUITES =
      List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

  /** What the certificate of a member names. */
  public enum PeerName {
    /** The cluster and the member, see {@link CertificateNames#member}. */
    MEMBER,
    /** The host at which the member is dialled, as in certificates that were made for etcd. */
    HOST,
    /** Nothing is checked: connections are encrypted, and every machine may pose as a member. */
    UNCHECKED
  }

  /** What a certificate needs to count as not revoked. */
  public enum Revocation {
    /** A list that its authority has signed, and whose next update lies ahead, leaves it out. */
    CURRENT_LIST,
    /** No list has its serial number. Dates and signatures of lists do not count, as in etcd. */
    NOT_LISTED
  }

  /** Copies the lists. */
  public TlsRules {
    protocols = List.copyOf(protocols);
    cipherSuites = List.copyOf(cipherSuites);
    commonNames = List.copyOf(commonNames);
    hosts = List.copyOf(hosts);
  }

  static TlsRules standard(boolean allowTls12) {
    return new TlsRules(
        allowTls12 ? List.of(TLS_1_3, TLS_1_2) : List.of(TLS_1_3),
        List.of(),
        PeerName.MEMBER,
        List.of(),
        List.of(),
        Revocation.CURRENT_LIST);
  }

  boolean restrictsNames() {
    return !commonNames.isEmpty() || !hosts.isEmpty();
  }

  /** The suites of both versions, or null for the standard ones. */
  @Nullable List<String> enabledSuites() {
    return cipherSuites.isEmpty()
        ? null
        : Stream.concat(TLS_1_3_SUITES.stream(), cipherSuites.stream()).distinct().toList();
  }
}
