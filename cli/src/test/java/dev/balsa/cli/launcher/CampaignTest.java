package dev.balsa.cli.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the results that {@code bin/campaign} reports, with a script in place of Maven. */
@SystemTest
class CampaignTest {
  /** Makes the campaign stop the part, as it does at the end of the part's time. */
  private static final String STOP = "kill $PPID; exec sleep 600";

  private static final String UNCHECKED = "Not started, or stopped before any result: servers";

  @TempDir Path directory;

  @Test
  void exitCodeDecidesForAPartThatFinishes() throws Exception {
    assertThat(campaign("exit 0")).last().asString().matches("servers +passed .*");
    assertThat(campaign("exit 1")).anyMatch(CampaignTest::isFailed).endsWith("exit code 1");
  }

  @Test
  void failureBeforeTheStopFailsTheCampaign() throws Exception {
    assertThat(campaign("echo 'FAIL seed 2'; echo 'ok   7 passed'; " + STOP))
        .anyMatch(CampaignTest::isFailed)
        .endsWith("exit code 1");
  }

  @Test
  void stoppedPartShowsItsLastResult() throws Exception {
    assertThat(campaign("echo 'ok   7 passed'; echo 'ok   9 passed'; echo noise; " + STOP))
        .anyMatch(line -> line.matches("servers +stopped +\\d+ s  9 passed"))
        .doesNotContain(UNCHECKED);
  }

  @Test
  void stoppedPartWithoutAResultIsUnchecked() throws Exception {
    assertThat(campaign("echo Compiling; " + STOP)).contains(UNCHECKED);
  }

  private static boolean isFailed(String line) {
    return line.matches("servers +FAILED .*");
  }

  private List<String> campaign(String maven) throws Exception {
    Checkout checkout = Checkout.make(directory.resolve("a checkout"));
    Checkout.write(checkout.root.resolve("mvnw"), "#!/bin/sh\n" + maven + "\n");
    return checkout
        .with("PATH", "/usr/bin:/bin")
        .run(checkout.root, "bash", "bin/campaign", "servers");
  }
}
