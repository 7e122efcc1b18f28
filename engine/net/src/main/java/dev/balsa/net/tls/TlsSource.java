package dev.balsa.net.tls;

/** Where a port gets its key, its certificate and the authorities that it trusts. */
public sealed interface TlsSource permits TlsFiles, TlsContext {
  /** Returns the protocol versions, cipher suites, and allowed names. */
  TlsRules rules();

  /** Returns whether whoever connects must present a trusted certificate. */
  boolean requiresCertificate();
}
