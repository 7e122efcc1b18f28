package dev.balsa.net.tls;

import static dev.balsa.net.tls.AlternativeName.DNS_NAME;
import static dev.balsa.net.tls.AlternativeName.IP_ADDRESS;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** etcd's check that a peer connects from an address that its certificate names. */
public final class SourceCheck {
  private final List<AlternativeName> names;
  private final InetAddress source;

  /**
   * Creates the check for one connection.
   *
   * @throws CertificateException if the certificate's names are malformed
   */
  public SourceCheck(X509Certificate certificate, InetAddress source) throws CertificateException {
    this.source = source;
    this.names =
        AlternativeName.of(certificate).stream()
            .filter(name -> name.kind() == DNS_NAME || name.kind() == IP_ADDRESS)
            .toList();
  }

  /** Returns whether the certificate names the address itself, or no host at all. */
  public boolean passesWithoutLookup() {
    return names.isEmpty() || covers(source.getHostAddress());
  }

  /**
   * Returns why the check fails, or null if it passes. Blocks for DNS lookups.
   *
   * @param members the members' hosts. A wildcard is also tried with these, because the JDK's
   *     reverse lookup returns only one of an address's names
   */
  public @Nullable String rejection(List<String> members) {
    List<String> hosts =
        names.stream().filter(name -> name.kind() == DNS_NAME).map(Object::toString).toList();
    List<String> suffixes =
        hosts.stream()
            .filter(host -> host.startsWith("*."))
            .map(host -> host.substring(1))
            .toList();
    // Members come first, because the lookup of a name that does not exist can be slow.
    boolean passes =
        passesWithoutLookup()
            || Stream.concat(members.stream().filter(this::covers), hosts.stream())
                .distinct()
                .anyMatch(host -> !host.startsWith("*.") && resolvesToSource(host))
            || suffixes.stream().anyMatch(suffix -> source.getCanonicalHostName().endsWith(suffix));
    return passes
        ? null
        : ("x509: certificate is valid for %s, not %s, from which the peer connects; add that address"
                + " to the certificate, or set --peer-skip-client-san-verification")
            .formatted(
                names.stream().map(Object::toString).collect(Collectors.joining(", ")),
                source.getHostAddress());
  }

  private boolean covers(String host) {
    return names.stream().anyMatch(name -> name.covers(host));
  }

  private boolean resolvesToSource(String host) {
    try {
      return List.of(InetAddress.getAllByName(host)).contains(source);
    } catch (UnknownHostException unknown) {
      return false;
    }
  }
}
