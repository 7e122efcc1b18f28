package dev.balsa.cli.client;

import dev.balsa.net.tls.CertificateFilesException;
import dev.balsa.net.tls.TlsSockets;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** TLS options of the client commands. */
public final class ClientTlsArguments {
  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description =
          "Use TLS, and verify the members' certificates against this CA (PEM; default: "
              + "BALSA_CACERT).")
  private @Nullable Path trusted = path("BALSA_CACERT");

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "Client certificate, for members that require one (default: BALSA_CERT).")
  private @Nullable Path certificate = path("BALSA_CERT");

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description = "Private key of the client certificate (PEM; default: BALSA_KEY).")
  private @Nullable Path key = path("BALSA_KEY");

  boolean isEnabled() {
    return trusted != null;
  }

  /** Loads the TLS context from the files, or returns null for plaintext. */
  public @Nullable SSLContext tls() {
    if (trusted == null) {
      if (certificate != null || key != null) {
        throw new IllegalArgumentException("--cert and --key require --cacert");
      }
      return null;
    }
    try {
      return TlsSockets.context(trusted, certificate, key);
    } catch (CertificateFilesException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Replaces picocli's default values, which would expand dollar signs in the variable. */
  private static @Nullable Path path(String variable) {
    String value = System.getenv(variable);
    return value == null ? null : Path.of(value);
  }
}
