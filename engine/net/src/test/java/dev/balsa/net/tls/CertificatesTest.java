package dev.balsa.net.tls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.Rounds;
import dev.balsa.testing.SystemTest;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests loaded certificates over time, using a manual clock. */
class CertificatesTest {
  private final List<String> reports = Collections.synchronizedList(new ArrayList<>());
  @TempDir Path directory;
  private volatile Instant now = Instant.now();
  private SelfSignedCa ca;
  private Path trusted;
  private TlsFiles files;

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

  /** Writes a certificate that is valid for a day from now. */
  private void renew() throws Exception {
    Files.deleteIfExists(directory.resolve("m.crt"));
    Files.deleteIfExists(directory.resolve("m.key"));
    ca.issue("m", "", List.of(), now.minusSeconds(60), now.plus(Duration.ofDays(1)))
        .write(directory, "m");
  }

  @BeforeEach
  void writeFiles() throws Exception {
    ca = SelfSignedCa.create("ca", now.minusSeconds(60), now.plus(Duration.ofDays(999)));
    trusted = directory.resolve("ca.crt");
    ca.write(trusted);
    renew();
    files = TlsFiles.of(directory.resolve("m.crt"), directory.resolve("m.key"), trusted);
  }

  @Test
  @SystemTest
  void reportsEveryExpiryMistakeAndRenewalOnce() throws Exception {
    try (Certificates certificates =
        Certificates.load(files, null, watcher, (int) Await.TIMEOUT.toMillis(), () -> now)) {
      Callable<String> report =
          () -> {
            handshake(certificates);
            handshake(certificates);
            assertThat(reports).hasSize(1);
            return reports.removeFirst();
          };
      Rounds.Round<String> rotation =
          round -> {
            now = now.plus(Duration.ofDays(2));
            assertThat(report.call())
                .startsWith("kept: " + files.certificate() + " is valid only from ")
                .endsWith("; renew it or check the clock");
            Files.delete(files.key());
            String mistake = report.call();
            renew();
            assertThat(report.call()).startsWith("loaded: loaded new certificates");
            return mistake;
          };
      assertThat(Rounds.repeat(certificates, rotation)).endsWith("remain in use");
    }
  }

  /** Two handshakes share a reload, and one times out while the reader serves the other. */
  @Test
  @SystemTest
  void reloadsAfterATimeoutThatCoincidesWithTheEndOfARead() throws Exception {
    try (Certificates certificates = Certificates.load(files, null, watcher, 300, () -> now)) {
      CountDownLatch served = new CountDownLatch(2);
      // The reload cannot start while this thread holds the lock.
      synchronized (certificates) {
        for (int i = 0; i < 2; i++) {
          certificates.refresh(current -> {
            served.countDown();
            if (Thread.currentThread().getName().equals("balsa-certificates")) {
              Await.until("both handshakes are served", () -> served.getCount() == 0);
            }
          });
        }
      }
      served.await();
      CurrentCertificates before = certificates.current();
      renew();
      Await.until("the new certificates are loaded", () -> !certificates.poll().equals(before));
    }
  }

  /** Opening a named pipe without a writer blocks, like a file on a hung volume. */
  @Test
  @SystemTest
  void hungVolumeDoesNotBlockHandshakes() throws Exception {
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
        renew();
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
