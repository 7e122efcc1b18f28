package dev.balsa.cli.launcher;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Sources;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Records a cache with the JDK that runs the tests. */
@SystemTest
class RecordCacheTest {
  private static final String COLLECTOR = "-XX:+UseSerialGC";

  @TempDir private Path directory;

  @Test
  void cacheHasNoMachineCode() throws Exception {
    Files.writeString(
        directory.resolve("TrainingRun.java"),
        "package dev.balsa.cli; class TrainingRun { public static void main(String[] a) {} }");
    run(tool("javac"), "-d", ".", "TrainingRun.java");
    run(tool("jar"), "cf", "balsa.jar", "dev");
    String script = Sources.root().resolve("launcher/record-cache.sh").toString();
    run(script, tool("java"), "balsa.jar", ".", COLLECTOR);

    String log =
        run(
            tool("java"),
            COLLECTOR,
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "-XX:AOTMode=on",
            "-XX:AOTCache=balsa.aot",
            "-Xlog:aot+codecache+init",
            "-cp",
            "balsa.jar",
            "dev.balsa.cli.TrainingRun");

    assertThat(log).doesNotContainPattern("Loaded [1-9]\\d* AOT code entries");
  }

  private static String tool(String name) {
    return Path.of(System.getProperty("java.home"), "bin", name).toString();
  }

  private String run(String... command) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output;
  }
}
