package dev.balsa.node.divergence;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Configuration;
import dev.balsa.core.Effect;
import dev.balsa.core.RoleName;
import dev.balsa.node.DivergedException;
import dev.balsa.node.Divergence;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.PeerMessage.StateDiffers;
import dev.balsa.node.RecordingTransport;
import dev.balsa.node.RecordingTransport.Sent;
import dev.balsa.node.StateHash;
import dev.balsa.node.agents.Lifecycle;
import dev.balsa.node.agents.Observers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DivergenceWatchTest {
  private static final long TIMEOUT_NANOS = 400_000_000;
  private static final Configuration THREE = new Configuration(List.of(1L, 2L, 3L));

  private final RecordingTransport transport = new RecordingTransport();
  private final List<Divergence> reported = new ArrayList<>();
  private final Observers observers =
      Observers.of(event -> {
        if (event instanceof NodeEvent.Diverged(Divergence divergence)) {
          reported.add(divergence);
        }
      });
  private final Lifecycle lifecycle = new Lifecycle(1, observers);
  private final StateHashes own = new StateHashes();
  private final DivergenceDetector watch =
      new DivergenceDetector(
          NodeSettings.of(1, THREE, 1), THREE, own, transport, observers, lifecycle);

  private static PeerMessage.StateHashes hashes(long... indexesAndHashes) {
    List<StateHash> all = new ArrayList<>();
    for (int i = 0; i < indexesAndHashes.length; i += 2) {
      all.add(new StateHash(indexesAndHashes[i], indexesAndHashes[i + 1]));
    }
    return new PeerMessage.StateHashes(all);
  }

  private static Divergence divergence(
      long equalIndex, long index, @Nullable Long agreed, long... membersAndHashes) {
    TreeMap<Long, Long> hashes = new TreeMap<>();
    for (int i = 0; i < membersAndHashes.length; i += 2) {
      hashes.put(membersAndHashes[i], membersAndHashes[i + 1]);
    }
    return new Divergence(equalIndex, index, hashes, agreed);
  }

  private static Sent notification(long to, Divergence divergence) {
    return new Sent(to, new StateDiffers(divergence));
  }

  private void leads() {
    watch.changed(new Effect.RoleChanged(RoleName.LEADER, 1));
    watch.changed(new Effect.LeaderChanged(1, 1));
  }

  private void follows() {
    watch.changed(new Effect.LeaderChanged(1, 2));
  }

  private void has(long... indexesAndHashes) {
    hashes(indexesAndHashes).hashes().forEach(own::add);
  }

  @Test
  void followerReportsHashesOncePerElectionTimeout() {
    watch.afterTurn(0);
    follows();
    watch.afterTurn(1);
    assertThat(transport.taken()).isEmpty();
    has(10, 7);
    watch.afterTurn(TIMEOUT_NANOS);
    assertThat(transport.taken()).isEmpty();
    watch.afterTurn(TIMEOUT_NANOS + 1);
    watch.afterTurn(TIMEOUT_NANOS + 2);
    assertThat(transport.taken()).containsExactly(new Sent(2, hashes(10, 7)));
    watch.changed(new Effect.LeaderChanged(2, 3));
    watch.afterTurn(TIMEOUT_NANOS + 3);
    assertThat(transport.taken()).containsExactly(new Sent(3, hashes(10, 7)));
    leads();
    watch.afterTurn(9 * TIMEOUT_NANOS);
    assertThat(transport.taken()).isEmpty();
  }

  @Test
  void reportsNothingForEqualStates() {
    leads();
    has(10, 7, 20, 8);
    watch.handle(2, hashes(10, 7));
    watch.handle(3, hashes(20, 8, 30, 9));
    assertThat(transport.taken()).isEmpty();
    assertThat(reported).isEmpty();
  }

  @Test
  void notifiesAllAndStopsNoneWithoutMajority() {
    leads();
    has(10, 7, 20, 8, 30, 9);
    watch.handle(3, hashes(10, 7, 20, 66, 30, 67));
    Divergence open = divergence(10, 20, null, 1, 8, 3, 66);
    assertThat(reported).containsExactly(open);
    assertThat(transport.taken()).containsExactly(notification(3, open));
    watch.handle(2, hashes(10, 7, 20, 77));
    Divergence all = divergence(10, 20, null, 1, 8, 2, 77, 3, 66);
    assertThat(transport.taken()).containsExactly(notification(2, all), notification(3, all));
    assertThat(reported).containsExactly(open, all);
    watch.handle(2, hashes(10, 7, 20, 77));
    assertThat(reported).as("once per pair").hasSize(2);
    assertThat(open.divergedMembers()).isEmpty();
    assertThat(lifecycle.isRunning()).isTrue();
  }

  @Test
  void identifiesDivergedMemberOnceMajorityAgrees() {
    leads();
    has(10, 7, 20, 8, 30, 9);
    watch.handle(2, hashes(10, 7, 20, 8));
    watch.handle(3, hashes(10, 7, 20, 66, 30, 67));
    Divergence found = divergence(10, 20, 8L, 1, 8, 2, 8, 3, 66);
    assertThat(found.divergedMembers()).containsExactly(3L);
    assertThat(reported).containsExactly(found);
    assertThat(transport.taken()).containsExactly(notification(2, found), notification(3, found));
    assertThat(lifecycle.isRunning()).isTrue();
  }

  @Test
  void reportsOnlyNewDivergences() {
    leads();
    has(20, 8);
    watch.handle(3, hashes(20, 66));
    has(30, 9);
    watch.handle(3, hashes(30, 67));
    assertThat(reported).extracting(Divergence::index).containsExactly(20L);
    watch.handle(3, hashes(20, 8, 30, 9));
    has(40, 10);
    watch.handle(3, hashes(30, 9, 40, 68));
    assertThat(reported).extracting(Divergence::equalIndex).containsExactly(0L, 30L);
  }

  @Test
  void findsSecondDivergenceAfterUndecidedOne() {
    leads();
    has(10, 7, 20, 8);
    watch.handle(2, hashes(10, 66, 20, 67));
    assertThat(reported).hasSize(1);
    transport.taken();
    watch.handle(3, hashes(20, 77));
    Divergence all = divergence(0, 20, null, 1, 8, 2, 67, 3, 77);
    assertThat(transport.taken())
        .containsExactly(
            notification(2, divergence(0, 10, null, 1, 7, 2, 66)),
            notification(2, all),
            notification(3, all));
    assertThat(reported).hasSize(2).contains(all);
  }

  @Test
  void findsMajorityAfterFirstDifference() {
    leads();
    has(10, 7, 20, 8);
    watch.handle(3, hashes(10, 66, 20, 67));
    transport.taken();
    watch.handle(2, hashes(20, 8));
    Divergence found = divergence(0, 20, 8L, 1, 8, 2, 8, 3, 67);
    assertThat(transport.taken()).contains(notification(3, found));
  }

  @Test
  void divergedLeaderNotifiesOthersAndStops() {
    leads();
    has(10, 66);
    watch.handle(2, hashes(10, 7));
    assertThat(lifecycle.isRunning()).isTrue();
    transport.taken();
    watch.handle(3, hashes(10, 7));
    Divergence found = divergence(0, 10, 7L, 1, 66, 2, 7, 3, 7);
    assertThat(transport.taken()).containsExactly(notification(2, found), notification(3, found));
    assertThat(lifecycle.failure())
        .isInstanceOfSatisfying(
            DivergedException.class, e -> assertThat(e.divergence()).isEqualTo(found));
  }

  @Test
  void countsOnlyCurrentVoters() {
    leads();
    has(10, 7);
    watch.handle(2, hashes(10, 66));
    watch.handle(4, hashes(10, 7));
    watch.handle(5, hashes(10, 7));
    assertThat(reported).hasSize(3).allSatisfy(each -> assertThat(each.majorityHash()).isNull());
    transport.taken();
    watch.changed(
        new Effect.ConfigurationChanged(9, new Configuration(List.of(1L, 4L, 5L)), false));
    watch.handle(5, hashes(10, 7));
    Divergence found = divergence(0, 10, 7L, 1, 7, 2, 66, 4, 7, 5, 7);
    assertThat(transport.taken()).contains(notification(2, found));
  }

  @Test
  void bothMajoritiesOfAJointConfigurationMustAgree() {
    watch.changed(
        new Effect.ConfigurationChanged(
            9,
            new Configuration(
                List.of(1L, 2L, 3L), List.of(1L, 4L, 5L), List.of(), List.of(), List.of()),
            false));
    leads();
    has(10, 7);
    watch.handle(2, hashes(10, 7));
    watch.handle(4, hashes(10, 66));
    watch.handle(5, hashes(10, 67));
    assertThat(reported).hasSize(2).allSatisfy(each -> assertThat(each.majorityHash()).isNull());
    transport.taken();
    watch.handle(5, hashes(10, 7));
    assertThat(transport.taken())
        .contains(notification(4, divergence(0, 10, 7L, 1, 7, 2, 7, 4, 66, 5, 7)));
  }

  @Test
  void notifiedMemberStopsOnlyIfHashStillMatches() {
    has(10, 66);
    follows();
    watch.handle(3, new StateDiffers(divergence(0, 10, 7L, 1, 66, 2, 7, 3, 7)));
    watch.handle(2, new StateDiffers(divergence(0, 10, 7L, 1, 65, 2, 7, 3, 7)));
    watch.handle(2, new StateDiffers(divergence(0, 20, 7L, 1, 66, 2, 7, 3, 7)));
    assertThat(reported).isEmpty();
    watch.handle(2, new StateDiffers(divergence(0, 10, null, 1, 66, 2, 7)));
    watch.handle(2, new StateDiffers(divergence(0, 10, 66L, 1, 66, 2, 66, 3, 7)));
    assertThat(reported).hasSize(2);
    assertThat(lifecycle.isRunning()).isTrue();
    watch.handle(2, new StateDiffers(divergence(5, 10, 7L, 1, 66, 2, 7, 3, 7)));
    assertThat(lifecycle.failure())
        .isInstanceOf(DivergedException.class)
        .hasMessageContaining("member 1 has diverged from the majority")
        .hasMessageContaining("the first difference is in entries 6 to 10")
        .hasMessageContaining("0000000000000042 on member 1, 0000000000000007 on member 2");
  }

  @Test
  void ignoresHashesFromDisconnectedMembersAndEarlierTerms() {
    leads();
    has(10, 7);
    watch.handle(2, hashes(10, 66));
    watch.disconnected(2);
    watch.handle(3, hashes(10, 66));
    assertThat(lifecycle.isRunning()).isTrue();
    watch.changed(new Effect.RoleChanged(RoleName.FOLLOWER, 2));
    watch.handle(2, hashes(10, 66));
    watch.changed(new Effect.RoleChanged(RoleName.LEADER, 3));
    watch.handle(2, hashes(10, 66));
    assertThat(lifecycle.isRunning()).isTrue();
  }

  @Test
  void rejectsInvalidDivergence() {
    assertThatThrownBy(() -> divergence(10, 10, null, 1, 7))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new Divergence(0, 1, new TreeMap<>(Map.of()), null))
        .isInstanceOf(IllegalArgumentException.class);
  }
}
