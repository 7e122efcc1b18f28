package dev.balsa.internal.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Member;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.log.directory.FencedDirectory;
import dev.balsa.testing.Await;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a member rejoins, and that it logs why, without advising a rejoin. */
@FaultsTest
class OpenedDirectoryTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "identity.*, true, its identity files are missing",
    "identity.*, false, its identity is corrupt: identity",
    "*.segment, true, its log is missing",
    "*.segment, false, its log is corrupt: "
  })
  void logsWhatIsDamaged(String glob, boolean deletes, String cause) throws IOException {
    close(open());
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, glob)) {
      for (Path file : files) {
        if (deletes) {
          Files.delete(file);
        } else {
          Files.writeString(file, "x".repeat(16 << 10));
        }
      }
    }

    assertThat(rejoin()).doesNotContain("--rejoin").contains(cause);
  }

  @Test
  void logsWhoHasFencedTheDirectory() throws IOException {
    OpenedDirectory opened = open();
    opened.directory().fence(new FencedDirectory(FencedDirectory.Cause.OLD_COPY, 2));
    close(opened);

    assertThat(rejoin()).doesNotContain("--rejoin").contains("fenced by member 2: it is a stale");
  }

  /** No other member is running, so the decision rests on the directory alone. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11})
  void movesDataAsideOnlyIfTheLatestConfigurationHasAnotherVoter(int run) throws IOException {
    List<Configuration> choices =
        List.of(
            new Configuration(List.of(1L)),
            new Configuration(List.of(1L), List.of(), List.of(2L), List.of(), List.of()),
            new Configuration(List.of(1L, 2L)),
            new Configuration(List.of(2L), List.of(), List.of(1L), List.of(), List.of()));
    Configuration latest = choices.get(run % choices.size());
    SplittableRandom random = new SplittableRandom(Seeds.FIRST + run);
    OpenedDirectory opened = open();
    int count = random.nextInt(1, 5);
    for (int index = 1; index <= count; index++) {
      Configuration next = index == count ? latest : choices.get(random.nextInt(choices.size()));
      opened.log().append(new HardState(1, HardState.NONE), List.of(Entry.of(index, 1, next)));
      opened.log().sync();
    }
    int damage = run / choices.size();
    if (damage == 0) {
      opened.directory().fence(new FencedDirectory(FencedDirectory.Cause.OLD_COPY, 2));
    }
    close(opened);
    if (damage == 1) {
      Files.delete(directory.resolve("identity.a"));
      Files.delete(directory.resolve("identity.b"));
    } else if (damage == 2) {
      try (RandomAccessFile file =
          new RandomAccessFile(directory.resolve("0000000001.segment").toFile(), "rw")) {
        file.write(new byte[8]);
      }
    }

    if (latest.voters().contains(2L)) {
      close(open());
      assertThat(directory.resolve("lost-1")).isDirectory();
    } else {
      assertThatThrownBy(() -> close(open())).isInstanceOf(BalsaStartException.class);
      assertThat(directory.resolve("lost-1")).doesNotExist();
    }
  }

  private OpenedDirectory open() {
    List<Member> members = List.of(new Member(1, "127.0.0.1", 1), new Member(2, "127.0.0.1", 2));
    return OpenedDirectory.of(MemberConfig.of(members).rejoining().directory(directory), 1);
  }

  private static void close(OpenedDirectory opened) throws IOException {
    opened.log().close();
    opened.directory().close();
  }

  /** Opens the directory, and returns the line that announces the rejoin. */
  private String rejoin() throws IOException {
    List<String> lines = new CopyOnWriteArrayList<>();
    Handler handler =
        new Handler() {
          @Override
          public void publish(LogRecord line) {
            if (line.getMessage().contains(String.valueOf(directory.getFileName()))) {
              lines.add(line.getMessage());
            }
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    Logger logger = Logger.getLogger(OpenedDirectory.class.getPackageName());
    logger.addHandler(handler);
    try {
      close(open());
      Await.until("the rejoin is logged", () -> !lines.isEmpty());
      return lines.getFirst();
    } finally {
      logger.removeHandler(handler);
    }
  }
}
