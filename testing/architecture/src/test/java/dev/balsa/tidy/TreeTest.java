package dev.balsa.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TreeTest {
  @Test
  void whatAUserLeavesInTheCheckoutIsNotSource(@TempDir Path root) throws IOException {
    List<String> sources =
        List.of("README.md", "core/A.java", "engine/core/pom.xml", "docs/lab.md");
    for (String path : sources) {
      write(root.resolve(path), new byte[] {'a'});
    }
    for (String path : List.of("balsa-lab/node1/1.segment", "CC_E4_A1/report.pdf", "balsa.html")) {
      write(root.resolve(path), new byte[] {(byte) 0xff});
    }
    assertEquals(sources, Tree.read(root).stream().map(Source::path).toList());
  }

  private static void write(Path file, byte[] content) throws IOException {
    Files.createDirectories(file.getParent());
    Files.write(file, content);
  }
}
