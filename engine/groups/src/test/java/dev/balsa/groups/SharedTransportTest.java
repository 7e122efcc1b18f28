package dev.balsa.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Configuration;
import dev.balsa.net.NetEvent;
import dev.balsa.net.NetLimits;
import dev.balsa.net.NetListener;
import dev.balsa.net.NetSettings;
import dev.balsa.net.PeerConnectionStatus;
import dev.balsa.net.tcp.Members;
import dev.balsa.net.tcp.Node;
import dev.balsa.net.tcp.RawPeer;
import dev.balsa.net.wire.FragmentAssembler;
import dev.balsa.net.wire.Frame;
import dev.balsa.net.wire.FrameType;
import dev.balsa.net.wire.MessageCodec;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.Transport;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

@SystemTest
class SharedTransportTest {
  private static final int GROUPS = 50;

  private final Members members = new Members(3);
  private final List<Machine> all = new ArrayList<>();

  /** One member's transport and groups. */
  private static final class Machine implements NetListener {
    final long member;
    final SharedTransport shared;
    final AtomicInteger connections = new AtomicInteger();
    final Map<Long, Group> groups = new ConcurrentHashMap<>();

    Machine(NetSettings settings, GroupLimits limits) {
      member = settings.identity().memberId();
      shared = SharedTransport.start(settings, limits, this);
    }

    @Override
    public void on(NetEvent event) {
      if (event instanceof NetEvent.Connected) {
        connections.incrementAndGet();
      }
    }

    Group serve(long id) {
      Group group = new Group(shared.group(id));
      group.transport.start(group);
      groups.put(id, group);
      return group;
    }

    /** Waits for a connection to the given member and for the given total number of connections. */
    void awaitConnected(long to, int all) {
      Await.until(
          "member " + to + " is connected",
          () ->
              connections.get() >= all && link(to).state() == PeerConnectionStatus.State.CONNECTED);
    }

    PeerConnectionStatus link(long to) {
      return Objects.requireNonNull(shared.status().get(to));
    }

    Group group(long id) {
      return Objects.requireNonNull(groups.get(id));
    }
  }

  /** Records what one group receives on one member. */
  private static final class Group implements Transport.Receiver {
    final Transport transport;
    final LinkedBlockingQueue<PeerMessage> received = new LinkedBlockingQueue<>();
    final LinkedBlockingQueue<Long> lost = new LinkedBlockingQueue<>();

    Group(Transport transport) {
      this.transport = transport;
    }

    @Override
    public void received(long from, PeerMessage message) {
      received.add(message);
    }

    @Override
    public void disconnected(long from) {
      lost.add(from);
    }

    PeerMessage next() throws InterruptedException {
      return received.take();
    }

    long nextLost() throws InterruptedException {
      return lost.take();
    }
  }

  @AfterEach
  void close() {
    all.forEach(machine -> machine.shared.close());
  }

  private Machine machine(long member) {
    return machine(members.settings(member), GroupLimits.DEFAULT);
  }

  private Machine machine(NetSettings settings, GroupLimits limits) {
    Machine machine = new Machine(settings, limits);
    all.add(machine);
    return machine;
  }

  private List<Machine> connected(int count) {
    for (long member = 1; member <= count; member++) {
      machine(member);
    }
    for (Machine one : all) {
      for (Machine other : all) {
        if (one != other) {
          one.awaitConnected(other.member, 2 * (count - 1));
        }
      }
    }
    return all;
  }

  @Test
  void manyGroupsUseTheSameConnections() throws Exception {
    for (Machine machine : connected(3)) {
      for (long id = 0; id < GROUPS; id++) {
        machine.serve(id);
      }
    }
    for (Machine machine : all) {
      for (long id = 0; id < GROUPS; id++) {
        for (Machine other : all) {
          if (other != machine) {
            machine
                .group(id)
                .transport
                .send(other.member, Members.heartbeat(machine.member, other.member, id));
          }
        }
      }
    }
    for (Machine machine : all) {
      for (long id = 0; id < GROUPS; id++) {
        Group group = machine.group(id);
        assertThat(Members.round(group.next())).isEqualTo(id);
        assertThat(Members.round(group.next())).isEqualTo(id);
        assertThat(group.received).isEmpty();
      }
      // Two other members, a connection in each direction.
      assertThat(machine.connections).hasValue(4);
      assertThat(machine.shared.groups()).isEqualTo(GROUPS);
    }
  }

