package dev.balsa.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.SystemTest;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests loaded certificates over time, using a manual clock. */
class CertificatesTest {
  private final List<String> reports = Collections.synchronizedList(new ArrayList<>());
  @TempDir Path directory;
  private volatile Instant now = Instant.now();

  private final Certificates.Watcher watcher =
      new Certificates.Watcher() {
        @Override
        public void loaded(String text) {
          reports.add("loaded: " + text);
        }

        @Override
        public void reloadFailed(String text) {
          reports.add("kept: " + text);
        }
      };

  /** Reloads the files as a handshake would, and waits for the result. */
  private static void handshake(Certificates certificates) {
    CompletableFuture<CurrentCertificates> done = new CompletableFuture<>();
    certificates.refresh(done::complete);
    assertThat(done.join()).isNotNull();
  }

  @Test
  void reportsExpiryOfLoadedCertificateOnce() throws Exception {
    Instant start = now;
    SelfSignedCa ca =
        SelfSignedCa.create("ca", start.minus(Duration.ofDays(1)), start.plus(Duration.ofDays(9)));
    Path trusted = directory.resolve("ca.crt");
    ca.write(trusted);
    ca.issue("m", "", List.of(), start.minusSeconds(60), start.plus(Duration.ofDays(1)))
        .write(directory, "m");
    TlsFiles files = TlsFiles.of(directory.resolve("m.crt"), directory.resolve("m.key"), trusted);
    try (Certificates certificates =
        Certificates.load(files, null, watcher, (int) Await.TIMEOUT.toMillis(), () -> now)) {
      handshake(certificates);
      assertThat(reports).isEmpty();
      now = start.plus(Duration.ofDays(2));
      handshake(certificates);
      handshake(certificates);
      assertThat(reports).hasSize(1);
      assertThat(reports.getFirst())
          .startsWith("kept: " + files.certificate() + " is valid only from ")
          .endsWith("; renew it or check the clock");

      Files.delete(files.certificate());
      Files.delete(files.key());
      ca.issue("m", "", List.of()).write(directory, "m");
      handshake(certificates);
      handshake(certificates);
      assertThat(reports).hasSize(2);
      assertThat(reports.getLast()).startsWith("loaded: loaded new certificates");
    }
  }

  /** Opening a named pipe without a writer blocks, like a file on a hung volume. */
  @Test
  @SystemTest
  void hungVolumeDoesNotBlockHandshakes() throws Exception {
    SelfSignedCa ca = SelfSignedCa.create("ca", now.minusSeconds(60), now.plusSeconds(86_400));
    Path trusted = directory.resolve("ca.crt");
    ca.write(trusted);
    ca.issue("m", "", List.of()).write(directory, "m");
    TlsFiles files = TlsFiles.of(directory.resolve("m.crt"), directory.resolve("m.key"), trusted);
    byte[] cas = Files.readAllBytes(trusted);
    try (Certificates certificates = Certificates.load(files, null, watcher, 100, () -> now)) {
      CurrentCertificates before = certificates.current();
      Files.delete(trusted);
      String mkfifo = Prerequisites.program("mkfifo").toString();
      assertThat(new ProcessBuilder(mkfifo, trusted.toString()).start().waitFor()).isZero();
      for (int i = 0; i < 10; i++) {
        CompletableFuture<CurrentCertificates> done = new CompletableFuture<>();
        certificates.refresh(done::complete);
        assertThat(Await.result(done)).isSameAs(before);
      }
      assertThat(reports).hasSize(1);
      assertThat(reports.getFirst()).startsWith("kept: ").contains("not be read within");

      // The reader stays blocked until the pipe is closed, so it never sees a partial update.
      try (OutputStream pipe = Files.newOutputStream(trusted)) {
        Files.delete(trusted);
        Files.write(trusted, cas);
        Files.delete(files.certificate());
        Files.delete(files.key());
        ca.issue("m", "", List.of()).write(directory, "m");
        pipe.write(cas);
      }
      Await.until(
          "the new certificates are loaded",
          () -> {
            handshake(certificates);
            return List.copyOf(reports).stream().anyMatch(text -> text.startsWith("loaded: "));
          });
      assertThat(certificates.current()).isNotEqualTo(before);
      // On a busy machine a later read may exceed the short timeout too.
      assertThat(List.copyOf(reports))
          .filteredOn(text -> !text.contains("not be read within"))
          .singleElement()
          .asString()
          .startsWith("loaded: loaded new certificates");
    }
  }
}
