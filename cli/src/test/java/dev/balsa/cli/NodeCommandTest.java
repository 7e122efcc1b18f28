package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.internal.member.MemberConfig;
import dev.balsa.lab.nodefiles.DirectorySettings;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NodeCommandTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"0", "4", "-1"})
  void unknownNodeExitsWith2AndCreatesNothing(String number) {
    assertThat(Run.of("node", "--node", number, "--dir=" + directory).code()).isEqualTo(2);
    assertThat(directory).isEmptyDirectory();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--snapshot-every=many",
        "--snapshot-every=1",
        "--election-timeout=100",
        "--name=a"
      })
  void invalidOptionExitsWith2AndCreatesNothing(String option) {
    assertThat(Run.of("node", "--node=1", "--dir=" + directory, option).code()).isEqualTo(2);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void helpShowsDefaults() {
    assertThat(Run.of("node", "--help").out())
        .containsIgnoringWhitespaces(
            "(default: from the course profile, otherwise VARIABLE)",
            "(default: 400)",
            "(default: standard)");
  }

  @ParameterizedTest
  @SystemTest
  @CsvSource({
    "another, 6, a-data-directory-belongs-to-another-member",
    Layout.CLUSTER_NAME + ", 14, the-member-list-does-not-match"
  })
  void dataOfAnotherClusterIsRejected(String cluster, int code, String faq) {
    MemberConfig.at("127.0.0.1:" + Ports.reserve())
        .name(cluster)
        .directory(DirectorySettings.DEFAULT.layout(directory).store(1))
        .start(1)
        .close();
    Run run = Run.of("node", "--node=1", "--dir=" + directory);
    assertThat(run.code()).isEqualTo(code);
    assertThat(run.err()).contains("balsa faq " + faq);
  }
}
