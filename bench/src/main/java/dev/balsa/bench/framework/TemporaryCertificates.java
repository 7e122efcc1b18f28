package dev.balsa.bench.framework;

import dev.balsa.net.tls.CertificateNames;
import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.net.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Certificate files for a temporary cluster. */
public record TemporaryCertificates(Path directory, SelfSignedCa ca) {
  /** The name of the cluster. */
  public static final String CLUSTER = "bench";

  /** Creates a CA, and writes its certificate to the directory. */
  public static TemporaryCertificates create(Path directory) throws IOException {
    Files.createDirectories(directory);
    Instant now = Instant.now();
    SelfSignedCa ca =
        SelfSignedCa.create(CLUSTER, now.minus(Duration.ofDays(1)), now.plus(Duration.ofDays(1)));
    ca.write(directory.resolve("ca.crt"));
    return new TemporaryCertificates(directory, ca);
  }

  /** Issues a certificate to a member, and returns its files. */
  public TlsFiles issue(long member) throws IOException {
    String name = "member-" + member;
    ca.issue(name, CertificateNames.member(CLUSTER, member), List.of("127.0.0.1", "localhost"))
        .write(directory, name);
    return TlsFiles.of(
        directory.resolve(name + ".crt"),
        directory.resolve(name + ".key"),
        directory.resolve("ca.crt"));
  }
}
