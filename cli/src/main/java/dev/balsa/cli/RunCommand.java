package dev.balsa.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.log.disk.StrictFiles;
import dev.balsa.server.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/**
 * The help and the errors of {@code balsa run}. The launcher script runs a valid file in place of
 * this program, so that signals reach it directly.
 */
@SuppressWarnings("NullAway.Init")
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    description =
        "Compiles and runs a Java source file with the library on its class path. Balsa logs only"
            + " warnings and errors. Needs a JDK 25 or later.",
    footer = {
      "",
      "Examples:",
      "  balsa run examples/HelloWorld.java",
      "  balsa run examples/Node.java 1",
      "",
      "Exit codes: those of the program, 1 it does not compile, 2 usage error."
    })
final class RunCommand implements Callable<Integer> {
  private static final int FILE_BYTES_MAX = 16 << 20;

  @Parameters(index = "0", paramLabel = "FILE.java", description = "The file with the main method.")
  private Path file;

  @SuppressWarnings("UnusedVariable") // The launcher passes them on.
  @Parameters(index = "1..*", paramLabel = "ARG", description = "The program's arguments.")
  private List<String> arguments = List.of();

  @Override
  public Integer call() throws IOException {
    if (!StrictFiles.exists(file) || StrictFiles.isDirectory(file)) {
      throw new IllegalArgumentException("There is no file " + file.toAbsolutePath());
    }
    if (file.toString().endsWith(".java")
        && SavedText.read(file, FILE_BYTES_MAX).getBytes(UTF_8).length != Files.size(file)) {
      throw new IllegalArgumentException(
          file
              + " starts with a byte order mark, which Java rejects. Save it with the encoding"
              + " UTF-8, without a BOM");
    }
    throw new IllegalArgumentException(
        file.toString().endsWith(".java")
            ? "Use the launcher script, with no option before the file: ./balsa run " + file
            : "The name of the file must end in .java: " + file);
  }
}
