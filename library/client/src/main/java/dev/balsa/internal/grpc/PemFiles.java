package dev.balsa.internal.grpc;

import dev.balsa.net.tls.CertificateFilesException;
import dev.balsa.net.tls.TlsSockets;
import java.nio.file.Path;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** Reads a client's certificates for each connection, so that they can be renewed. Thread-safe. */
final class PemFiles implements Supplier<SSLContext> {
  private static final System.Logger LOG = System.getLogger("dev.balsa.client");

  private final Path trustedCa;
  private final @Nullable Path certificate;
  private final @Nullable Path key;
  private volatile SSLContext lastValid;

  PemFiles(Path trustedCa, @Nullable Path certificate, @Nullable Path key)
      throws CertificateFilesException {
    this.trustedCa = trustedCa;
    this.certificate = certificate;
    this.key = key;
    lastValid = TlsSockets.context(trustedCa, certificate, key);
  }

  /** Returns the previous context if the files are invalid, as they are during a renewal. */
  @Override
  public SSLContext get() {
    try {
      lastValid = TlsSockets.context(trustedCa, certificate, key);
    } catch (CertificateFilesException e) {
      LOG.log(System.Logger.Level.WARNING, "Using the previous certificates: " + e.getMessage());
    }
    return lastValid;
  }
}
