package dev.balsa.net.tls;

import dev.balsa.node.admission.CertificateCheck;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import javax.naming.InvalidNameException;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;
import org.jspecify.annotations.Nullable;

/** Builds and extracts the member names used in certificates. */
public final class CertificateNames {
  private CertificateNames() {}

  /**
   * Returns the URI that identifies a member in its certificate's subject alternative names: {@code
   * balsa://CLUSTER/member/ID}. In the cluster name, all characters except {@code A-Z a-z 0-9 . _
   * -} are percent-encoded.
   */
  public static String member(String cluster, long id) {
    String escaped =
        URLEncoder.encode(cluster, StandardCharsets.UTF_8).replace("+", "%20").replace("*", "%2A");
    return "balsa://" + escaped + "/member/" + id;
  }

  /**
   * Returns a check that a peer's certificate matches the member number it claims.
   *
   * @param names the URIs in the certificate, or null if the peer presented none
   */
  public static CertificateCheck certified(String cluster, @Nullable Set<String> names) {
    return number -> {
      String name = member(cluster, number);
      return names != null && names.contains(name)
          ? null
          : "expected a certificate for "
              + name
              + ", got "
              + (names == null ? "none" : names)
              + "; issue a certificate for member "
              + number
              + " of cluster "
              + cluster;
    };
  }

  /** Returns the URIs among a certificate's subject alternative names. */
  public static Set<String> of(X509Certificate certificate) {
    try {
      return AlternativeName.of(certificate).stream()
          .filter(name -> name.kind() == AlternativeName.URI_NAME)
          .map(Object::toString)
          .collect(Collectors.toCollection(TreeSet::new));
    } catch (CertificateException unreadable) {
      return new TreeSet<>();
    }
  }

  /**
   * Returns the last common name in a certificate's subject, or an empty string if there is none.
   */
  public static String commonName(X509Certificate certificate) {
    try {
      for (Rdn part :
          new LdapName(certificate.getSubjectX500Principal().getName()).getRdns().reversed()) {
        if (part.getType().equalsIgnoreCase("CN")) {
          return part.getValue().toString();
        }
      }
      return "";
    } catch (InvalidNameException unreadable) {
      return "";
    }
  }
}
