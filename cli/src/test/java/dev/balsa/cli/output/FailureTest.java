package dev.balsa.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.balsa.log.CorruptLogException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.DivergedException;
import dev.balsa.node.Divergence;
import dev.balsa.node.RequestException;
import dev.balsa.server.ExitCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailureTest {
  private static void becomes(Throwable thrown, ExitCode code, Faq faq, String text) {
    Failure failure = Failure.of(thrown);
    assertThat(failure.code()).isEqualTo(code);
    assertThat(failure.faq()).isEqualTo(faq);
    assertThat(failure.text()).isEqualTo(text);
  }

  @Test
  void stoppedMemberReportsCause() {
    Failure failed = Failure.stopped(2, new IllegalStateException("the disk broke"));
    assertThat(failed.code()).isEqualTo(ExitCode.NODE_FAILED);
    assertThat(failed.text()).isEqualTo("Member 2 failed and has stopped: the disk broke");
    Divergence divergence =
        new Divergence(1024, 2048, new TreeMap<>(Map.of(1L, 7L, 2L, 66L, 3L, 7L)), 7L);
    Failure odd = Failure.stopped(2, new DivergedException(2, divergence));
    assertThat(odd.code()).isEqualTo(ExitCode.DIVERGED);
    assertThat(odd.faq()).isEqualTo(Faq.DIVERGED);
    assertThat(odd.text())
        .startsWith("member 2 has diverged from the majority: the first difference is in")
        .contains("entries 1025 to 2048", "0000000000000042 on member 2");
  }

  @Test
  void corruptionAtRuntimeHasSameExitCodeAsAtStartup(@TempDir Path directory) throws IOException {
    LogSettings settings = LogSettings.DEFAULT.withSizes(4096, 1024);
    SegmentedLog.open(FileDisk.at(directory), settings).close();
    Path segment = directory.resolve("0000000001.segment");
    byte[] bytes = Files.readAllBytes(segment);
    bytes[20] ^= 1;
    Files.write(segment, bytes);
    CorruptLogException corruption =
        catchThrowableOfType(
            CorruptLogException.class, () -> SegmentedLog.open(FileDisk.at(directory), settings));
    Failure failure =
        Failure.stopped(2, new UncheckedIOException("scrub found corruption", corruption));
    assertThat(failure.code()).isEqualTo(ExitCode.CORRUPT);
    assertThat(failure.text()).isEqualTo("Member 2 failed and has stopped: scrub found corruption");
  }

  @Test
  void mapsEveryExceptionToMessageAndExitCode() {
    becomes(
        new IllegalArgumentException("port 0; it must be from 1 to 65535"),
        ExitCode.USAGE,
        Faq.USAGE,
        "port 0; it must be from 1 to 65535.");
    becomes(
        new RequestException.NotDone(RequestException.NotDone.Reason.NO_LEADER, "no leader"),
        ExitCode.UNAVAILABLE,
        Faq.UNAVAILABLE,
        "no leader.");
    becomes(
        new RequestException.Unknown("outcome unknown"),
        ExitCode.UNKNOWN,
        Faq.UNKNOWN,
        "outcome unknown.");
    becomes(
        new UncheckedIOException(new BindException("in use")),
        ExitCode.ADDRESS_BUSY,
        Faq.ADDRESS_BUSY,
        "in use.");
    becomes(
        new NoSuchFileException("a/b"),
        ExitCode.USAGE,
        Faq.DIRECTORY,
        "No such file or directory: a/b. Check the path.");
    becomes(
        new AccessDeniedException("a/b"),
        ExitCode.USAGE,
        Faq.DIRECTORY,
        "Permission denied: a/b. Check its owner and permissions.");
    becomes(new IOException("gone"), ExitCode.FAILED, Faq.FAILED, "gone.");
    becomes(
        new IllegalStateException("odd"),
        ExitCode.FAILED,
        Faq.UNEXPECTED,
        "Unexpected error: java.lang.IllegalStateException: odd. Run again with "
            + "BALSA_DEBUG=1 for a stack trace.");
  }
}
