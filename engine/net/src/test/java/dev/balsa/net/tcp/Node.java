package dev.balsa.net.tcp;

import dev.balsa.log.directory.FencedDirectory;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.directory.MemberId;
import dev.balsa.net.NetEvent;
import dev.balsa.net.NetListener;
import dev.balsa.net.NetSettings;
import dev.balsa.net.PeerConnectionStatus;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.Transport;
import dev.balsa.node.admission.RejectionReason;
import dev.balsa.testing.Await;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** A transport under test that records its messages and events. */
public final class Node implements Transport.Receiver, NetListener, AutoCloseable {

  record Received(long from, PeerMessage message) {}

  private final TcpTransport transport;
  private final long member;
  private final List<Received> received = new ArrayList<>();
  private final List<String> events = new ArrayList<>();
  private List<KnownPeer> known = List.of();
  private final List<NetEvent.Rejected> rejections = new ArrayList<>();

  Node(NetSettings settings) {
    this(settings, InetAddress::getByName);
  }

  Node(NetSettings settings, HostResolver hostResolver) {
    member = settings.identity().memberId();
    transport = TcpTransport.of(settings, this, hostResolver);
  }

  public Node start() {
    transport.start(this);
    return this;
  }

  TcpTransport transport() {
    return transport;
  }

  public long member() {
    return member;
  }

  void send(long to, PeerMessage message) {
    transport.send(to, message);
  }

  PeerConnectionStatus link(long to) {
    return transport.status().get(to);
  }

  @Override
  public synchronized void received(long from, PeerMessage message) {
    received.add(new Received(from, message));
  }

  @Override
  public synchronized void disconnected(long lost) {
    event("receiver lost " + lost);
  }

  @Override
  public synchronized void levelUnsupported(int level) {
    event("level unsupported " + level);
  }

  @Override
  public synchronized void on(NetEvent event) {
    switch (event) {
      case NetEvent.Connected made -> event("connected " + made.member() + " " + made.direction());
      case NetEvent.Disconnected lost ->
          event("disconnected " + lost.member() + " " + lost.direction() + ": " + lost.text());
      case NetEvent.Rejected rejected -> {
        rejections.add(rejected);
        event("refused " + rejected);
      }
      case NetEvent.Unreachable silent ->
          event("unreachable " + silent.member() + ": " + silent.text());
      case NetEvent.Overloaded slow -> event("overloaded " + slow.member() + ": " + slow.text());
      case NetEvent.KnownPeersChanged(List<KnownPeer> members) -> {
        members.stream().filter(each -> !known.contains(each)).forEach(met -> event("met " + met));
        known = members;
      }
      case NetEvent.Joined joined -> {}
      case NetEvent.Fenced(FencedDirectory fencedDirectory, String text) ->
          event("retired " + fencedDirectory.cause() + " by " + fencedDirectory.by());
      case NetEvent.JoinRequested(Identity successor) ->
          event("joinRequested " + MemberId.text(successor.memberId()));
      case NetEvent.CertificatesLoaded(String text) -> event("certificates loaded " + text);
      case NetEvent.CertificateReloadFailed(String text) -> event("certificates kept " + text);
      case NetEvent.Failed(String text, Throwable cause) -> event("failed " + text + ": " + cause);
    }
  }

  synchronized List<KnownPeer> knownPeers() {
    return known;
  }

  private synchronized void event(String text) {
    events.add(text);
  }

  synchronized List<String> events() {
    return List.copyOf(events);
  }

  synchronized List<PeerMessage> messages() {
    return received.stream().map(Received::message).toList();
  }

  /** Waits until a condition on the recorded state holds. */
  void await(String what, Predicate<Node> holds) {
    try {
      Await.until(what, () -> test(holds));
    } catch (AssertionError e) {
      throw new AssertionError(
          "member " + member + " received " + messages().size() + " messages; " + events(), e);
    }
  }

  private synchronized boolean test(Predicate<Node> condition) {
    return condition.test(this);
  }

  /** Waits until the given number of events with this prefix have occurred. */
  void awaitEvent(String beginning, int times) {
    await(beginning, node -> node.count(beginning) >= times);
  }

  void awaitEvent(String beginning) {
    awaitEvent(beginning, 1);
  }

  synchronized long count(String beginning) {
    return events.stream().filter(event -> event.startsWith(beginning)).count();
  }

  void awaitConnected(long to) {
    await(
        "a connection to " + to,
        node -> {
          // A newly added member is dialed asynchronously.
          PeerConnectionStatus link = node.transport.status().get(to);
          return link != null && link.state() == PeerConnectionStatus.State.CONNECTED;
        });
  }

  void awaitMessages(int count) {
    await(count + " messages", node -> node.received.size() >= count);
  }

  /** Waits for and returns the first matching rejection. */
  NetEvent.Rejected awaitRejection(
      NetEvent.Direction direction, boolean byPeer, RejectionReason reason) {
    Predicate<NetEvent.Rejected> wanted =
        r -> r.direction() == direction && r.byPeer() == byPeer && r.reason() == reason;
    await(
        direction + " rejection " + reason + " by peer " + byPeer,
        node -> node.rejections.stream().anyMatch(wanted));
    synchronized (this) {
      return rejections.stream().filter(wanted).findFirst().orElseThrow();
    }
  }

  @Override
  public void close() {
    transport.close();
  }
}