  @Test
  void deliversLargeMessagesOfManyGroups() throws Exception {
    Machine one = connected(2).get(0);
    for (long id = 0; id < 5; id++) {
      one.serve(id);
      all.get(1).serve(id);
    }
    for (long id = 0; id < 5; id++) {
      one.group(id).transport.send(2, Members.bulk(1, 2, id, 300_000));
    }
    for (long id = 0; id < 5; id++) {
      assertThat(all.get(1).group(id).next()).isEqualTo(Members.bulk(1, 2, id, 300_000));
    }
  }

  @Test
  void messageForUnservedGroupNotifiesSenderAndKeepsConnection() throws Exception {
    Machine one = connected(2).get(0);
    Group seven = one.serve(7);
    Group eight = one.serve(8);
    Group eightAtTwo = all.get(1).serve(8);
    Object since = one.link(2).connectedSince();
    seven.transport.send(2, Members.heartbeat(1, 2, 70));
    assertThat(seven.nextLost()).isEqualTo(2);
    eight.transport.send(2, Members.heartbeat(1, 2, 80));
    assertThat(Members.round(eightAtTwo.next())).isEqualTo(80);
    assertThat(eight.lost).isEmpty();
    assertThat(one.link(2).connectedSince()).isEqualTo(since);
    Group sevenAtTwo = all.get(1).serve(7);
    seven.transport.send(2, Members.heartbeat(1, 2, 71));
    assertThat(Members.round(sevenAtTwo.next())).isEqualTo(71);
  }

  @Test
  void closingGroupNotifiesPeersImmediately() throws Exception {
    Machine one = connected(2).get(0);
    Group sevenAtOne = one.serve(7);
    Group eightAtOne = one.serve(8);
    Group seven = all.get(1).serve(7);
    all.get(1).serve(8);
    seven.transport.close();
    assertThat(sevenAtOne.nextLost()).isEqualTo(2);
    assertThat(eightAtOne.lost).isEmpty();
    seven.transport.close();
    assertThat(all.get(1).shared.groups()).isEqualTo(1);
    assertThat(sevenAtOne.transport.isConnected(2)).isTrue();
  }

  @Test
  void notifiesAllGroupsOfLostConnection() throws Exception {
    Machine one = connected(2).get(0);
    Group seven = one.serve(7);
    Group eight = one.serve(8);
    all.get(1).shared.close();
    assertThat(seven.nextLost()).isEqualTo(2);
    assertThat(eight.nextLost()).isEqualTo(2);
  }

  @Test
  void dropsMessagesFromIsolatedMember() throws Exception {
    Machine one = connected(2).get(0);
    Group seven = one.serve(7);
    Group sevenAtTwo = all.get(1).serve(7);
    all.get(1).shared.cutOff(Set.of(1L));
    seven.transport.send(2, Members.heartbeat(1, 2, 1));
    // This message follows the first on the same connection.
    one.serve(9).transport.send(2, Members.heartbeat(1, 2, 2));
    assertThat(one.group(9).nextLost()).isEqualTo(2);
    assertThat(sevenAtTwo.received).isEmpty();
    all.get(1).shared.cutOff(Set.of());
    seven.transport.send(2, Members.heartbeat(1, 2, 3));
    assertThat(Members.round(sevenAtTwo.next())).isEqualTo(3);
  }

  @Test
  void floodingGroupDoesNotStarveOthers() throws Exception {
    NetLimits limits =
        new NetLimits(
            new NetLimits.Sizes(64 << 10, 1 << 20, 16 << 20, 64 << 10),
            Members.times(0, 50),
            NetLimits.DEFAULT.retries(),
            NetLimits.DEFAULT.handshakes());
    try (ServerSocket server = RawPeer.listen(members.address(2))) {
      Machine one = machine(members.settings(1).withLimits(limits), GroupLimits.DEFAULT);
      Group greedy = one.serve(1);
      Group modest = one.serve(2);
      try (RawPeer two = RawPeer.welcome(server, Members.identity(2, 1), 1)) {
        one.awaitConnected(2, 1);
        flood(one, greedy, Members.bulk(1, 2, 1, 100_000), 5 << 20);
        flood(one, greedy, Members.heartbeat(1, 2, 1), (5 << 20) + (64 << 10));
        long dropped = one.link(2).dropped();
        assertThat(one.link(2).lastDrop()).contains("messages of group 1");
        modest.transport.send(2, Members.heartbeat(1, 2, 4711));
        modest.transport.send(2, Members.bulk(1, 2, 4712, 100_000));
        assertThat(one.link(2).dropped()).isEqualTo(dropped);
        awaitRounds(two, 2, 4711, 4712);
      }
    }
  }

