package dev.balsa.net.tls;

import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilder;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidator;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.PKIXCertPathBuilderResult;
import java.security.cert.PKIXReason;
import java.security.cert.PKIXRevocationChecker;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CRL;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Date;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Verifies certificate chains by the rules of Go's {@code crypto/x509}, which etcd uses. Unlike the
 * JDK's trust manager, it checks the validity period and basic constraints of the trust anchor, and
 * it ignores the key usage of the leaf. Thread-safe.
 *
 * <p>This must not be an {@code X509ExtendedTrustManager}: the JDK adds host name verification and
 * algorithm constraints only to a plain one.
 *
 * @param revoked the revocation lists, or null to skip the revocation check
 */
record ChainVerifier(
    List<X509Certificate> cas,
    @Nullable List<X509CRL> revoked,
    TlsRules.Revocation revocation,
    InstantSource clock)
    implements X509TrustManager {
  private static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";
  private static final String ANY_USAGE = "2.5.29.37.0";
  private static final int KEY_CERT_SIGN = 5;

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    verify(List.of(chain), CLIENT_AUTH, "clientAuth");
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    verify(List.of(chain), SERVER_AUTH, "serverAuth");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return cas.toArray(X509Certificate[]::new);
  }

  private void verify(List<X509Certificate> presented, String usage, String usageName)
      throws CertificateException {
    Instant now = clock.instant();
    X509Certificate leaf = presented.getFirst();
    leaf.checkValidity(Date.from(now));
    List<X509Certificate> path = cas.contains(leaf) ? List.of(leaf) : path(presented, now);
    for (X509Certificate each : path) {
      List<String> usages = each.getExtendedKeyUsage();
      if (usages != null && !usages.contains(usage) && !usages.contains(ANY_USAGE)) {
        throw new CertificateException(
            "the extended key usage of " + subject(each) + " does not include " + usageName);
      }
    }
    X509Certificate root = path.getLast();
    if (root.getBasicConstraints() >= 0 && path.size() - 2 > root.getBasicConstraints()) {
      throw new CertificateException("the chain exceeds the path length of " + subject(root));
    }
  }

  /** Returns a valid path from the leaf to a trust anchor, both included. */
  private List<X509Certificate> path(List<X509Certificate> presented, Instant now)
      throws CertificateException {
    // Filtering first lets a renewed CA certificate take over from an expired one in the same file.
    Set<TrustAnchor> anchors =
        cas.stream()
            .filter(each -> isValid(each, now) && mayIssue(each))
            .map(each -> new TrustAnchor(each, null))
            .collect(Collectors.toSet());
    try {
      if (anchors.isEmpty()) {
        throw new CertPathBuilderException("no trusted CA certificate is usable");
      }
      PKIXCertPathBuilderResult built = build(presented, parameters(presented, anchors, now));
      List<X509Certificate> path = new ArrayList<>();
      built.getCertPath().getCertificates().forEach(each -> path.add((X509Certificate) each));
      path.add(built.getTrustAnchor().getTrustedCert());
      return path;
    } catch (GeneralSecurityException e) {
      checkIssuerDates(presented, now);
      throw new CertificateException(e.getMessage(), e);
    }
  }

  private PKIXCertPathBuilderResult build(
      List<X509Certificate> presented, PKIXBuilderParameters parameters)
      throws GeneralSecurityException {
    try {
      return (PKIXCertPathBuilderResult) CertPathBuilder.getInstance("PKIX").build(parameters);
    } catch (CertPathBuilderException noPath) {
      // The builder does not report why it found no path; the validator does.
      List<X509Certificate> below =
          presented.stream().takeWhile(each -> !cas.contains(each)).toList();
      try {
        CertPathValidator.getInstance("PKIX")
            .validate(CertificateFactory.getInstance("X.509").generateCertPath(below), parameters);
      } catch (CertPathValidatorException invalid) {
        if (invalid.getReason() != PKIXReason.NO_TRUST_ANCHOR) {
          throw invalid;
        }
      }
      throw noPath;
    }
  }

  private PKIXBuilderParameters parameters(
      List<X509Certificate> presented, Set<TrustAnchor> anchors, Instant now)
      throws GeneralSecurityException {
    X509CertSelector target = new X509CertSelector();
    target.setCertificate(presented.getFirst());
    PKIXBuilderParameters parameters = new PKIXBuilderParameters(anchors, target);
    parameters.setDate(Date.from(now));
    parameters.setRevocationEnabled(false);
    parameters.addCertStore(store(presented));
    if (revoked != null && revocation == TlsRules.Revocation.NOT_LISTED) {
      parameters.addCertPathChecker(new RevocationListChecker(revoked));
    } else if (revoked != null) {
      PKIXRevocationChecker checker =
          (PKIXRevocationChecker) CertPathBuilder.getInstance("PKIX").getRevocationChecker();
      // Use only the CRLs from the file, so that a handshake never accesses the network.
      checker.setOptions(
          EnumSet.of(
              PKIXRevocationChecker.Option.PREFER_CRLS, PKIXRevocationChecker.Option.NO_FALLBACK));
      parameters.addCertStore(store(revoked));
      parameters.addCertPathChecker(checker);
    }
    return parameters;
  }

  private static CertStore store(List<?> contents) throws GeneralSecurityException {
    return CertStore.getInstance("Collection", new CollectionCertStoreParameters(contents));
  }

  /** Throws if an issuer in the chain is outside its validity period and has no replacement. */
  private void checkIssuerDates(List<X509Certificate> presented, Instant now)
      throws CertificateException {
    for (X509Certificate issued : presented) {
      List<X509Certificate> issuers =
          Stream.concat(cas.stream(), presented.stream())
              .filter(
                  each -> each.getSubjectX500Principal().equals(issued.getIssuerX500Principal()))
              .toList();
      if (!issuers.isEmpty() && issuers.stream().noneMatch(each -> isValid(each, now))) {
        X509Certificate issuer = issuers.getFirst();
        throw new CertificateException(
            "the CA certificate %s has expired or is not yet valid (valid from %s to %s); renew it"
                .formatted(
                    subject(issuer),
                    issuer.getNotBefore().toInstant(),
                    issuer.getNotAfter().toInstant()));
      }
    }
  }

  private static boolean isValid(X509Certificate certificate, Instant now) {
    return !now.isBefore(certificate.getNotBefore().toInstant())
        && !now.isAfter(certificate.getNotAfter().toInstant());
  }

  /** Certificates before version 3 have no extensions, so they cannot be marked as a CA. */
  private static boolean mayIssue(X509Certificate certificate) {
    boolean[] usage = certificate.getKeyUsage();
    return (certificate.getVersion() < 3 || certificate.getBasicConstraints() >= 0)
        && (usage == null || usage[KEY_CERT_SIGN]);
  }

  private static String subject(X509Certificate certificate) {
    return "'" + certificate.getSubjectX500Principal().getName() + "'";
  }
}
