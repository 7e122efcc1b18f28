package dev.balsa.net.tcp;

import static dev.balsa.core.ClusterLevel.FIRST;
import static dev.balsa.core.ClusterLevel.TEST;
import static dev.balsa.net.tcp.Members.NEW_BUILD;
import static dev.balsa.net.tcp.Members.OLD_BUILD;
import static dev.balsa.node.admission.RejectionReason.BUILD_TOO_OLD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.net.NetEvent.Direction;
import dev.balsa.net.Security;
import dev.balsa.net.TestCa;
import dev.balsa.net.tls.CertificateNames;
import dev.balsa.net.wire.CallFrame;
import dev.balsa.net.wire.FrameType;
import dev.balsa.net.wire.HelloFrame;
import dev.balsa.net.wire.MessageCodec;
import dev.balsa.net.wire.RejectionFrame;
import dev.balsa.node.Build;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.admission.Hello;
import dev.balsa.node.admission.RejectionReason;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connects builds with different highest levels over TCP. */
@SystemTest
class MixedBuildsTest {
  private static final RejectionFrame TOO_OLD = new RejectionFrame(BUILD_TOO_OLD, "old", TEST, 1);

  private final Members members = new Members(3);

  private Node node(long member, Build build) {
    return new Node(members.settings(member).withBuild(build));
  }

  private static HelloFrame hello(long from, long to, Build build) {
    Hello hello = new Hello(build, Members.identity(from, 1), to, false, "");
    return new HelloFrame(hello, 64 << 10, 8 << 20);
  }

