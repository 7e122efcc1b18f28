package dev.balsa.golden;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.node.Build;
import dev.balsa.testing.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.provider.Arguments;

/**
 * Named byte strings, stored as hex dumps in {@code testing/integration/golden/level-N}. A dump
 * omits the rows that contain only zeros.
 */
record GoldenFile(int level, String name) {
  private static final int ROW_BYTES = 32;
  private static final Pattern HEADING = Pattern.compile("(\\S.*) \\((\\d+) bytes\\)");
  private static final HexFormat HEX = HexFormat.of();

  /** Returns the levels that have been or will be released. */
  static IntStream levels() {
    return IntStream.rangeClosed(ClusterLevel.FIRST, ClusterLevel.LATEST);
  }

  /** Returns each level with each build that must write it. */
  static Stream<Arguments> levelsAndBuilds() {
    return levels()
        .boxed()
        .flatMap(level ->
            IntStream.of(level, ClusterLevel.TEST)
                .mapToObj(highest -> Arguments.of(level, new Build("1.0.0", highest))));
  }

  /** Returns the samples in the order of the file. */
  Map<String, Bytes> read() throws IOException {
    Map<String, Bytes> samples = new LinkedHashMap<>();
    byte[] current = {};
    for (String line : Files.readAllLines(path())) {
      Matcher heading = HEADING.matcher(line);
      if (heading.matches()) {
        current = new byte[Integer.parseInt(heading.group(2))];
        samples.put(heading.group(1), Bytes.wrap(current));
      } else {
        String[] columns = line.strip().split(" +", 3);
        byte[] row = HEX.parseHex(columns[1]);
        System.arraycopy(row, 0, current, Integer.parseInt(columns[0], 16), row.length);
      }
    }
    return samples;
  }

  /**
   * Asserts that the file has exactly these samples. With {@code -Dbalsa.update}, first creates the
   * file if it does not exist. An existing file is never overwritten.
   */
  void assertContainsExactly(Map<String, Bytes> written) throws IOException {
    if (Boolean.getBoolean("balsa.update") && !Files.exists(path())) {
      Files.createDirectories(path().getParent());
      Files.writeString(
          path(),
          written.entrySet().stream()
              .map(each -> dump(each.getKey(), each.getValue()))
              .collect(joining()));
    }
    Map<String, Bytes> golden = read();
    String advice =
        "this build differs from " + path() + "; see testing/integration/golden/README.md";
    assertThat(written.keySet()).as(advice).containsExactlyInAnyOrderElementsOf(golden.keySet());
    written.forEach((sample, bytes) -> {
      Bytes expected = requireNonNull(golden.get(sample));
      if (!bytes.equals(expected)) {
        assertEquals(dump(sample, expected), dump(sample, bytes), advice);
      }
    });
  }

  /** Asserts that the file describes exactly the files in a directory, other than its lock. */
  void assertDescribes(Path directory) throws IOException {
    Map<String, Bytes> files = new TreeMap<>();
    try (Stream<Path> walked = Files.walk(directory)) {
      for (Path file : walked.filter(Files::isRegularFile).toList()) {
        files.put(
            directory.relativize(file).toString().replace('\\', '/'),
            Bytes.wrap(Files.readAllBytes(file)));
      }
    }
    files.keySet().removeIf(file -> file.matches("(.*/)?lock"));
    assertContainsExactly(files);
  }

  /** Writes each sample to the file of its name, and returns the directory. */
  Path extractTo(Path directory) throws IOException {
    for (Map.Entry<String, Bytes> sample : read().entrySet()) {
      Path file = directory.resolve(sample.getKey());
      Files.createDirectories(file.getParent());
      Files.write(file, sample.getValue().toArray());
    }
    return directory;
  }

  private Path path() {
    return Sources.root()
        .resolve("testing/integration/golden/level-" + level)
        .resolve(name + ".txt");
  }

  private static String dump(String sample, Bytes bytes) {
    StringBuilder text = new StringBuilder(sample + " (" + bytes.length() + " bytes)\n");
    for (int at = 0; at < bytes.length(); at += ROW_BYTES) {
      byte[] row = bytes.slice(at, Math.min(at + ROW_BYTES, bytes.length())).toArray();
      if (!Arrays.equals(row, new byte[row.length])) {
        text.append("  %04x %s |".formatted(at, HEX.formatHex(row)));
        for (byte each : row) {
          text.append(each >= ' ' && each <= '~' ? (char) each : '.');
        }
        text.append("|\n");
      }
    }
    return text.toString();
  }
}
