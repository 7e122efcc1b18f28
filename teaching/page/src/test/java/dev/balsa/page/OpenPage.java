package dev.balsa.page;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Opens the built page in a shared browser, which is closed when the JVM exits. */
final class OpenPage {
  private static @Nullable Chromium chromium;

  private OpenPage() {}

  /**
   * Reloads the page offline, with a standard screen size, default preferences and no saved work.
   * It shows the first chapter, which unlike the first screen stands still.
   */
  static synchronized Chromium reload() throws IOException, InterruptedException {
    if (chromium == null) {
      chromium = start();
    }
    // Leaving a view saves its state, so that must happen before the storage is cleared.
    chromium.value(
        "globalThis.balsa && (balsa.visit('one-server'), localStorage.clear(), sessionStorage.clear())");
    chromium.resize(1280, 800);
    chromium.emulateMedia();
    chromium.open(BuiltPage.address() + "#one-server");
    return chromium;
  }

  private static Chromium start() throws IOException, InterruptedException {
    Path program = Chromium.program();
    Path profile = Files.createTempDirectory("balsa-chromium");
    Chromium started = new Chromium(program, profile);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              started.close();
              delete(profile);
            }));
    started.call("Network.enable", "");
    started.call(
        "Network.emulateNetworkConditions",
        "\"offline\":true,\"latency\":0,\"downloadThroughput\":0,\"uploadThroughput\":0");
    return started;
  }

  private static void delete(Path directory) {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(each);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
