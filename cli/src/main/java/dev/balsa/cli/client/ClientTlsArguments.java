package dev.balsa.cli.client;

import dev.balsa.net.tls.CertificateFilesException;
import dev.balsa.net.tls.TlsSockets;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The certificates of a command that asks members. */
public final class ClientTlsArguments {
  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "Speak TLS with members whose certificate comes from this authority (PEM).")
  private @Nullable Path trusted;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "The certificate to show to members that demand one.")
  private @Nullable Path certificate;

  @Option(names = "--key", paramLabel = "FILE", description = "Its key (PEM).")
  private @Nullable Path key;

  /** Reads the files; null for plain text. */
  public @Nullable SSLContext tls() {
    if (trusted == null) {
      if (certificate != null || key != null) {
        throw new IllegalArgumentException("--cert and --key need --cacert");
      }
      return null;
    }
    try {
      return TlsSockets.context(trusted, certificate, key);
    } catch (CertificateFilesException e) {
      throw new UncheckedIOException(e);
    }
  }
}
