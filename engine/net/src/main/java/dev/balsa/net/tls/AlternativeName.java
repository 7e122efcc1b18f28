package dev.balsa.net.tls;

import dev.balsa.core.Bytes;
import io.netty.util.NetUtil;
import java.net.URI;
import java.net.URISyntaxException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A subject alternative name, or a name constraint (RFC 5280, §4.2.1.6 and §4.2.1.10). They are
 * parsed here because the JDK does not expose constraints, and drops all names if it dislikes one.
 *
 * @param kind the DER tag
 */
record AlternativeName(int kind, Bytes value) {
  static final int EMAIL = 0x81;
  static final int DNS_NAME = 0x82;
  static final int URI_NAME = 0x86;
  static final int IP_ADDRESS = 0x87;

  private static final String CONSTRAINTS = "2.5.29.30";
  private static final int PERMITTED = 0xa0;
  private static final Bytes IPV4_MAPPED =
      Bytes.wrap(new byte[] {0, 0, 0, 0, 0, 0, 0, 0, 0, 0, -1, -1});

  /** Returns the subject alternative names of the four kinds above. */
  static List<AlternativeName> of(X509Certificate certificate) throws CertificateException {
    return extension(certificate, "2.5.29.17").stream()
        .map(each -> new AlternativeName(each.tag(), unmapped(each.contents())))
        .filter(AlternativeName::isKnown)
        .toList();
  }

  /** Returns a name of the subject that the issuer's constraints do not allow, or null. */
  static @Nullable AlternativeName violation(X509Certificate issuer, X509Certificate subject)
      throws CertificateException {
    for (Der.Element subtrees : extension(issuer, CONSTRAINTS)) {
      List<AlternativeName> constraints = new ArrayList<>();
      for (Der.Element subtree : Der.parse(subtrees.contents())) {
        Der.Element base = Der.first(subtree.contents());
        constraints.add(new AlternativeName(base.tag(), base.contents()));
        if (!constraints.getLast().isKnown()
            && issuer.getCriticalExtensionOIDs().contains(CONSTRAINTS)) {
          throw new CertificateException("a CA has an unsupported kind of name constraint");
        }
      }
      boolean permits = subtrees.tag() == PERMITTED;
      for (AlternativeName name : of(subject)) {
        List<AlternativeName> relevant =
            constraints.stream().filter(each -> each.kind == name.kind).toList();
        if (!relevant.isEmpty()
            && relevant.stream().anyMatch(each -> each.contains(name, permits)) != permits) {
          return name;
        }
      }
    }
    return null;
  }

  private static List<Der.Element> extension(X509Certificate certificate, String id)
      throws CertificateException {
    byte[] wrapped = certificate.getExtensionValue(id);
    return wrapped == null
        ? List.of()
        : Der.parse(Der.first(Der.first(Bytes.wrap(wrapped)).contents()).contents());
  }

  private static Bytes unmapped(Bytes address) {
    return address.length() == 16 && address.slice(0, 12).equals(IPV4_MAPPED)
        ? address.slice(12, 16)
        : address;
  }

  private boolean isKnown() {
    return kind == EMAIL || kind == DNS_NAME || kind == URI_NAME || kind == IP_ADDRESS;
  }

  /** Returns whether this is an address or ASCII text. Other letters can match ASCII ones. */
  boolean isAscii() {
    return kind == IP_ADDRESS || value.utf8().chars().allMatch(each -> each < 0x80);
  }

  /** Returns whether this name is valid for a host name or an IP address. */
  boolean covers(String host) {
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address != null) {
      return kind == IP_ADDRESS && value.equals(unmapped(Bytes.wrap(address)));
    }
    String name = host.replaceFirst("\\.$", "");
    return kind == DNS_NAME
        && (value.utf8().equalsIgnoreCase(name) || value.utf8().equalsIgnoreCase(wildcard(name)));
  }

  private static String wildcard(String host) {
    return host.replaceFirst("^[^.]+\\.", "*.");
  }

  /**
   * Returns whether this constraint contains a name of its kind. A name that cannot be parsed is
   * never permitted and always excluded.
   */
  private boolean contains(AlternativeName name, boolean permits) {
    if (kind == IP_ADDRESS) {
      int length = name.value.length();
      return value.length() == 2 * length
          && IntStream.range(0, length)
              .allMatch(i -> ((name.value.at(i) ^ value.at(i)) & value.at(length + i)) == 0);
    }
    String constraint = value.utf8().toLowerCase(Locale.ROOT);
    String text = name.value.utf8().toLowerCase(Locale.ROOT);
    if (kind == EMAIL && constraint.contains("@")) {
      return text.equals(constraint);
    }
    String host =
        switch (kind) {
          case EMAIL -> text.substring(text.lastIndexOf('@') + 1);
          case URI_NAME -> host(text);
          default -> text;
        };
    if (host == null) {
      return !permits;
    }
    return constraint.isEmpty()
        || host.equals(constraint)
        || host.endsWith(constraint.startsWith(".") ? constraint : "." + constraint)
        || (!permits && host.equals(wildcard(constraint)));
  }

  private static @Nullable String host(String uri) {
    try {
      return new URI(uri).getHost();
    } catch (URISyntaxException malformed) {
      return null;
    }
  }

  @Override
  public String toString() {
    return kind == IP_ADDRESS && (value.length() == 4 || value.length() == 16)
        ? NetUtil.bytesToIpAddress(value.toArray())
        : value.utf8();
  }
}
