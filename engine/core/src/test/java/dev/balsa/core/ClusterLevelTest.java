package dev.balsa.core;

import static dev.balsa.core.OneServer.ok;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how the leader raises the cluster level, and that nothing lowers it. */
class ClusterLevelTest {
  private static final List<Long> NONE = List.of();
  private static final List<Long> THREE = List.of(1L, 2L, 3L);

  private static List<String> raise(OneServer server, long id, int level) {
    return server.on(new Event.RaiseLevel(id, level));
  }

  /** Makes the leader's log durable on itself and on the given followers. */
  private static List<String> replicate(OneServer server, long... followers) {
    server.persisted();
    Message[] responses = new Message[followers.length];
    long last = server.raft().lastIndex();
    for (int i = 0; i < followers.length; i++) {
      responses[i] = ok(followers[i], 1, 1, last - 1, last);
    }
    return server.receive(responses);
  }

  @Test
  void raiseIsOneEntryWithTheSameMembers() {
    OneServer server = OneServer.of(3).settled();
    assertThat(raise(server, 1, 2))
        .contains("proposed #1 at=2/1", "configuration at=2 voters=[1, 2, 3] level=2");
    replicate(server, 2);
    assertThat(server.raft().commitIndex()).isEqualTo(2);
    assertThat(server.raft().lastIndex()).isEqualTo(2);
  }

  @Test
  void onlyLeaderThatHasCommittedInItsTermRaises() {
    assertThat(raise(OneServer.of(3), 1, 2)).contains("refused #1 not-leader leader=none");
    assertThat(raise(OneServer.of(3, 1).leader(), 1, 2)).contains("refused #1 not-ready leader=1");
  }

  @Test
  void levelIsReportedAsReachedOnlyOnceCommittedAndNeverDecreases() {
    OneServer server = OneServer.of(3).settled();
    raise(server, 1, 3);
    assertThat(raise(server, 2, 3)).contains("refused #2 change-in-progress leader=1");
    replicate(server, 2);
    assertThat(raise(server, 3, 3)).contains("refused #3 no-change leader=1");
    assertThat(raise(server, 4, 2)).contains("refused #4 no-change leader=1");
  }

  @Test
  void raiseAndMembershipChangeExcludeEachOther() {
    OneServer server = OneServer.of(3).settled();
    raise(server, 1, 2);
    assertThat(server.change(2, THREE, List.of(4L)))
        .contains("refused #2 change-in-progress leader=1");
    replicate(server, 2);
    server.change(3, List.of(1L, 2L, 3L, 4L), NONE);
    replicate(server, 2);
    assertThat(server.raft().status().configurationIsCommitted()).isTrue();
    assertThat(raise(server, 4, 3)).contains("refused #4 change-in-progress leader=1");
  }

  @Test
  void leaderThatTransfersLeadershipOrHasNoSpaceDoesNotRaise() {
    OneServer leaving = OneServer.of(3).settled();
    leaving.on(new Event.TransferLeadership(1, 2));
    assertThat(raise(leaving, 2, 2)).anyMatch(line -> line.startsWith("refused #2 handing-over"));
    OneServer full = OneServer.of(3).settled();
    assertThat(full.on(new Event.DiskFull(0), new Event.RaiseLevel(1, 2)))
        .anyMatch(line -> line.startsWith("refused #1 no-space"));
  }

  @Test
  void everyStepOfAChangeKeepsTheLevel() {
    Configuration stable = new Configuration(THREE).withLevel(5);
    MembershipTarget target = MembershipTarget.from(stable).replacing(3, 4, "host:1");
    Configuration staging = target.firstStep(stable);
    Configuration joint = MembershipTarget.joint(staging);
    assertThat(List.of(staging, joint, MembershipTarget.afterJoint(joint)))
        .allMatch(step -> step.level() == 5);
  }

  @Test
  void truncationRevertsARaise() {
    OneServer server = OneServer.of(3, 1);
    Entry raise = Entry.of(2, 1, new Configuration(THREE).withLevel(2));
    server.receive(OneServer.append(2, 1, 1, 1, 1, 1, raise));
    assertThat(server.raft().configuration().level()).isEqualTo(2);
    server.receive(OneServer.append(3, 2, 1, 1, 1, 1, OneServer.entry(2, 2)));
    assertThat(server.raft().configuration().level()).isEqualTo(ClusterLevel.FIRST);
  }

  @Test
  void levelIsTheFirstByteAndChangesNoOther() {
    Configuration first = new Configuration(THREE);
    byte[] expected = ConfigurationCodec.encode(first).toArray();
    for (int level = ClusterLevel.FIRST; level <= ClusterLevel.TEST; level++) {
      expected[0] = (byte) level;
      assertThat(ConfigurationCodec.encode(first.withLevel(level)).toArray()).isEqualTo(expected);
      assertThat(ConfigurationCodec.decode(Bytes.wrap(expected)).level()).isEqualTo(level);
    }
    assertThatThrownBy(() -> first.withLevel(0)).hasMessageContaining("from 1 to 127");
    assertThatThrownBy(() -> first.withLevel(128)).hasMessageContaining("from 1 to 127");
  }
}
