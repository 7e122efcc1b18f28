package dev.balsa.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Records a cache of classes that are read, verified and linked, so that each start takes less. The
 * main method makes that of {@code ./balsa etcd} when it is first asked for: a cache fits one
 * collector, and a server needs other classes than a short command.
 *
 * <p>Arguments: as for {@link ProgramBuild}, and then the option that chooses the collector.
 */
public final class CacheBuild {
  private static final String CACHE = "balsa.aot";

  private CacheBuild() {}

  /** Ends with 1 and a message if the folder cannot be written. */
  public static void main(String[] args) throws InterruptedException {
    Path root = Path.of(args[0]);
    Path folder = root.resolve("target/launcher/etcd");
    String jar = folder.resolveSibling("balsa.jar").toString();
    new SingleBuild("the server's cache", folder.resolve(CACHE))
        .run(
            root,
            args[1],
            args[2].equals("terminal"),
            progress ->
                record(folder, progress, args[3], "-cp", jar, "dev.balsa.cli.etcd.TrainingRun"));
  }

  /**
   * Starting works without the cache, only slower; so a failure is not one of the build. The file
   * is moved into place when complete, so that no JVM maps half of it.
   *
   * @param training the arguments of Java for the run that is recorded
   */
  static void record(Path folder, Progress progress, String... training)
      throws IOException, InterruptedException {
    progress.begin("preparing quick starts");
    Path cache = folder.resolve(CACHE);
    Path fresh = folder.resolve(CACHE + ".part");
    Files.deleteIfExists(cache);
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=deny",
                "-XX:AOTCacheOutput=" + fresh));
    command.addAll(List.of(training));
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("cache.log").toFile())
            .start();
    if (process.waitFor() == 0 && Files.exists(fresh)) {
      Files.move(fresh, cache, StandardCopyOption.ATOMIC_MOVE);
    }
  }
}
