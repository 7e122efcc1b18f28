package dev.balsa.tidy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The text files of the source tree, read once. Users run Balsa in the checkout and leave lab
 * directories, data and reports there, so the root contributes only modules and known entries.
 */
final class Tree {
  private static final Set<String> SKIPPED_FOLDERS =
      Set.of(".git", ".idea", ".vscode", ".settings", "target", "node_modules");
  private static final Pattern KNOWN_IN_ROOT =
      Pattern.compile(
          "\\.(ci|editorconfig|gitattributes|github|gitignore|mvn)|[A-Z]+(\\.md)?"
              + "|balsa|bin|docs|examples|mvnw(\\.cmd)?|packaging|pom\\.xml");
  private static final Set<String> BINARY_ENDINGS =
      Set.of("png", "jpg", "gif", "ico", "woff2", "jar", "gz", "zip", "jsa", "aot", "bin", "class");

  static final Path ROOT = findRoot();
  static final List<Source> FILES = read(ROOT);

  private Tree() {}

  static List<Source> java() {
    return FILES.stream().filter(Source::isJava).toList();
  }

  /** The modules that the root pom lists. */
  static List<String> modules() {
    return Poms.modules(file("pom.xml"));
  }

  static Source file(String path) {
    return FILES.stream()
        .filter(source -> source.path().equals(path))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("no " + path + " in " + ROOT));
  }

  private static Path findRoot() {
    Path folder = Path.of("").toAbsolutePath();
    while (!Files.exists(folder.resolve("mvnw"))) {
      folder = folder.getParent();
      if (folder == null) {
        throw new IllegalStateException("no mvnw above " + Path.of("").toAbsolutePath());
      }
    }
    return folder;
  }

  static List<Source> read(Path root) {
    List<Source> files = new ArrayList<>();
    try {
      Files.walkFileTree(root, new Reader(root, files));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    files.sort(Comparator.comparing(Source::path));
    return List.copyOf(files);
  }

  private static final class Reader extends SimpleFileVisitor<Path> {
    private final Path root;
    private final List<Source> files;

    Reader(Path root, List<Source> files) {
      this.root = root;
      this.files = files;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
      String name = folder.equals(root) ? "" : folder.getFileName().toString();
      return SKIPPED_FOLDERS.contains(name) || isStray(folder)
          ? FileVisitResult.SKIP_SUBTREE
          : FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
      String path = root.relativize(file).toString().replace('\\', '/');
      String ending = path.substring(path.lastIndexOf('.') + 1);
      if (attributes.isRegularFile() && !isStray(file) && !BINARY_ENDINGS.contains(ending)) {
        files.add(Source.of(path, Files.readString(file)));
      }
      return FileVisitResult.CONTINUE;
    }

    private boolean isStray(Path entry) {
      return root.equals(entry.getParent())
          && !KNOWN_IN_ROOT.matcher(entry.getFileName().toString()).matches()
          && !Files.exists(entry.resolve("pom.xml"));
    }
  }
}
