package dev.balsa.cli.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.cli.Main;
import dev.balsa.faults.Launch;
import dev.balsa.faults.MemberCommand;
import dev.balsa.faults.hostile.Attack;
import dev.balsa.faults.hostile.AttackResult;
import dev.balsa.faults.hostile.HostileRun;
import dev.balsa.testing.Await;
import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.Sources;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Attacks one member briefly. {@code .ci/acceptance hostile} runs all attacks on three. */
@SystemTest
class HostileRunTest {
  private final List<String> program =
      Launch.java(Main.class, "@" + Sources.root().resolve("bin/server.options"), "-Xmx128m")
          .with("etcd");

  @TempDir Path directory;

  @Test
  void secondClientIsServedDuringEachAttack() throws Exception {
    Prerequisites.require(HostileRun.hasOwnAddress(), "the attacker needs the address 127.0.0.2");

    List<AttackResult> results =
        run(
            MemberCommand.etcd(program),
            "unread-ranges,trailing-data,streams,unread-watchers,large-writes,expensive-writes");

    assertThat(results)
        .as(HostileCheck.text(results, Map.of()))
        .allMatch(result -> result.violations().isEmpty());
    assertThat(results.getFirst().limits()).containsKey("memory");
  }

  @Test
  void reportsAMemberThatLosesItsData() throws Exception {
    MemberCommand forgetful =
        MemberCommand.etcd(
            program,
            List.of(),
            (process, _) ->
                process
                    .command()
                    .replaceAll(
                        word -> word.startsWith("--data-dir") ? word + UUID.randomUUID() : word));

    assertThat(HostileCheck.text(run(forgetful, "unread-acks"), Map.of()))
        .containsPattern("FAILED unread-acks +\\d+")
        .containsPattern("member 1 lost \\d+ acknowledged writes");
  }

  private List<AttackResult> run(MemberCommand command, String attacks)
      throws IOException, InterruptedException {
    int ttlSeconds = (int) Await.TIMEOUT.toSeconds();
    try (HostileRun run = new HostileRun(1, command, directory, Long.MAX_VALUE, ttlSeconds)) {
      return run.attack(Attack.parse(attacks), Duration.ofSeconds(1), _ -> {});
    }
  }
}
