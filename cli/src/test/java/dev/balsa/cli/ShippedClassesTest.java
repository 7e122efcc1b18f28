package dev.balsa.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Scans this module's dependencies, which are the library and server jars that make up balsa.jar.
 */
class ShippedClassesTest {
  private final List<String> classes = new ArrayList<>();

  @Test
  void shippedClassesContainNoBreakRaftSwitches() throws IOException {
    String classPath =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    for (String name : classPath.split(File.pathSeparator, -1)) {
      Path entry = Path.of(name);
      if (Files.isRegularFile(entry)) {
        try (FileSystem jar = FileSystems.newFileSystem(entry)) {
          scan(jar.getPath("/"));
        }
      } else if (!entry.endsWith("test-classes")) {
        scan(entry);
      }
    }
    assertThat(classes)
        .containsOnlyOnce(
            "dev/balsa/core/Voting.class",
            "dev/balsa/Balsa.class",
            "dev/balsa/server/ApiServer.class");
  }

  private void scan(Path root) throws IOException {
    if (!Files.isDirectory(root.resolve("dev/balsa"))) {
      return;
    }
    try (Stream<Path> all = Files.walk(root.resolve("dev/balsa"))) {
      for (Path file : all.filter(each -> each.toString().endsWith(".class")).toList()) {
        String name = root.relativize(file).toString().replace('\\', '/');
        classes.add(name);
        // A class file contains its own name and those of all referenced classes in this form.
        assertThat(Files.readString(file, ISO_8859_1).contains("dev/balsa/page/"))
            .as(name)
            .isFalse();
      }
    }
  }
}
