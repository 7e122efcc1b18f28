package dev.balsa.cli.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Sources;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the server's JVM options on the JDK that runs the tests, which is the latest at night. */
@SystemTest
class ServerOptionsTest {
  private static final String OPTIONS = "@" + Sources.root().resolve("launcher/server.options");

  @Test
  void jvmPrintsNoWarning() throws Exception {
    assertThat(versionOutput(OPTIONS).lines())
        .hasSameSizeAs(versionOutput("-Xmx128m").lines().toList());
  }

  @Test
  void optionWhoseWarningIsSilencedStillTakesEffect() throws Exception {
    assertThat(versionOutput(OPTIONS, "-XX:+PrintFlagsFinal"))
        .containsPattern(" (G1IHOP|InitiatingHeapOccupancyPercent) += 65 ");
  }

  private static String versionOutput(String... options) throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    builder.command().addAll(List.of(options));
    builder.command().add("-version");
    Process process = builder.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
