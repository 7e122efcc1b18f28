package dev.balsa.launcher.hostile;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Plays all cases, one after the other, and counts. The report is one that {@code .ci/run} adds up
 * with those of the other tests.
 *
 * <p>Arguments: the root of the checkout, whose program has been built, and names of cases if not
 * all are wanted.
 */
public final class HostileSurroundings {
  private static final String READ_ONLY = "read-only checkout";

  private final Path root;
  private final Path work;
  private int passed;
  private int failed;
  private int skipped;

  private HostileSurroundings(Path root, Path work) {
    this.root = root;
    this.work = work;
  }

  private interface Case {
    void play(Place place) throws IOException, InterruptedException, CaseFailed;
  }

  /** Ends with 0 if no case failed. */
  public static void main(String[] args) throws IOException, InterruptedException {
    Path root = Path.of(args[0]);
    List<String> wanted = List.of(args).subList(1, args.length);
    Map<String, Case> cases = new LinkedHashMap<>();
    cases.put("small heap", Cases::smallHeap);
    cases.put("few descriptors", Cases::fewDescriptors);
    cases.put("console that is never read", Cases::consoleThatIsNeverRead);
    cases.put("no locale", Cases::noLocale);
    cases.put(READ_ONLY, Cases::readOnlyCheckout);
    Path work = Files.createTempDirectory("balsa hostile ü");
    Files.setPosixFilePermissions(work, PosixFilePermissions.fromString("rwxr-xr-x"));
    HostileSurroundings run = new HostileSurroundings(root, work);
    long begun = System.nanoTime();
    for (Map.Entry<String, Case> each : cases.entrySet()) {
      if (wanted.isEmpty() || wanted.contains(each.getKey())) {
        run.play(each.getKey(), each.getValue());
      }
    }
    run.report();
    System.out.printf(
        "%d passed, %d failed, %d skipped, %d s%n",
        run.passed, run.failed, run.skipped, seconds(begun));
    if (run.failed > 0) {
      System.out.println("The output of the members is in " + work);
      System.exit(1);
    }
    deleteAll(work);
  }

  private void play(String name, Case played) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    Path own = Files.createDirectory(work.resolve(name));
    Path launcher = root.resolve("balsa");
    List<String> before = new ArrayList<>();
    if (name.equals(READ_ONLY)) {
      if (isAdministrator()) {
        String tool = "setpriv";
        // In CI the case runs, and fails, without the tool.
        if (!isOnPath(tool) && !"true".equals(System.getenv("CI"))) {
          skipped++;
          System.out.printf("skip  %s: the program %s is missing%n", name, tool);
          return;
        }
        // Permissions do not bind an administrator, so another user starts the copy.
        before.addAll(List.of(tool, "--reuid=65534", "--regid=65534", "--clear-groups"));
      }
      launcher = copyWithoutWriting(own.resolve("a copy")).resolve("balsa");
    }
    try (Place place = new Place(before, launcher, own.resolve("földer of its own"))) {
      played.play(place);
      passed++;
      System.out.printf("ok    %s, %d s%n", name, seconds(begun));
    } catch (CaseFailed | IOException e) {
      failed++;
      System.out.printf("FAIL  %s: %s%n", name, e.getMessage());
    }
  }

  /**
   * Copies the files that the launcher reads, with new times as {@code cp -r} does, and locks it.
   */
  private Path copyWithoutWriting(Path copy) throws IOException {
    Set<String> left = Set.of(".git", "test");
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes)
              throws IOException {
            String path = root.relativize(folder).toString();
            boolean built = path.startsWith("target") && !"target/launcher".startsWith(path);
            if (left.contains(folder.getFileName().toString())
                || path.endsWith("/target")
                || (built && !path.startsWith("target/launcher"))) {
              return FileVisitResult.SKIP_SUBTREE;
            }
            Files.createDirectories(copy.resolve(path));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Path target = Files.copy(file, copy.resolve(root.relativize(file).toString()));
            String mode = Files.isExecutable(file) ? "r-xr-xr-x" : "r--r--r--";
            Files.setPosixFilePermissions(target, PosixFilePermissions.fromString(mode));
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path folder, IOException failure)
              throws IOException {
            Files.setPosixFilePermissions(
                copy.resolve(root.relativize(folder).toString()),
                PosixFilePermissions.fromString("r-xr-xr-x"));
            return FileVisitResult.CONTINUE;
          }
        });
    return copy;
  }

  private static boolean isAdministrator() {
    return "root".equals(System.getProperty("user.name"));
  }

  private static boolean isOnPath(String program) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":", -1))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }

  private void report() throws IOException {
    Path report =
        root.resolve("testing/launcher/target/surefire-reports/TEST-hostile-surroundings.xml");
    Files.createDirectories(report.getParent());
    Files.writeString(
        report,
        """
        <testsuite name="hostile surroundings" tests="%d" errors="0" failures="%d" skipped="%d">
        </testsuite>
        """
            .formatted(passed + failed + skipped, failed, skipped));
  }

  private static long seconds(long begunNanos) {
    return (System.nanoTime() - begunNanos) / 1_000_000_000;
  }

  private static void deleteAll(Path folder) throws IOException {
    List<Path> all;
    try (Stream<Path> files = Files.walk(folder)) {
      all = files.toList();
    }
    for (Path file : all) {
      if (Files.isDirectory(file)) {
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
      }
    }
    for (Path file : all.reversed()) {
      Files.delete(file);
    }
  }
}
