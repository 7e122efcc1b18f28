package dev.balsa.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.core.ClusterLevel;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.log.directory.DataDirectoryException;
import dev.balsa.log.directory.DirectorySummary;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SystemTest
class IsolationTest {
  @TempDir Path root;

  @ParameterizedTest
  @ValueSource(strings = {"bundled", "shared"})
  void undeployingLeavesNoThreadFileOrClassLoader(String balsa) throws Exception {
    run(Container.class, balsa, root.toRealPath().toString());
  }

  @Test
  @SuppressWarnings("unchecked") // The class is Intruder.
  void secondUserInTheProcessIsRejectedAndLeavesTheLock() throws Exception {
    Path data = root.resolve("data");
    try (BalsaMember member = start(data, Ports.reserve());
        URLClassLoader other = Container.withOwnBalsa()) {
      assertThat(member.waitUntilReady(Await.TIMEOUT)).isTrue();
      Path alias = Files.createSymbolicLink(root.resolve("alias"), data);
      // Like a bind mount, this gives the lock file a second real path.
      Path linked = Files.createDirectory(root.resolve("linked"));
      Files.createLink(linked.resolve("lock"), data.resolve("lock"));
      var foreign =
          (BiFunction<Path, Integer, List<String>>)
              other.loadClass(Intruder.class.getName()).getConstructor().newInstance();

      List<String> outcomes = new ArrayList<>();
      for (Path path : List.of(data, alias, linked)) {
        outcomes.addAll(new Intruder().apply(path, Ports.reserve()));
        outcomes.addAll(foreign.apply(path, Ports.reserve()));
      }
      member.backUp(root.resolve("backup"));

      run(LockProbe.class, data.resolve("lock").toString());
      assertThat(outcomes).containsOnly("DIRECTORY_LOCKED", "Locked");
    }
    start(data, Ports.reserve()).close();
  }

  private static BalsaMember start(Path directory, int port) {
    return Balsa.builder().members("127.0.0.1:" + port).id(1).directory(directory).start();
  }

  /** Tries to start a member in a directory and to inspect it, and returns both outcomes. */
  public static final class Intruder implements BiFunction<Path, Integer, List<String>> {
    @Override
    public List<String> apply(Path directory, Integer port) {
      List<String> outcomes = new ArrayList<>();
      try {
        start(directory, port).close();
        outcomes.add("started");
      } catch (RuntimeException e) {
        outcomes.add(e instanceof BalsaStartException start ? start.kind().name() : e.toString());
      }
      try {
        outcomes.add(DirectorySummary.at(directory, 1, 1, ClusterLevel.LATEST).toString());
      } catch (DataDirectoryException e) {
        outcomes.add(e.problem().getClass().getSimpleName());
      } catch (IOException | RuntimeException e) {
        outcomes.add(e.toString());
      }
      return outcomes;
    }
  }

  /** A program that fails if it can lock a file. */
  static final class LockProbe {
    private LockProbe() {}

    public static void main(String[] args) throws IOException {
      try (FileChannel file = FileChannel.open(Path.of(args[0]), StandardOpenOption.WRITE)) {
        if (file.tryLock() != null) {
          throw new AssertionError("the member has lost its lock");
        }
      }
    }
  }

  private void run(Class<?> program, String... arguments) throws Exception {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:SoftRefLRUPolicyMSPerMB=0",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName()));
    command.addAll(List.of(arguments));
    Path output = root.resolve("output");
    Process process =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertThat(process.waitFor()).as(Files.readString(output)).isZero();
    } finally {
      process.destroyForcibly();
    }
  }
}
