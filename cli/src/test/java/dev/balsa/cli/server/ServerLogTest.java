package dev.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import io.netty.util.internal.logging.InternalLoggerFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerLogTest {
  private final Logger root = Logger.getLogger("");
  private final List<Handler> handlers = List.of(root.getHandlers());

  @AfterEach
  void restoreHandlers() {
    List.of(root.getHandlers()).forEach(root::removeHandler);
    handlers.forEach(root::addHandler);
    root.setLevel(Level.INFO);
    Logger.getLogger("dev.balsa").setLevel(null);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {"json | Pipeline\",\"msg\":\"from Netty\"}", "console | Z warn from Netty"})
  void nettyLogLinesFollowFlags(String format, String ending, @TempDir Path directory)
      throws Exception {
    Path file = directory.resolve("log");
    ServerLog.install(
        Flags.of(
            List.of("--log-outputs=" + file, "--log-format=" + format, "--log-level=debug"),
            Map.of()));
    var netty = InternalLoggerFactory.getInstance("io.netty.channel.DefaultChannelPipeline");
    netty.debug("a password");
    netty.warn("from Netty");
    Await.until("the line is in the file", () -> Files.readString(file).contains(ending + "\n"));
    assertThat(file).content().doesNotContain("a password");
  }
}
