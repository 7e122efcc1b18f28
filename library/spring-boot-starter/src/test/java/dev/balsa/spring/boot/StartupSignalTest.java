package dev.balsa.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.faults.ChildProcess;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;

@SystemTest
class StartupSignalTest {
  @ImportAutoConfiguration(BalsaAutoConfiguration.class)
  static class Application {
    public static void main(String[] arguments) {
      Thread main = Thread.currentThread();
      Thread.ofPlatform()
          .daemon()
          .start(() -> {
            Await.until(
                "the start waits",
                () ->
                    main.getState() != Thread.State.RUNNABLE
                        && Stream.of(main.getStackTrace())
                            .anyMatch(frame -> frame.getMethodName().equals("awaitCluster")));
            System.out.println("waiting for the cluster");
          });
      SpringApplication.run(Application.class, arguments);
    }
  }

  @Test
  void signalEndsTheWaitForTheCluster(@TempDir Path directory) throws Exception {
    Path log = directory.resolve("log");
    var builder =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                Application.class.getName(),
                "--balsa.endpoints=127.0.0.1:" + Ports.reserve(),
                "--balsa.startup-timeout=1h")
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    ChildProcess application = new ChildProcess(builder);
    try {
      Await.until(
          "the application waits",
          () ->
              Files.readString(log).contains("waiting for the cluster") || !application.isAlive());
      assertThat(application.isAlive()).as(Files.readString(log)).isTrue();
      application.terminate();
      Await.until("the application has exited", () -> !application.isAlive());
      assertThat(application.exitCode()).as("the exit code after SIGTERM").isEqualTo(143);
    } finally {
      application.kill();
    }
  }
}
