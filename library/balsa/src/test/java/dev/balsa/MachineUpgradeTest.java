package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.balsa.exception.RejectedException;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.node.NodeStatus;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that new commands are blocked until all members support them. */
@SystemTest
class MachineUpgradeTest {
  @TempDir Path directory;
  private final Map<Integer, EmbeddedMember> running = new TreeMap<>();
  private MemberConfig cluster;

  enum Old {
    INCREMENT
  }

  enum New {
    INCREMENT,
    NEGATE
  }

  /** The base class for two versions of the same state machine. */
  abstract static class Tally {
    long sum;

    public Long save() {
      return sum;
    }

    public void load(Long saved) {
      sum = saved;
    }

    public String name() {
      return "Tally";
    }
  }

  static final class OldTally extends Tally implements Machine<Old, Long, Long> {
    @Override
    public Long apply(Old command) {
      return ++sum;
    }
  }

  static final class NewTally extends Tally implements Machine<New, Long, Long> {
    @Override
    public Long apply(New command) {
      sum = command == New.INCREMENT ? sum + 1 : -sum;
      return sum;
    }
  }

  @BeforeEach
  void makeCluster() throws Exception {
    cluster = Clusters.of(3).observing(new StableLeader());
  }

  /** Starts or restarts a member with the given application version. */
  private EmbeddedMember start(int member, MemberConfig program) throws Exception {
    EmbeddedMember before = running.get(member);
    if (before != null) {
      before.close();
    }
    EmbeddedMember balsa = program.directory(directory.resolve("member-" + member)).start(member);
    running.put(member, balsa);
    assertThat(running.size() == 1 || balsa.waitUntilReady(Await.TIMEOUT)).isTrue();
    return balsa;
  }

  @AfterEach
  void closeAll() {
    running.values().forEach(EmbeddedMember::close);
  }

  private static void assertHeldBack(EmbeddedMember balsa, New command, String reason) {
    assertThatExceptionOfType(RejectedException.class)
        .isThrownBy(() -> balsa.machine(NewTally.class).apply(command))
        .withMessageMatching(
            "member [12] "
                + reason
                + " "
                + command
                + " of the state machine Tally: upgrade or remove that member")
        .satisfies(rejected ->
            assertThat(rejected.reason()).isEqualTo(RejectedException.Reason.UNSUPPORTED));
  }

  /** Applies a command as soon as all members have announced support for it. */
  private static long applied(EmbeddedMember balsa, New command) {
    AtomicLong result = new AtomicLong();
    Await.until(
        "all members support " + command,
        () -> {
          try {
            result.set(balsa.machine(NewTally.class).apply(command));
            return true;
          } catch (RejectedException notYet) {
            assertThat(notYet.reason()).isEqualTo(RejectedException.Reason.UNSUPPORTED);
            return false;
          }
        });
    return result.get();
  }

  @Test
  void newCommandWaitsForLastMember() throws Exception {
    MemberConfig older = cluster.machine(OldTally::new);
    MemberConfig newer = cluster.machine(NewTally::new);
    for (int member = 1; member <= 3; member++) {
      start(member, older);
    }
    assertThat(running.get(1).machine(OldTally.class).apply(Old.INCREMENT)).isEqualTo(1);
    EmbeddedMember three = start(3, newer);
    assertThat(three.machine(NewTally.class).apply(New.INCREMENT)).isEqualTo(2);
    assertHeldBack(three, New.NEGATE, "runs an application version that does not support");
    start(2, newer);
    assertHeldBack(three, New.NEGATE, "runs an application version that does not support");
    assertThat(running.get(1).machine(OldTally.class).apply(Old.INCREMENT)).isEqualTo(3);
    start(1, newer);
    assertThat(applied(three, New.NEGATE)).isEqualTo(-3);
    assertThat(applied(running.get(1), New.NEGATE)).isEqualTo(3);
  }

  @Test
  void newStateMachineWaitsForLastMember() throws Exception {
    MemberConfig newer = cluster.machine(NewTally::new);
    for (int member = 1; member <= 3; member++) {
      start(member, cluster);
    }
    // A member that has not announced its commands is awaited for one request timeout.
    EmbeddedMember three = start(3, newer.settings(Clusters.withRequestTimeout(15_000)));
    assertHeldBack(three, New.INCREMENT, "has not announced support for");
    for (int member = 1; member <= 2; member++) {
      EmbeddedMember older = running.get(member);
      older.value("still", String.class).set("running");
      assertThat(older.raftNode().status().phase()).isEqualTo(NodeStatus.Phase.RUNNING);
      start(member, newer);
    }
    assertThat(applied(three, New.INCREMENT)).isEqualTo(1);
  }

  @Test
  void witnessDoesNotBlockCommands() throws Exception {
    MemberConfig program = cluster.machine(OldTally::new);
    EmbeddedMember one = start(1, program);
    EmbeddedMember two = start(2, program);
    assertThat(start(3, program.witness()).raftNode().status().witness()).isTrue();
    assertThat(one.machine(OldTally.class).apply(Old.INCREMENT)).isEqualTo(1);
    assertThat(two.machine(OldTally.class).apply(Old.INCREMENT)).isEqualTo(2);
  }
}
