package dev.balsa.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Configuration;
import dev.balsa.core.Configuration.Address;
import dev.balsa.net.NetEvent;
import dev.balsa.net.NetSettings;
import dev.balsa.net.PeerConnectionStatus;
import dev.balsa.node.admission.RejectionReason;
import dev.balsa.testing.SystemTest;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests that changing the peers at runtime does not affect other connections. */
@SystemTest
class PeersTest {
  private final Members members = new Members(4);

  private Map<Long, InetSocketAddress> only(long... wanted) {
    Map<Long, InetSocketAddress> some = new TreeMap<>();
    for (long member : wanted) {
      some.put(member, members.address(member));
    }
    return some;
  }

  private Node node(long member, long... peers) {
    return new Node(
        NetSettings.of(Members.identity(member, 1), members.address(member), only(peers))
            .withLimits(Members.QUICK));
  }

  @Test
  void connectsToAddedMember() {
    try (Node one = node(1, 2).start();
        Node two = node(2, 1).start();
        Node three = node(3, 1).start()) {
      one.awaitConnected(2);
      three.awaitRejection(NetEvent.Direction.OUTBOUND, true, RejectionReason.UNKNOWN_MEMBER);
      one.send(3, Members.heartbeat(1, 3, 1));
      one.transport().peers(only(1, 2, 3));
      three.awaitConnected(1);
      one.awaitEvent("connected 3 OUTBOUND");
      one.send(3, Members.heartbeat(1, 3, 2));
      one.send(2, Members.heartbeat(1, 2, 3));
      three.awaitMessages(1);
      two.awaitMessages(1);
      assertThat(three.messages()).containsExactly(Members.heartbeat(1, 3, 2));
      assertThat(one.count("disconnected 2")).isZero();
      assertThat(two.count("disconnected 1")).isZero();
    }
  }

  @Test
  void disconnectsAndRejectsRemovedMember() {
    try (Node one = node(1, 2, 3).start();
        Node two = node(2, 1).start();
        Node three = node(3, 1).start()) {
      one.awaitConnected(2);
      one.awaitConnected(3);
      one.await("both directions", node -> node.transport().isConnected(3));
      one.transport().peers(only(2));
      one.awaitEvent("disconnected 3 OUTBOUND: member 3 is no longer in the cluster");
      one.awaitEvent("disconnected 3 INBOUND: member 3 is no longer in the cluster");
      one.awaitEvent("receiver lost 3", 2);
      three.awaitRejection(NetEvent.Direction.OUTBOUND, true, RejectionReason.UNKNOWN_MEMBER);
      assertThat(one.transport().isConnected(3)).isFalse();
      assertThat(one.transport().status()).containsOnlyKeys(2L);
      one.send(3, Members.heartbeat(1, 3, 1));
      one.send(2, Members.heartbeat(1, 2, 1));
      two.awaitMessages(1);
      assertThat(one.count("disconnected 2")).isZero();
      assertThat(three.messages()).isEmpty();

      one.transport().peers(only(2, 3));
      one.awaitConnected(3);
      three.awaitConnected(1);
    }
  }

  @Test
  void reachesMovedMemberAtNewAddress() {
    try (Node one = node(1, 2, 3).start();
        Node three = node(3, 1).start()) {
      one.awaitConnected(3);
      one.awaitEvent("unreachable 2");
      NetSettings moved =
          NetSettings.of(Members.identity(2, 1), members.address(4), only(1))
              .withLimits(Members.QUICK);
      try (Node two = new Node(moved).start()) {
        two.awaitConnected(1);
        assertThat(one.link(2).state()).isNotEqualTo(PeerConnectionStatus.State.CONNECTED);
        Map<Long, InetSocketAddress> now = only(3);
        now.put(2L, members.address(4));
        one.transport().peers(now);
        one.awaitConnected(2);
        assertThat(one.link(2).address()).isEqualTo(members.address(4));
        assertThat(one.count("disconnected 3")).isZero();
        one.send(2, Members.heartbeat(1, 2, 7));
        two.awaitMessages(1);
      }
      assertThat(three.count("disconnected 1")).isZero();
    }
  }

  /** The configuration still has the old addresses, and only a leader could change it. */
  @Test
  void relocatedClusterFallsBackToConfiguredAddresses() {
    Configuration before =
        new Configuration(
            List.of(1L, 2L),
            List.of(),
            List.of(),
            List.of(),
            List.of(
                new Address(1, "127.0.0.1:" + members.address(3).getPort()),
                new Address(2, "127.0.0.1:" + members.address(4).getPort())));
    try (Node one = node(1, 2);
        Node two = node(2, 1)) {
      one.transport().members(before);
      two.transport().members(before);
      one.start();
      two.start();
      one.awaitConnected(2);
      two.awaitConnected(1);
      one.transport().members(before);
      assertThat(one.link(2).address()).isEqualTo(members.address(2));
      assertThat(one.link(2).state()).isEqualTo(PeerConnectionStatus.State.CONNECTED);
    }
  }

  @Test
  void addressChangeKeepsConnectionUntilItCloses() {
    try (Node one = node(1, 2).start()) {
      try (Node two = node(2, 1).start()) {
        one.awaitConnected(2);
        one.transport().peers(Map.of(2L, members.address(4)));
        one.await("the new address", node -> node.link(2).address().equals(members.address(4)));
        assertThat(one.link(2).state()).isEqualTo(PeerConnectionStatus.State.CONNECTED);
        one.send(2, Members.heartbeat(1, 2, 1));
        two.awaitMessages(1);
        assertThat(one.count("disconnected 2")).isZero();
      }
      NetSettings moved =
          NetSettings.of(Members.identity(2, 2), members.address(4), only(1))
              .withLimits(Members.QUICK);
      try (Node two = new Node(moved).start()) {
        one.awaitEvent("connected 2 OUTBOUND", 2);
        two.awaitConnected(1);
      }
    }
  }

  @Test
  void peersCanBeSetBeforeStartAndAfterClose() {
    Node one = node(1, 2);
    one.transport().peers(only(3));
    try (one;
        Node three = node(3, 1).start()) {
      one.start();
      one.awaitConnected(3);
      assertThat(one.transport().status()).containsOnlyKeys(3L);
      assertThat(three.member()).isEqualTo(3);
    }
    one.transport().peers(only(2));
    assertThat(one.transport().status()).containsOnlyKeys(3L);
  }

  @Test
  void rejectsSharedAddress() {
    try (Node one = node(1, 2)) {
      Map<Long, InetSocketAddress> shared = only(2);
      shared.put(3L, members.address(2));
      assertThatThrownBy(() -> one.transport().peers(shared))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage("members 2 and 3 share the address " + members.address(2));
    }
  }

  @Test
  void dialsRemovedMemberOnlyWhileItIsConnected() {
    try (Node one = node(1, 2, 3).start()) {
      one.awaitEvent("unreachable 3");
      one.transport().members(new Configuration(List.of(1L, 2L)));
      one.await("it is dropped", node -> node.link(3) == null);
      try (Node three = node(3, 1).start()) {
        one.awaitConnected(3);
        one.send(3, Members.heartbeat(1, 3, 1));
        three.awaitMessages(1);
      }
      one.await("it is dropped again", node -> node.link(3) == null);
      assertThat(one.transport().status()).containsOnlyKeys(2L);
    }
  }
}
