package dev.balsa.bench.etcd;

import dev.balsa.core.Check;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;

/** The number of keys in a store, and the size of each value. */
record StoreShape(int keys, int valueBytes) {
  /** Validates the sizes. */
  StoreShape {
    Check.range("the number of keys", keys, 1000, 50_000_000);
    Check.range("the size of a value", valueBytes, 16, 65_536);
  }

  /** Returns the total size of the values. */
  long totalBytes() {
    return (long) keys * valueBytes;
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%,d x %,d B", keys, valueBytes);
  }

  /** The option that selects the stores of a benchmark. */
  static final class Options {
    @Option(
        names = "--stores",
        paramLabel = "KEYSxBYTES",
        split = ",",
        defaultValue = "100000x10240,1000000x256",
        description = "Number of keys and value size of each store (default: ${DEFAULT-VALUE}).")
    private List<String> stores = List.of();

    /**
     * Returns the selected stores.
     *
     * @throws IllegalArgumentException if one is malformed or out of range
     */
    List<StoreShape> list() {
      return stores.stream().map(Options::parse).toList();
    }

    private static StoreShape parse(String text) {
      if (!text.matches("\\d{1,9}x\\d{1,9}")) {
        throw new IllegalArgumentException("--stores has '" + text + "'; use the form 1000x256");
      }
      String[] numbers = text.split("x", -1);
      return new StoreShape(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
    }
  }
}
