package dev.balsa.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Member;
import dev.balsa.log.directory.FencedDirectory;
import dev.balsa.testing.Await;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a member logs why it rejoins, without advising a rejoin. */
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
