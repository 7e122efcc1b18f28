package dev.balsa.bench.far;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.bench.far.Conditions.SlowSyncs;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

class ConditionOptionsTest {
  private static Conditions parse(Scenario scenario, String... args) {
    return CommandLine.populateCommand(new ConditionOptions(), args).applyTo(scenario.standard());
  }

  @Test
  void optionsReplaceOnlyTheirOwnConditions() {
    assertThat(parse(Scenario.FULL_LINK, "--round-trip=80ms"))
        .isEqualTo(Conditions.network(80, 100_000_000));
    assertThat(parse(Scenario.FULL_LINK, "--round-trip=0", "--link-rate=unlimited"))
        .isEqualTo(Conditions.LOCAL);
    assertThat(parse(Scenario.PUT, "--link-rate=2.5Gbit", "--sync=500us", "--slow-syncs=0.5:1s"))
        .isEqualTo(
            Conditions.network(40, 2_500_000_000L)
                .withSyncs(Duration.ofNanos(500_000), new SlowSyncs(0.5, Duration.ofSeconds(1))));
  }

  @Test
  void onlyTheGivenShareOfSyncsIsSlow() {
    Conditions conditions = parse(Scenario.TAIL, "--slow-syncs=2%:50ms");
    assertThat(conditions).isEqualTo(Scenario.SLOW_SYNCS.standard());
    assertThat(conditions.syncNanos(0.019)).isEqualTo(50_000_000);
    assertThat(conditions.syncNanos(0.021)).isEqualTo(5_000_000);
  }

  @ParameterizedTest
  @CsvSource({
    "--round-trip=40, such as 40ms",
    "--round-trip=-1ms, such as 40ms",
    "--sync=2s, from 0ms to 1s",
    "--link-rate=100mb, from 1mbit",
    "--link-rate=0mbit, or unlimited",
    "--slow-syncs=2%, SHARE:TIME",
    "--slow-syncs=2:50ms, a share up to 1",
  })
  void invalidValueIsRejectedWithTheExpectedForm(String option, String advice) {
    assertThatThrownBy(() -> parse(Scenario.PUT, option))
        .isInstanceOf(ParameterException.class)
        .hasMessageContainingAll(option.substring(0, option.indexOf('=')), advice);
  }
}
