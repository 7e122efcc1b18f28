package dev.balsa.cli.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.cli.Run;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckHistoryCommandTest {
  private static final String WRITTEN =
      """
      INFO  jepsen.util - 0\t:invoke\t:write\t3
      INFO  jepsen.util - 0\t:ok\t:write\t3
      """;

  @TempDir Path directory;

  private Path file(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }

  private static String read(String seen) {
    return "INFO  jepsen.util - 1\t:invoke\t:read\tnil\nINFO  jepsen.util - 1\t:ok\t:read\t" + seen;
  }

  @Test
  void acceptsLinearizableHistory() throws IOException {
    Path good = file("good.log", WRITTEN + read("3"));
    Run run = Run.of("check-history", good.toString());
    assertThat(run.code()).as(run.err()).isZero();
    assertThat(run.out().strip()).isEqualTo(good + ": linearizable: 2 operations");
    assertThat(run.err()).isEmpty();
  }

  @Test
  void violationExitsWith1AndIsReported() throws IOException {
    Path good = file("good.log", WRITTEN + read("3"));
    Path stale = file("stale.log", WRITTEN + read("nil"));
    Run run = Run.of("check-history", good.toString(), stale.toString());
    assertThat(run.code()).isEqualTo(1);
    assertThat(run.out())
        .contains(good + ": linearizable")
        .contains(stale + ": not-linearizable: no order")
        .contains("Read[seen=nothing]");
    assertThat(run.err())
        .contains(
            "1 of 2 histories is not linearizable.", "balsa faq a-history-is-not-linearizable");
  }

  @Test
  void reportsKeyOfViolation() throws IOException {
    Path stale =
        file(
            "stale.txt",
            """
            {:process 0, :type :invoke, :f :put, :key "a", :value "3"}
            {:process 0, :type :ok, :f :put, :key "a", :value "3"}
            {:process 0, :type :invoke, :f :get, :key "a", :value nil}
            {:process 0, :type :ok, :f :get, :key "a", :value "4"}
            """);
    Run run = Run.of("check-history", "--json", stale.toString());
    assertThat(run.code()).isEqualTo(1);
    assertThat(run.out())
        .contains("\"verdict\":\"not-linearizable\"", "\"operations\":2", "key a: no order");
  }

  @Test
  void unreadableFileExitsWith2AndOthersAreChecked() throws IOException {
    Path good = file("good.log", WRITTEN);
    Path strange = file("strange.log", WRITTEN + "and so on");
    Path binary = Files.write(directory.resolve("binary.log"), new byte[] {(byte) 0xe9, 10});
    Path huge = directory.resolve("huge.log");
    try (RandomAccessFile sparse = new RandomAccessFile(huge.toFile(), "rw")) {
      sparse.setLength(CheckHistoryCommand.FILE_BYTES_MAX + 1);
    }
    Run run =
        Run.of(
            "check-history",
            strange.toString(),
            binary.toString(),
            huge.toString(),
            directory.resolve("none.log").toString(),
            directory.toString(),
            good.toString());
    assertThat(run.code()).isEqualTo(2);
    assertThat(run.out())
        .contains(strange + ": unreadable: line 3 has an unrecognized format: and so on")
        .contains(binary + ": unreadable: " + binary + " is not valid UTF-8 text")
        .contains(huge + ": unreadable: " + huge + " is larger than 65536 KiB")
        .contains("none.log: unreadable: no such file")
        .contains(directory + ": unreadable: ")
        .contains(good + ": linearizable");
    assertThat(run.err()).contains("5 of 6 histories are not linearizable or cannot be read.");
  }

  @Test
  void invisibleCharactersChangeNoVerdict() throws IOException {
    String text = "\uFEFF" + WRITTEN.replace("\n", "\t\r\n  ") + read("3 ").replace("  ", " ");
    for (String encoding : List.of("UTF-8", "UTF-16LE")) {
      Path file = Files.write(directory.resolve("a.log"), text.getBytes(encoding));
      assertThat(Run.of("check-history", file.toString()).out()).contains(": linearizable: 2");
    }
  }

  @Test
  void historyThatIsNotUnderstoodGetsNoVerdict() throws IOException {
    String get = "{:process 0, :type :invoke, :f :get, :key \"a\", :value nil}\n";
    String got = "{:process 0, :type :ok, :f :get, :key \"a\", :value \"\"}\n";
    for (String text :
        List.of(
            "",
            WRITTEN + read("3 # fine"),
            WRITTEN + read("3,"),
            WRITTEN + read("[1 3]"),
            WRITTEN + read(":timed-out"),
            WRITTEN + get,
            get + got.replace("\"a\"", "\"b\""),
            get + got.replace("}", ", :node \"n1\"}"))) {
      assertThat(Run.of("check-history", file("a.log", text).toString()).out())
          .as(text)
          .contains(": unreadable: ");
    }
  }
}
