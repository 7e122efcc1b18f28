package dev.balsa.bench.framework;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --chart} option, which a benchmark includes with {@code @Mixin}. */
public final class ChartOption {
  @Option(
      names = "--chart",
      paramLabel = "FILE.svg",
      order = 99,
      description = "Also write the results as a bar chart.")
  private @Nullable Path file;

  /** Writes the chart if the option was given. Creates missing directories. */
  public void write(BarChart chart) throws IOException {
    if (file != null) {
      Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
      Files.writeString(file, chart.svg());
    }
  }
}
