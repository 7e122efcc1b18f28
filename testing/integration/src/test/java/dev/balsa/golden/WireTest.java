package dev.balsa.golden;

import static dev.balsa.core.Bytes.utf8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.kv.Commands;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.net.tcp.PeerCalls;
import dev.balsa.net.wire.CallFrame;
import dev.balsa.net.wire.FragmentAssembler;
import dev.balsa.net.wire.Frame;
import dev.balsa.net.wire.FrameType;
import dev.balsa.net.wire.HelloFrame;
import dev.balsa.net.wire.MessageCodec;
import dev.balsa.net.wire.RejectionFrame;
import dev.balsa.node.Build;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.admission.Hello;
import dev.balsa.node.admission.RejectionReason;
import dev.balsa.node.sessions.SessionCommand;
import dev.balsa.server.cluster.CallSamples;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class WireTest {
  private static final int BYTES_MAX = 1 << 16;

  @ParameterizedTest
  @MethodSource("dev.balsa.golden.GoldenFile#levels")
  void writesAndReadsMessages(int level) throws Exception {
    check(new GoldenFile(level, "messages"), messages(level));
  }

  @ParameterizedTest
  @MethodSource("dev.balsa.golden.GoldenFile#levels")
  void writesAndReadsFrames(int level) throws Exception {
    check(new GoldenFile(level, "frames"), frames(level));
  }

  @ParameterizedTest
  @MethodSource("dev.balsa.golden.GoldenFile#levels")
  void writesAndReadsCalls(int level) throws Exception {
    check(new GoldenFile(level, "calls"), calls(level));
  }

  @ParameterizedTest
  @MethodSource("dev.balsa.golden.GoldenFile#levels")
  void writesAndReadsTheRequestsOfClients(int level) throws Exception {
    List<Sample> samples = new ArrayList<>();
    Request request = PutRequest.of(utf8("key"), utf8("value"));
    samples.add(
        new Sample("request", request, Commands.encodeRequest(request), Commands::decodeRequest));
    for (KvError error : KvError.values()) {
      Response response = new ErrorResponse(error);
      samples.add(
          new Sample(
              error.name(),
              response,
              Commands.encodeResponse(level, response),
              Commands::decodeResponse));
    }
    SessionCommand plain = new SessionCommand.Plain(SessionCommand.MARK);
    samples.add(
        new Sample(
            "command that begins with the session marker",
            plain,
            plain.encode(),
            SessionCommand::decode));
    check(new GoldenFile(level, "clients"), samples);
  }

  @Test
  void everyKindHasASample() {
    int level = ClusterLevel.LATEST;
    assertThat(Kinds.withoutSample(values(messages(level)), PeerMessage.class)).isEmpty();
    assertThat(
            Kinds.withoutSample(
                values(frames(level)),
                FrameType.class,
                HelloFrame.class,
                CallFrame.class,
                RejectionFrame.class))
        .isEmpty();
    assertThat(
            Kinds.withoutSample(values(calls(level)), CallSamples.TYPES.toArray(Class<?>[]::new)))
        .as("only a replacement is never forwarded")
        .isEmpty();
  }

  private static void check(GoldenFile file, List<Sample> samples) throws Exception {
    Map<String, Bytes> written = new LinkedHashMap<>();
    samples.forEach(sample -> written.put(sample.name(), sample.encoded()));
    file.assertContainsExactly(written);
    for (Sample sample : samples) {
      assertThat(sample.decoder().decode(sample.encoded()))
          .as(sample.name())
          .isEqualTo(sample.value());
    }
  }

  private static List<Object> values(List<Sample> samples) {
    return samples.stream().map(Sample::value).toList();
  }

  private static List<Sample> messages(int level) {
    List<Sample> samples = new ArrayList<>();
    MessageSamples.of(level)
        .forEach((name, message) ->
            samples.add(
                new Sample(
                    name,
                    message,
                    written(out -> MessageCodec.encode(message, level, out)),
                    bytes -> MessageCodec.decode(bytes.toArray(), level))));
    return samples;
  }

  private static List<Sample> calls(int level) {
    List<Sample> samples = new ArrayList<>(CallSamples.of(MessageSamples.configuration(level)));
    samples.add(
        new Sample(
            "request for the bootstrap ID", utf8("id?"), PeerCalls.BOOTSTRAP_ID, bytes -> bytes));
    return samples;
  }

  private static List<Sample> frames(int level) {
    List<Sample> samples = new ArrayList<>();
    Build build = new Build("1.0.0", level);
    Identity identity = new Identity(1, 2, 3, 4, List.of(5L, 6L), 8);
    var hello =
        new HelloFrame(
            new Hello(
                build, identity, 9, true, "a:2380", 10, List.of(new KnownPeer(11, 12, 13, 14))),
            1 << 20,
            1 << 24);
    for (FrameType type : List.of(FrameType.HELLO, FrameType.WELCOME)) {
      samples.add(frame("", type, hello, hello::encode, body -> HelloFrame.decode(body.toArray())));
    }
    for (RejectionReason reason : RejectionReason.values()) {
      var rejection = new RejectionFrame(reason, "text", 2, 3);
      samples.add(
          frame(
              " " + reason,
              FrameType.REJECTED,
              rejection,
              rejection::encode,
              body -> RejectionFrame.decode(body.toArray())));
    }
    PeerMessage message = new PeerMessage.SnapshotRequest(1);
    Bytes whole = written(out -> MessageCodec.encode(message, level, out));
    samples.add(
        frame(
            "",
            FrameType.MESSAGE,
            message,
            out -> out.writeBytes(whole.toArray()),
            body -> MessageCodec.decode(body.toArray(), level)));
    samples.add(
        frame(
            "",
            FrameType.FRAGMENT,
            whole,
            out -> out.writeInt(whole.length()).writeInt(0).writeBytes(whole.toArray()),
            body ->
                Bytes.wrap(
                    requireNonNull(
                        new FragmentAssembler(BYTES_MAX).add(ByteBuffer.wrap(body.toArray()))))));
    samples.add(frame(FrameType.PING, utf8("8 bytes!")));
    samples.add(frame(FrameType.PONG, utf8("8 bytes!")));
    var call = new CallFrame(build, 2, utf8("request"));
    samples.add(
        frame("", FrameType.CALL, call, call::encode, body -> CallFrame.decode(body.toArray())));
    Bytes reply = utf8("reply");
    samples.add(
        frame(
            "",
            FrameType.REPLY,
            reply,
            out -> CallFrame.encodeReply(reply, out),
            body -> call.decodeReply(body.toArray())));
    return samples;
  }

  private static Sample frame(FrameType type, Bytes body) {
    return frame("", type, body, out -> out.writeBytes(body.toArray()), bytes -> bytes);
  }

  private static Sample frame(
      String detail, FrameType type, Object value, Consumer<ByteBuf> body, Sample.Decoder decoder) {
    Bytes encoded =
        written(out -> {
          int start = Frame.open(out, type);
          body.accept(out);
          Frame.seal(out, start, new CRC32C());
        });
    return new Sample(
        type + detail,
        List.of(type, value),
        encoded,
        bytes -> {
          Frame frame = Frame.readFrom(new ByteArrayInputStream(bytes.toArray()), BYTES_MAX);
          return List.of(frame.type(), decoder.decode(Bytes.wrap(frame.body())));
        });
  }

  private static Bytes written(Consumer<ByteBuf> writer) {
    ByteBuf out = Unpooled.buffer();
    writer.accept(out);
    return Bytes.wrap(ByteBufUtil.getBytes(out));
  }
}
