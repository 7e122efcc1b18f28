package dev.balsa.net.tcp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.net.NetLimits;
import dev.balsa.net.NetSettings;
import dev.balsa.net.PeerConnectionStatus;
import dev.balsa.net.Security;
import dev.balsa.node.PeerMessage;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

@SystemTest
class TcpTransportTest {
  private final Members members = new Members(3);

  @Test
  void messagesArriveInSendOrder() {
    NetSettings patient = members.settings(1).withLimits(Members.quick(Members.times(60_000, 50)));
    try (Node one = new Node(patient).start();
        Node two = members.node(2).start()) {
      one.awaitConnected(2);
      List<PeerMessage> sent = new ArrayList<>();
      for (int i = 0; i < 500; i++) {
        sent.add(i % 3 == 0 ? Members.heartbeat(1, 2, i) : Members.bulk(1, 2, i, i));
        one.send(2, sent.get(i));
      }
      two.awaitMessages(500);
      assertThat(two.messages()).isEqualTo(sent);
    }
  }

  @Test
  void reassemblesMessageLargerThanFrame() {
    try (Node one = members.node(1).start();
        Node two = members.node(2).start()) {
      one.awaitConnected(2);
      byte[] payload = new byte[3_000_000];
      new java.util.Random(1).nextBytes(payload);
      PeerMessage message =
          new PeerMessage.ForwardedProposal(7, List.of(dev.balsa.core.Bytes.wrap(payload)));
      one.send(2, message);
      one.send(2, Members.heartbeat(1, 2, 1));
      two.awaitMessages(2);
      assertThat(two.messages()).containsExactlyInAnyOrder(message, Members.heartbeat(1, 2, 1));
      assertThat(one.link(2).bytesOut()).isGreaterThan(payload.length);
      assertThat(one.link(2).waitingBytes()).isZero();
    }
  }

  @Test
  void reconnectsToRestartedMember() {
    try (Node one = members.node(1).start()) {
      try (Node two = members.node(2).start()) {
        one.awaitConnected(2);
        two.awaitConnected(1);
      }
      one.awaitEvent("disconnected 2 OUTBOUND");
      one.awaitEvent("disconnected 2 INBOUND");
      one.awaitEvent("receiver lost 2", 2);
      try (Node again = new Node(members.settings(Members.identity(2, 2))).start()) {
        one.awaitConnected(2);
        one.send(2, Members.heartbeat(1, 2, 5));
        again.awaitMessages(1);
        assertThat(one.count("receiver lost 2")).isEqualTo(2);
      }
    }
  }

  @Test
  void inboundConnectionSkipsBackoff() {
    NetSettings settings =
        members
            .settings(1)
            .withLimits(Members.quick(new NetLimits.Retries(60_000, 600_000, 600_000)));
    try (Node one = new Node(settings).start()) {
      one.awaitEvent("unreachable 2");
      one.awaitEvent("unreachable 3");
      try (Node two = members.node(2).start()) {
        two.awaitConnected(1);
        one.awaitConnected(2);
        assertThat(one.link(3).state()).isEqualTo(PeerConnectionStatus.State.WAITING);
      }
    }
  }

  @Test
  void reportsPortInUse() {
    try (Node one = members.node(1).start();
        Node copy = members.node(1)) {
      String where =
          one.transport().boundAddress().getHostString()
              + ":"
              + one.transport().boundAddress().getPort();
      assertThatThrownBy(copy::start)
          .isInstanceOf(UncheckedIOException.class)
          .hasCauseInstanceOf(BindException.class)
          .hasMessageContaining("another process is listening on " + where + "; stop it");
    }
  }

  @Test
  void reportsNonLocalAddress() {
    InetSocketAddress elsewhere = new InetSocketAddress("192.0.2.1", 0);
    NetSettings settings =
        NetSettings.of(
            Members.identity(1, 1), elsewhere, Map.of(), new Security.UnsafePlaintext(), "c");
    try (Node node = new Node(settings)) {
      assertThatThrownBy(node::start)
          .isInstanceOf(UncheckedIOException.class)
          .hasMessageContaining("cannot listen on 192.0.2.1:0: not a local address");
    }
  }

