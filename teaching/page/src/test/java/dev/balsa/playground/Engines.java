package dev.balsa.playground;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Prerequisites;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Runs scripts in the JavaScript engines on the path, and returns the lines that they print. */
final class Engines {
  /** Collects the output in one message, which Chromium writes to its log among many others. */
  private static final String PAGE =
      """
      <!doctype html>
      <script type="module">
      const log = console.log;
      const lines = [];
      console.log = line => lines.push(line);
      try {
      SCRIPT
      } catch (failure) {
        lines.push(failure.stack ?? failure);
      }
      log(`output<${encodeURIComponent(lines.join("\\n"))}>`);
      </script>
      """;

  private static final Pattern OUTPUT = Pattern.compile("output<([^>]*)>");

  private Engines() {}

  static List<String> runInNode(Path script) throws IOException {
    Path node = Prerequisites.program("node", "nodejs");
    Process process =
        new ProcessBuilder(node.toString(), script.toString()).redirectErrorStream(true).start();
    try (BufferedReader output = process.inputReader(UTF_8)) {
      List<String> lines = output.lines().toList();
      assertThat(process.onExit().join().exitValue()).as("%s printed %s", node, lines).isZero();
      return lines;
    }
  }

  static List<String> runInChromium(String script, Path directory) throws IOException {
    Path chromium =
        Prerequisites.program("chromium", "chromium-browser", "google-chrome", "chrome");
    Path page = Files.writeString(directory.resolve("page.html"), PAGE.replace("SCRIPT", script));
    Process process =
        new ProcessBuilder(
                chromium.toString(),
                "--headless=new",
                "--disable-gpu",
                // The sandbox works neither for root nor where user namespaces are restricted.
                "--no-sandbox",
                "--no-first-run",
                "--disable-background-networking",
                "--enable-logging=stderr",
                "--remote-debugging-port=0",
                "--user-data-dir=" + directory.resolve("profile"),
                page.toUri().toString())
            .redirectErrorStream(true)
            .start();
    try (BufferedReader log = process.inputReader(UTF_8)) {
      StringBuilder skipped = new StringBuilder();
      for (String line = log.readLine(); line != null; line = log.readLine()) {
        Matcher output = OUTPUT.matcher(line);
        if (output.find()) {
          return URLDecoder.decode(output.group(1), UTF_8).lines().toList();
        }
        skipped.append(line).append('\n');
      }
      throw new AssertionError(chromium + " exited before the script finished:\n" + skipped);
    } finally {
      Stream.concat(Stream.of(process.toHandle()), process.descendants())
          .toList()
          .forEach(ProcessHandle::destroyForcibly);
      process.onExit().join();
    }
  }
}
