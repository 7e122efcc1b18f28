package dev.balsa.net.tls;

import io.netty.util.NetUtil;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import javax.net.ssl.X509TrustManager;

/** A trust manager that also requires a client certificate to have an allowed name. */
record AllowedNames(X509TrustManager cas, TlsRules rules) implements X509TrustManager {
  /** Subject alternative name types (RFC 5280, §4.2.1.6). */
  private static final Integer DNS_NAME = 2;

  private static final Integer IP_ADDRESS = 7;

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    cas.checkClientTrusted(chain, authType);
    String name = CertificateNames.commonName(chain[0]);
    if (!rules.commonNames().isEmpty() && !rules.commonNames().contains(name)) {
      throw new CertificateException(
          "the common name '" + name + "' is not among the allowed names " + rules.commonNames());
    }
    if (!rules.hosts().isEmpty() && !namesAllowedHost(chain[0])) {
      throw new CertificateException(
          "the certificate of '"
              + name
              + "' is not valid for any of the allowed hosts "
              + rules.hosts());
    }
  }

  private boolean namesAllowedHost(X509Certificate certificate) throws CertificateParsingException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    return names != null
        && names.stream()
            .anyMatch(name -> rules.hosts().stream().anyMatch(host -> covers(name, host)));
  }

  private static boolean covers(List<?> alternative, String host) {
    String name = String.valueOf(alternative.get(1));
    byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
    if (address != null) {
      return IP_ADDRESS.equals(alternative.get(0))
          && Arrays.equals(address, NetUtil.createByteArrayFromIpAddressString(name));
    }
    return DNS_NAME.equals(alternative.get(0))
        && (name.equalsIgnoreCase(host)
            || name.equalsIgnoreCase(host.replaceFirst("^[^.]+\\.", "*.")));
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType)
      throws CertificateException {
    cas.checkServerTrusted(chain, authType);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return cas.getAcceptedIssuers();
  }
}