  @Test
  void portZeroBindsEphemeralPort() {
    InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Node node = new Node(NetSettings.of(Members.identity(1, 1), any, Map.of())).start()) {
      assertThat(node.transport().boundAddress().getPort()).isPositive();
    }
  }

  @Test
  void closeReleasesAddressAndIsIdempotent() throws Exception {
    Node one = members.node(1).start();
    one.close();
    one.close();
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(members.address(1));
      assertThat(socket.isBound()).isTrue();
    }
    assertThatThrownBy(one::start)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("already closed");
    one.send(2, Members.heartbeat(1, 2, 1));
    assertThat(one.link(2).waitingBytes()).isZero();
  }

  @Test
  void unstartedTransportCanBeClosed() {
    Node one = members.node(1);
    one.close();
    assertThat(one.transport().status()).isEmpty();
    assertThatThrownBy(() -> one.send(2, Members.heartbeat(1, 2, 1)))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> one.transport().boundAddress())
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void closeFromReceiverDoesNotDeadlock() {
    try (Node one = members.node(1).start()) {
      TcpTransport[] self = new TcpTransport[1];
      java.util.concurrent.CountDownLatch done = new java.util.concurrent.CountDownLatch(1);
      self[0] = TcpTransport.of(members.settings(2));
      self[0].start((from, message) -> {
        self[0].close();
        done.countDown();
      });
      one.awaitConnected(2);
      one.send(2, Members.heartbeat(1, 2, 1));
      one.awaitEvent("disconnected 2 OUTBOUND");
      Await.until("close has returned", () -> done.getCount() == 0);
    }
  }

  @Test
  void rejectsMisaddressedMessage() {
    try (Node one = members.node(1).start()) {
      assertThatThrownBy(() -> one.send(1, Members.heartbeat(1, 1, 1)))
          .isInstanceOf(IllegalArgumentException.class);
      assertThatThrownBy(() -> one.send(2, Members.heartbeat(1, 3, 1)))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessage("a message from member 1 to 3 cannot be sent from member 1 to 2");
    }
  }

  @Test
  void countsUndeliverableMessagesAsDropped() {
    // A message would be queued instead of dropped during another attempt to connect.
    NetLimits rarely = Members.quick(new NetLimits.Retries(60_000, 600_000, 600_000));
    try (Node two = members.node(2).start();
        Node one = new Node(members.settings(1).withLimits(rarely)).start()) {
      one.awaitEvent("unreachable 3");
      one.awaitConnected(2);
      one.await(
          "a wait before the next attempt",
          node -> node.link(3).state() == PeerConnectionStatus.State.WAITING);
      one.send(3, Members.bulk(1, 3, 1, 10));
      assertThat(one.link(3).dropped()).isEqualTo(1);
      one.send(2, Members.bulk(1, 2, 1, 9_000_000));
      assertThat(one.link(2).dropped()).isEqualTo(1);
      assertThat(one.link(2).lastDrop())
          .contains("a message of 9000")
          .contains("the limit is 8388608");
      assertThat(two.messages()).isEmpty();
    }
  }

  @Test
  void statusReportsTraffic() {
    try (Node one = members.node(1).start();
        Node two = members.node(2).start()) {
      one.awaitConnected(2);
      two.awaitConnected(1);
      one.send(2, Members.bulk(1, 2, 1, 1000));
      two.awaitMessages(1);
      one.await("a ping response", node -> node.link(2).roundTripMicros() >= 0);
      PeerConnectionStatus link = one.link(2);
      assertThat(link.member()).isEqualTo(2);
      assertThat(link.address()).isEqualTo(members.address(2));
      assertThat(link.connectedSince()).isNotNull();
      assertThat(link.inbound()).isTrue();
      assertThat(link.bytesOut()).isGreaterThan(1000);
      assertThat(link.framesOut()).isPositive();
      assertThat(two.link(1).bytesIn()).isGreaterThan(1000);
      assertThat(two.link(1).framesIn()).isPositive();
      assertThat(one.link(3).connectedSince()).isNull();
      assertThat(one.link(3).inbound()).isFalse();
    }
  }

  @Test
  void reportsReceiverExceptionAndContinues() {
    try (Node one = members.node(1).start()) {
      List<Long> rounds = java.util.Collections.synchronizedList(new ArrayList<>());
      Node two = members.node(2);
      try (two) {
        two.transport()
            .start((from, message) -> {
              if (Members.round(message) == 1) {
                throw new IllegalStateException("broken");
              }
              rounds.add(Members.round(message));
              two.received(from, message);
            });
        one.awaitConnected(2);
        one.send(2, Members.heartbeat(1, 2, 1));
        one.send(2, Members.heartbeat(1, 2, 2));
        two.awaitMessages(1);
        assertThat(rounds).containsExactly(2L);
        two.awaitEvent(
            "failed the receiver failed to handle a message from member 1: "
                + "java.lang.IllegalStateException: broken");
      }
    }
  }

  @Test
  void resolvesHostNameOnEachAttempt() throws Exception {
    InetSocketAddress named =
        InetSocketAddress.createUnresolved("moving.invalid", members.address(2).getPort());
    NetSettings settings =
        NetSettings.of(Members.identity(1, 1), members.address(1), Map.of(2L, named))
            .withLimits(Members.QUICK);
    java.util.concurrent.atomic.AtomicReference<InetAddress> place =
        new java.util.concurrent.atomic.AtomicReference<>(
            InetAddress.getByAddress(new byte[] {127, 0, 0, 2}));
    try (Node one = new Node(settings, host -> place.get()).start();
        Node two = members.node(2).start()) {
      one.awaitEvent("unreachable 2");
      assertThat(one.link(2).state()).isNotEqualTo(PeerConnectionStatus.State.CONNECTED);
      place.set(InetAddress.getLoopbackAddress());
      one.awaitConnected(2);
      assertThat(two.member()).isEqualTo(2);
    }
  }

  @Test
  void resolvesHostNameWhenDialing() {
    InetSocketAddress named =
        InetSocketAddress.createUnresolved("localhost", members.address(2).getPort());
    InetSocketAddress unknown = InetSocketAddress.createUnresolved("no-such-host.invalid", 1);
    NetSettings settings =
        NetSettings.of(Members.identity(1, 1), members.address(1), Map.of(2L, named, 3L, unknown))
            .withLimits(Members.QUICK);
    try (Node one = new Node(settings).start();
        Node two = members.node(2).start()) {
      one.awaitConnected(2);
      one.awaitEvent("unreachable 3: unknown host no-such-host.invalid");
      assertThat(two.member()).isEqualTo(2);
    }
  }
}
