package dev.balsa.bench.framework;

import dev.balsa.core.Check;
import java.util.List;
import picocli.CommandLine.Option;

/** The option that selects how many writes a benchmark keeps in flight. */
public final class OutstandingOption {
  @Option(
      names = "--outstanding",
      split = ",",
      defaultValue = "1,64,1024",
      description = "Numbers of concurrent writes to measure (default: ${DEFAULT-VALUE}).")
  private List<Integer> levels = List.of();

  /** Returns the numbers, or throws an {@link IllegalArgumentException} if one is out of range. */
  public List<Integer> levels() {
    levels.forEach(each -> Check.range("--outstanding", each, 1, 100_000));
    return levels;
  }
}