  @Test
  void buildsExchangeMessagesAndReportEachOther() {
    try (Node older = node(1, OLD_BUILD).start();
        Node newer = node(2, NEW_BUILD).start()) {
      Await.until("the builds are known", () -> NEW_BUILD.equals(older.transport().build(2)));
      Await.until("the builds are known", () -> OLD_BUILD.equals(newer.transport().build(1)));
      assertThat(older.transport().build(3)).isNull();
      older.send(2, Members.heartbeat(1, 2, 1));
      newer.send(1, Members.heartbeat(2, 1, 2));
      newer.send(1, Members.bulk(2, 1, 3, 200_000));
      newer.awaitMessages(1);
      older.awaitMessages(2);
      newer.transport().close();
      Await.until("the build is forgotten", () -> older.transport().build(2) == null);
    }
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 1", "1, 127, 1", "127, 1, 1", "127, 127, 127"})
  void connectionSpeaksTheLowerLevel(int ours, int theirs, int level) throws IOException {
    Build other = new Build("other", theirs);
    try (ServerSocket server = RawPeer.listen(members.address(2));
        Node one = node(1, new Build("own", ours)).start();
        RawPeer dialed = RawPeer.accept(server);
        RawPeer dialer = RawPeer.dial(members.address(1))) {
      dialed.expect(FrameType.HELLO);
      dialed.send(FrameType.WELCOME, hello(2, 1, other)::encode);
      one.awaitConnected(2);
      PeerMessage sent = Members.heartbeat(1, 2, 7);
      one.send(2, sent);
      byte[] body = dialed.expect(FrameType.MESSAGE).body();
      assertThat(MessageCodec.decode(body, level)).isEqualTo(sent);

      dialer.send(FrameType.HELLO, hello(2, 1, other)::encode);
      dialer.expect(FrameType.WELCOME);
      PeerMessage received = Members.heartbeat(2, 1, 8);
      dialer.send(FrameType.MESSAGE, out -> MessageCodec.encode(received, level, out));
      one.awaitMessages(1);
      int wrong = level == FIRST ? TEST : FIRST;
      dialer.send(FrameType.MESSAGE, out -> MessageCodec.encode(received, wrong, out));
      assertThat(dialer.rejection().text()).endsWith("is unknown at level " + level);
    }
  }

  @Test
  void acceptsHandshakeWithFieldsOfALaterLevel() throws IOException {
    try (Node one = node(1, OLD_BUILD).start();
        RawPeer two = RawPeer.dial(members.address(1))) {
      two.send(
          FrameType.HELLO,
          out -> {
            hello(2, 1, new Build("1.5.0", 3)).encode(out);
            out.writeZero(2000);
          });
      assertThat(HelloFrame.decode(two.expect(FrameType.WELCOME).body()).hello().build())
          .isEqualTo(OLD_BUILD);
      one.awaitEvent("connected 2");
    }
  }

  @Test
  void reportsRejectionOfALaterLevelAndRetries() throws IOException {
    try (ServerSocket server = RawPeer.listen(members.address(2));
        Node one = node(1, OLD_BUILD).start();
        RawPeer two = RawPeer.accept(server)) {
      two.expect(FrameType.HELLO);
      two.send(
          FrameType.REJECTED,
          out -> {
            int start = out.writerIndex();
            TOO_OLD.encode(out);
            out.setShort(start, 999).writeLong(5);
          });
      assertThat(one.awaitRejection(Direction.OUTBOUND, true, RejectionReason.OTHER).text())
          .isEqualTo("old");
      RawPeer.accept(server).close();
      assertThat(one.count("level unsupported")).isZero();
    }
  }

  @Test
  void raisingTheLevelClosesConnectionsAndStopsTheOldBuild() {
    try (Node one = node(1, NEW_BUILD).start();
        Node two = node(2, NEW_BUILD).start();
        Node older = node(3, OLD_BUILD).start()) {
      Await.until(
          "all are connected",
          () -> one.transport().isConnected(2) && one.transport().isConnected(3));
      one.transport().level(TEST);

      String text =
          "the cluster is at level 127, but member 3 runs Balsa 1.0.0, which supports levels up to"
              + " 1; run a newer version there";
      one.awaitEvent("disconnected 3 OUTBOUND: " + text);
      one.awaitEvent("disconnected 3 INBOUND: " + text);
      assertThat(one.awaitRejection(Direction.INBOUND, false, BUILD_TOO_OLD).text())
          .isEqualTo(text);
      assertThat(older.awaitRejection(Direction.OUTBOUND, true, BUILD_TOO_OLD).text())
          .isEqualTo(text);
      older.awaitEvent("level unsupported 127");
      assertThat(one.transport().build(3)).isNull();
      assertThat(one.count("disconnected 2") + two.count("level unsupported")).isZero();
    }
  }

  @Test
  void oldBuildThatCannotDialIsStoppedByTheMemberThatDialsIt() {
    try (Node newer = node(1, NEW_BUILD);
        Node older = node(2, OLD_BUILD)) {
      older.transport().peers(Map.of(1L, members.address(3)));
      newer.transport().level(TEST);
      newer.start();
      older.start().awaitEvent("level unsupported 127");
    }
  }

  @Test
  void rejectionBeforeAHandshakeIsIgnored() throws IOException {
    try (Node one = node(1, OLD_BUILD).start();
        RawPeer client = RawPeer.dial(members.address(1))) {
      client.send(FrameType.REJECTED, TOO_OLD::encode);
      one.awaitRejection(Direction.INBOUND, false, RejectionReason.MALFORMED);
      assertThat(one.count("level unsupported")).isZero();
    }
  }

  /** The process at member 2's address has a certificate from the same CA. */
  @ParameterizedTest
  @CsvSource({"my lab, true", "other, false"})
  void onlyAMembersCertificateCanStopAnOldBuild(String cluster, boolean stops, @TempDir Path files)
      throws Exception {
    TestCa ca = new TestCa(files);
    String name = CertificateNames.member(cluster, 2);
    var theirs = ca.files(ca.selfSigned().issue("2", name, List.of()));
    try (ServerSocket server = RawPeer.listen(members.address(2));
        Node one = new Node(members.settings(1, ca.member(1), TestCa.CLUSTER)).start();
        RawPeer two = RawPeer.acceptTls(server, theirs)) {
      two.expect(FrameType.HELLO);
      two.send(FrameType.REJECTED, TOO_OLD::encode);
      one.awaitRejection(Direction.OUTBOUND, true, BUILD_TOO_OLD);
      two.awaitEnd();
      assertThat(one.count("level unsupported 127")).isEqualTo(stops ? 1 : 0);
    }
  }

  @Test
  void callOfAnOldBuildIsRejectedOnceTheLevelIsRaised() throws IOException {
    Bytes request = Bytes.utf8("echo");
    try (Node one = node(1, NEW_BUILD).start()) {
      one.transport().calls((caller, body) -> CompletableFuture.completedFuture(body));
      assertThat(call(OLD_BUILD, request)).isEqualTo(request);
      one.transport().level(TEST);
      assertThatThrownBy(() -> call(OLD_BUILD, request))
          .isInstanceOf(UnsupportedFormatException.class)
          .hasMessageContaining("is at cluster level 127, but this build supports levels up to 1");
      assertThat(call(NEW_BUILD, request)).isEqualTo(request);
      assertThat(call(OLD_BUILD, PeerCalls.BOOTSTRAP_ID).length()).isEqualTo(Long.BYTES);
    }
  }

  @Test
  void callDoesNotTrustTheLevelFromAnotherClustersCertificate(@TempDir Path files)
      throws Exception {
    TestCa ca = new TestCa(files);
    var theirs =
        ca.files(ca.selfSigned().issue("2", CertificateNames.member("other", 2), List.of()));
    PeerCalls calls = new PeerCalls(new Security.Tls(ca.member(1)), 1, OLD_BUILD);
    InetSocketAddress to = members.address(2);
    try (ServerSocket server = RawPeer.listen(to)) {
      FutureTask<Bytes> call =
          new FutureTask<>(
              () -> calls.call(to.getHostString(), to.getPort(), Bytes.EMPTY, Await.LONG_MILLIS));
      Thread.startVirtualThread(call);
      try (RawPeer two = RawPeer.acceptTls(server, theirs)) {
        two.expect(FrameType.CALL);
        two.send(FrameType.REJECTED, TOO_OLD::encode);
        assertThatThrownBy(call::get)
            .cause()
            .isExactlyInstanceOf(IOException.class)
            .hasMessage("old");
      }
    }
  }

  @Test
  void callOrReplyAboveTheReadersLevelIsNotInterpreted() throws IOException {
    CallFrame call = new CallFrame(NEW_BUILD, 2, TEST, PeerCalls.BOOTSTRAP_ID);
    try (Node one = node(1, OLD_BUILD).start();
        RawPeer two = RawPeer.dial(members.address(one.member()))) {
      two.send(FrameType.CALL, call::encode);
      assertThat(two.rejection().text())
          .startsWith("a call at level 127, but this member runs Balsa 1.0.0");
    }
    assertThatThrownBy(() -> new CallFrame(OLD_BUILD, 2, Bytes.EMPTY).decodeReply(new byte[] {2}))
        .hasMessageStartingWith("a reply at level 2");
  }

  private Bytes call(Build build, Bytes request) throws IOException {
    InetSocketAddress to = members.address(1);
    return new PeerCalls(new Security.LoopbackOnly(), 0, build)
        .call(to.getHostString(), to.getPort(), request, Await.LONG_MILLIS);
  }
}
