package dev.balsa.architecture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.testing.LintTest;
import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.Sources;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks every script in the checkout. Scripts are found by a search, so none can be forgotten. */
@LintTest
final class ScriptsTest {
  private static final Path ROOT = Sources.root();
  private static final Pattern SHELL = Pattern.compile("#!.*\\b(ba)?sh\\b.*");

  /** The only programs on the PATH of {@code --help}, so that a faulty script cannot get far. */
  private static final List<String> HELP_PROGRAMS =
      List.of(
          "basename",
          "bash",
          "cksum",
          "dirname",
          "echo",
          "find",
          "perl",
          "readlink",
          "sed",
          "sort",
          "xargs");

  @TempDir Path directory;

  private record Result(int exitCode, String out, String err) {}

  @Test
  void shellScriptsPassShellCheck() throws Exception {
    List<String> scripts = new ArrayList<>();
    for (String file : Checkout.files()) {
      if (file.endsWith(".sh") || SHELL.matcher(firstLine(file)).matches()) {
        scripts.add(file);
      }
    }
    assertThat(scripts).contains("balsa", ".ci/run", "testing/conformance/suites/e2e.sh");
    assertThat(shellCheck(scripts)).isEqualTo(new Result(0, "", ""));
  }

  @Test
  void shellCheckReportsAnUnquotedVariable() throws Exception {
    Path script = writeScript(directory.resolve("unquoted"), "ls $1");
    assertThat(shellCheck(List.of(script.toString())).out()).contains("SC2086");
  }

  @Test
  void everyScriptPrintsHelpWithoutBuilding() throws Exception {
    Path checkout = directory.resolve("checkout");
    List<String> scripts = new ArrayList<>();
    for (String file : Checkout.files()) {
      // Maven answers the wrapper's --help, and only dpkg calls the scripts of the Debian package.
      if (file.equals("mvnw") || file.startsWith("packaging/debian/")) {
        continue;
      }
      Path copy = checkout.resolve(file);
      Files.createDirectories(copy.getParent());
      Files.copy(ROOT.resolve(file), copy, COPY_ATTRIBUTES);
      if (firstLine(file).startsWith("#!")) {
        scripts.add(file);
      }
    }
    assertThat(scripts).contains("balsa", ".ci/run", "bin/bench", "testing/acceptance/spring");
    checkHelp(checkout, scripts);
  }

  @Test
  void helpThatIsMissingOrBuildsOrWritesIsReported() throws Exception {
    Path checkout = Files.createDirectory(directory.resolve("checkout"));
    String help = "echo 'Prints this text.'";
    writeScript(checkout.resolve("tool"), help);
    checkHelp(checkout, List.of("tool"));
    for (String faulty : List.of("echo result", "./mvnw package; " + help, ": >log; " + help)) {
      writeScript(checkout.resolve("tool"), faulty);
      assertThatThrownBy(() -> checkHelp(checkout, List.of("tool")), "%s", faulty)
          .isInstanceOf(AssertionError.class);
    }
  }

  private Result shellCheck(List<String> scripts) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>();
    command.add(Prerequisites.program("shellcheck").toString());
    command.add("--format=gcc");
    command.addAll(scripts);
    return run(new ProcessBuilder(command).directory(ROOT.toFile()));
  }

  /** Runs each script with {@code --help}, in a checkout that has neither a build nor Maven. */
  private void checkHelp(Path checkout, List<String> scripts)
      throws IOException, InterruptedException {
    Path programs = Files.createDirectories(directory.resolve("programs"));
    for (String name : HELP_PROGRAMS) {
      writeScript(programs.resolve(name), "exec '" + Prerequisites.program(name) + "' \"$@\"");
    }
    // This is often a script of a version manager, which needs the real PATH.
    writeScript(
        programs.resolve("python3"),
        "PATH='%s' exec '%s' \"$@\""
            .formatted(System.getenv("PATH"), Prerequisites.program("python3")));
    // A relative path from a subdirectory fails if a script reads $0 after changing to the root.
    Path workingDirectory = Files.createDirectories(checkout.resolve("subdirectory"));
    List<Path> before = tree(checkout);
    for (String script : scripts) {
      ProcessBuilder command =
          new ProcessBuilder("../" + script, "--help").directory(workingDirectory.toFile());
      command.environment().put("PATH", programs.toString());
      command.environment().put("LC_ALL", "C");
      Result help = run(command);
      assertThat(help.err()).as("errors of %s --help", script).isEmpty();
      assertThat(help.exitCode()).as("exit code of %s --help", script).isZero();
      assertThat(help.out())
          .as("%s --help starts with a sentence", script)
          .containsPattern("^[A-Z][a-z]+ \\S+ ");
    }
    List<Path> created = tree(checkout);
    created.removeAll(before);
    assertThat(created).as("files that --help created").isEmpty();
  }

  private Result run(ProcessBuilder command) throws IOException, InterruptedException {
    Path out = directory.resolve("out");
    Path err = directory.resolve("err");
    Process process = command.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
    process.getOutputStream().close();
    return new Result(process.waitFor(), Files.readString(out), Files.readString(err));
  }

  private static String firstLine(String file) throws IOException {
    try (InputStream in = Files.newInputStream(ROOT.resolve(file))) {
      return new String(in.readNBytes(80), ISO_8859_1).lines().findFirst().orElse("");
    }
  }

  private static List<Path> tree(Path top) throws IOException {
    try (Stream<Path> paths = Files.walk(top)) {
      return paths.collect(Collectors.toCollection(ArrayList::new));
    }
  }

  private static Path writeScript(Path file, String body) throws IOException {
    Files.writeString(file, "#!/bin/sh\n" + body + "\n");
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
  }
}
