package dev.balsa.fuzz;

import dev.balsa.testing.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The file {@code testing/integration/corpus/NAME.txt}, which names a target and holds its inputs.
 *
 * <pre>
 * # What the target covers; bin/fuzz --help prints this line
 * class dev.balsa.fuzz.SomeTarget
 * finding BASE64 An input that once failed. It is never removed.
 * BASE64
 * </pre>
 *
 * <p>Each run of {@code bin/fuzz} replaces the plain inputs with a minimized set.
 */
record Corpus(String name, List<String> header, List<String> inputs) {
  /** Limits the size of the repository and the time of a replay. */
  private static final int INPUT_CHARACTERS_MAX = 48_000;

  private static final Path DIRECTORY = Sources.root().resolve("testing/integration/corpus");

  static List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(file -> file.endsWith(".txt"))
          .map(file -> file.replace(".txt", ""))
          .sorted()
          .toList();
    }
  }

  static Corpus read(String name) throws IOException {
    List<String> lines = Files.readAllLines(DIRECTORY.resolve(name + ".txt"));
    return new Corpus(
        name,
        lines.stream().filter(line -> line.contains(" ")).toList(),
        lines.stream().filter(line -> !line.contains(" ")).toList());
  }

  FuzzTarget target() throws ReflectiveOperationException {
    return TargetLoader.load(arguments("class").getFirst());
  }

  /** Returns the findings in Base64. */
  List<String> findings() {
    return arguments("finding");
  }

  Corpus withFinding(byte[] input, String description) {
    String text = Base64.getEncoder().encodeToString(input);
    if (findings().contains(text)) {
      return this;
    }
    List<String> lines = new ArrayList<>(header);
    lines.add("finding " + text + " " + description);
    return new Corpus(name, lines, inputs);
  }

  /** Replaces the plain inputs. If they exceed the size limit, the longest are left out. */
  Corpus withInputs(List<byte[]> candidates) {
    List<String> sorted =
        candidates.stream()
            .map(Base64.getEncoder()::encodeToString)
            .sorted(Comparator.comparingInt(String::length).thenComparing(String::compareTo))
            .toList();
    List<String> kept = new ArrayList<>();
    int characters = 0;
    for (String input : sorted) {
      characters += input.length() + 1;
      if (characters <= INPUT_CHARACTERS_MAX && !input.isEmpty()) {
        kept.add(input);
      }
    }
    return new Corpus(name, header, kept);
  }

  void write() throws IOException {
    List<String> lines = Stream.concat(header.stream(), inputs.stream()).toList();
    Files.writeString(DIRECTORY.resolve(name + ".txt"), String.join("\n", lines) + "\n");
  }

  private List<String> arguments(String keyword) {
    return header.stream()
        .map(line -> line.split(" ", 3))
        .filter(words -> words[0].equals(keyword))
        .map(words -> words[1])
        .toList();
  }
}
