package dev.balsa.net;

import dev.balsa.net.tls.CertificateNames;
import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.net.tls.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** A test CA that writes member certificates to files. */
public final class TestCa {
  public static final String CLUSTER = "my lab";

  private final Path directory;
  private final SelfSignedCa ca;
  private int written;

  public TestCa(Path directory) {
    this.directory = directory;
    Instant now = Instant.now();
    this.ca =
        SelfSignedCa.create("test", now.minus(Duration.ofDays(1)), now.plus(Duration.ofDays(1)));
    write(file("ca.crt"), () -> ca.write(file("ca.crt")));
  }

  public SelfSignedCa selfSigned() {
    return ca;
  }

  public Path file(String name) {
    return directory.resolve(name);
  }

  private interface Writing {
    void run() throws IOException;
  }

  private static void write(Path file, Writing writing) {
    try {
      Files.deleteIfExists(file);
      writing.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public SelfSignedCa.Issued issue(long member) {
    return ca.issue("m" + member, CertificateNames.member(CLUSTER, member), List.of());
  }

  public SelfSignedCa.Issued expired(long member) {
    Instant now = Instant.now();
    return ca.issue(
        "m" + member,
        CertificateNames.member(CLUSTER, member),
        List.of(),
        now.minus(Duration.ofDays(1)),
        now.minus(Duration.ofHours(1)));
  }

  /** Writes a certificate and its key to new files. */
  public TlsFiles files(SelfSignedCa.Issued issued) {
    written++;
    String name = "c" + written;
    replace(name, issued);
    return TlsFiles.of(file(name + ".crt"), file(name + ".key"), file("ca.crt"));
  }

  /** Replaces a certificate and its key. */
  public void replace(String name, SelfSignedCa.Issued issued) {
    write(file(name + ".crt"), () -> Files.deleteIfExists(file(name + ".key")));
    write(file(name + ".crt"), () -> issued.write(directory, name));
  }

  public TlsFiles member(long member) {
    return files(issue(member));
  }
}
