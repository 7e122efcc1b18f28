package dev.balsa.net.tls;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if certificate files cannot be used. The message identifies the file, the problem, and the
 * remedy.
 */
public final class CertificateFilesException extends IOException {
  private static final long serialVersionUID = 1;

  CertificateFilesException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
