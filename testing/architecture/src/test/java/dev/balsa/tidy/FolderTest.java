package dev.balsa.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Rule 13 of the style guide: a folder with many files mostly holds two ideas. */
final class FolderTest {
  private static final int FILES_MAX = 30;

  /** Lists of like things: the boxes of Figure 2, and the properties. */
  private static final Set<String> LISTS =
      Set.of(
          "engine/core/src/main/java/dev/balsa/core",
          "testing/simulator/src/main/java/dev/balsa/simulator/invariants");

  @Test
  void foldersAreSmall() {
    Violation.expectNone(large(Tree.java()));
  }

  @Test
  void aFolderWithOneFileTooManyIsFound() {
    assertEquals(List.of(), large(files(FILES_MAX)));
    Violation.expectOne(large(files(FILES_MAX + 1)), 1, "31");
  }

  private static List<Source> files(int count) {
    return IntStream.range(0, count)
        .mapToObj(
            i -> Source.of("engine/core/src/main/java/dev/balsa/core/json/A" + i + ".java", ""))
        .toList();
  }

  private static List<Violation> large(List<Source> sources) {
    Map<String, Long> files =
        sources.stream()
            .filter(source -> !source.fileName().equals("package-info.java"))
            .collect(Collectors.groupingBy(Source::folder, TreeMap::new, Collectors.counting()));
    return files.entrySet().stream()
        .filter(each -> each.getValue() > FILES_MAX && !LISTS.contains(each.getKey()))
        .map(each ->
            new Violation(each.getKey(), 1, each.getValue() + " files, the limit is " + FILES_MAX))
        .toList();
  }
}
