package dev.balsa.net.tls;

import java.security.cert.CertPathValidatorException;
import java.security.cert.Certificate;
import java.security.cert.PKIXCertPathChecker;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Rejects any certificate in a chain whose serial number is on a revocation list, regardless of the
 * list's age.
 */
final class RevocationListChecker extends PKIXCertPathChecker {
  private final List<X509CRL> lists;

  RevocationListChecker(List<X509CRL> lists) {
    this.lists = List.copyOf(lists);
  }

  @Override
  public void check(Certificate certificate, Collection<String> unresolvedExtensions)
      throws CertPathValidatorException {
    X509Certificate checked = (X509Certificate) certificate;
    for (X509CRL list : lists) {
      if (list.getRevokedCertificate(checked.getSerialNumber()) != null) {
        throw new CertPathValidatorException(
            "the certificate of "
                + checked.getSubjectX500Principal()
                + " was revoked; issue a new one");
      }
    }
  }

  @Override
  public void init(boolean forward) {}

  @Override
  public boolean isForwardCheckingSupported() {
    return false;
  }

  @Override
  public Set<String> getSupportedExtensions() {
    return Set.of();
  }
}