  @Test
  void fittedWindowsAreNotDroppedOnStalledLink() throws Exception {
    try (ServerSocket server = RawPeer.listen(members.address(2))) {
      Machine one = machine(1);
      Group group = one.serve(1);
      NodeSettings fitted = one.shared.fit(NodeSettings.of(1, Configuration.NONE, 1));
      SnapshotLimits.Sending chunks = fitted.snapshots().sending();
      long bytes =
          fitted.consensus().windowBytesMax()
              + fitted.consensus().commandBytesMax()
              + (chunks.chunksInFlight() + 1L) * chunks.chunkBytes();
      try (RawPeer two = RawPeer.welcome(server, Members.identity(2, 1), 1)) {
        one.awaitConnected(2, 1);
        for (long sent = 0; sent < bytes; sent += 100_000) {
          group.transport.send(2, Members.bulk(1, 2, 1, 100_000));
        }
        assertThat(one.link(2).dropped()).isZero();
        awaitRounds(two, 1, 1);
      }
    }
  }

  private static void flood(Machine one, Group greedy, PeerMessage message, long bytesMax) {
    long dropped = one.link(2).dropped();
    while (one.link(2).dropped() == dropped) {
      greedy.transport.send(2, message);
      assertThat(one.link(2).waitingBytes()).isLessThan(bytesMax);
    }
  }

  /** Reads until the group's messages have arrived. */
  private static void awaitRounds(RawPeer two, long group, long... rounds) throws IOException {
    FragmentAssembler assembler = new FragmentAssembler(8 << 20);
    List<Long> found = new ArrayList<>();
    while (found.size() < rounds.length) {
      Frame frame = two.read();
      byte[] whole =
          switch (frame.type()) {
            case MESSAGE -> frame.body();
            case FRAGMENT -> assembler.add(frame.body());
            case PING -> {
              two.send(FrameType.PONG, out -> out.writeBytes(frame.body()));
              yield null;
            }
            default -> throw new AssertionError(frame.type());
          };
      if (whole != null && frame.groupId() == group) {
        found.add(Members.round(MessageCodec.decode(whole, ClusterLevel.FIRST)));
      }
    }
    assertThat(found).containsExactlyElementsOf(LongStream.of(rounds).boxed().toList());
  }

  @Test
  void rejectsDuplicateAndExcessGroups() {
    Machine one = machine(members.settings(1), new GroupLimits(2, 25));
    Group first = one.serve(1);
    assertThatThrownBy(() -> one.serve(1))
        .isInstanceOf(IllegalStateException.class)
        .hasMessage("group 1 is already served");
    one.serve(2);
    assertThatThrownBy(() -> one.serve(3))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("groupsMax is 2");
    first.transport.close();
    one.serve(3);
    assertThatThrownBy(() -> one.shared.group(-1)).isInstanceOf(IllegalArgumentException.class);
    one.shared.close();
    assertThatThrownBy(() -> one.serve(1))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("closed");
  }

  @Test
  void validatesNoGroupFrames() throws Exception {
    Machine one = machine(1);
    Group seven = one.serve(7);
    try (RawPeer two = RawPeer.connect(one.shared.boundAddress(), Members.identity(2, 1), 1)) {
      two.send(
          FrameType.MESSAGE,
          5,
          out -> MessageCodec.encode(Members.heartbeat(2, 1, 1), ClusterLevel.FIRST, out));
      assertThat(two.expect(FrameType.NO_GROUP).groupId()).isEqualTo(5);
      two.send(FrameType.NO_GROUP, 7, out -> {});
      assertThat(seven.nextLost()).isEqualTo(2);
      two.send(FrameType.NO_GROUP, 7, out -> out.writeByte(1));
      assertThat(two.rejection().text()).contains("a NO_GROUP frame of 1 bytes");
    }
    try (Node single = members.node(3).start();
        RawPeer two = RawPeer.connect(members.address(3), Members.identity(2, 1), 3)) {
      two.send(FrameType.NO_GROUP, 0, out -> {});
      assertThat(two.rejection().text()).contains("is valid only between multi-group members");
      assertThat(single.member()).isEqualTo(3);
    }
  }

  @Test
  void validatesLimits() {
    assertThatThrownBy(() -> new GroupLimits(0, 25))
        .hasMessage("groupsMax is 0; it must be from 1 to 100000");
    assertThatThrownBy(() -> new GroupLimits(1, 101))
        .hasMessage("sharePercent is 101; it must be from 1 to 100");
  }
}
