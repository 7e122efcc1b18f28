package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DecodedTextTest {
  @TempDir Path directory;

  @Test
  void rejectsReplacementCharacters() {
    assertThat(DecodedText.rejection(List.of("put", "name", "caf\uFFFD\uFFFD"), "/tmp"))
        .contains("caf\uFFFD\uFFFD", "No changes were made");
    assertThat(DecodedText.rejection(List.of("node"), "/tmp/\uFFFD")).contains("working directory");
    assertThat(DecodedText.rejection(List.of("put", "name", "café", "名前"), "/tmp/ü")).isNull();
  }

  @Test
  void commandRejectsUndecodedArgument() {
    Run run = Run.of("put", "name", "caf\uFFFD");
    assertThat(run.code()).isEqualTo(2);
    assertThat(run.err()).contains("cannot be read", "balsa faq text-cannot-be-decoded");
  }

  @Test
  @SystemTest
  void rejectsNonAsciiWithoutUtf8LocaleAndCreatesNoDirectory() throws Exception {
    // The shell produces the UTF-8 bytes, because this JVM's locale may not be able to.
    assertThat(underC("exec \"$@\" \"$(printf 'caf\\303\\251')\"", "put", "name"))
        .startsWith("2\n")
        .contains("cannot be read", "No changes were made");
    String inNamed = "d=$(printf '\\303\\274'); mkdir -p \"$d\" && cd \"$d\" && exec \"$@\"";
    assertThat(underC(inNamed, "log", "cat", "data"))
        .startsWith("2\n")
        .contains("of the working directory");
    assertThat(underC(inNamed, "--help")).startsWith("0\n").contains("Usage: balsa");
    try (var files = Files.list(directory)) {
      assertThat(files).hasSize(1);
    }
  }

  /**
   * Returns the exit code and output of a process that has no UTF-8 locale.
   *
   * @param script a shell script that gets the command line as its arguments
   */
  private String underC(String script, String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("sh", "-c", script, "sh"));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.add("-cp");
    command.add(
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")));
    command.add(Main.class.getName());
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.directory(directory.toFile()).environment().put("LC_ALL", "C");
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    Await.result(process.onExit());
    return process.exitValue() + "\n" + output;
  }
}
