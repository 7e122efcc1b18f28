package dev.balsa.cli.hostile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.cli.hostile.AttackResult.Service;
import dev.balsa.testing.Sources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class AttackTest {
  private final Attack attack = new Attack("example", Count.STALLS, 10, _ -> {}).orLimit("memory");

  @Test
  void namesSelectAttacks() {
    assertThat(Attack.parse("keys, streams"))
        .map(Attack::toString)
        .containsExactly("keys", "streams");
    assertThatThrownBy(() -> Attack.parse("keys,stream"))
        .hasMessageContainingAll("unknown attack 'stream'", "reset-streams");
  }

  @Test
  void everyAttackHasOneNameAndIsDocumented() throws IOException {
    List<String> names = Attack.parse("all").stream().map(each -> "{@code " + each + "}").toList();

    assertThat(names).doesNotHaveDuplicates();
    Path page = Sources.root().resolve("cli/src/test/java/dev/balsa/cli/hostile/package-info.java");
    assertThat(Files.readString(page).replaceAll("\\s*\n \\*\\s*", " ")).contains(names);
  }

  @Test
  void anAttackMustReachItsGoalOrItsLimit() {
    assertThat(violations(10, Map.of(), List.of())).isEmpty();
    assertThat(violations(9, Map.of("memory", 1L), List.of())).isEmpty();
    assertThat(violations(9, Map.of("quota", 1L), List.of()))
        .containsExactly("the attack did not reach 10 stalls or a limit in [memory]");
  }

  @Test
  void oneFailedOperationIsAViolation() {
    assertThat(violations(10, Map.of(), List.of("no response")))
        .containsExactly("put failed 1 of 100 times, first with: no response");
  }

  private List<String> violations(long stalls, Map<String, Long> limits, List<String> errors) {
    var puts = Map.of(Operation.PUT, new Service(99, errors, Duration.ZERO));
    var counts = Map.of(Count.STALLS, stalls, Count.REQUESTS, 1000L);
    return new AttackResult(attack, Duration.ZERO, counts, limits, puts, 0, "", List.of())
        .violations();
  }
}
