package dev.balsa.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.server.config.GrpcSettings;
import dev.balsa.testing.SystemTest;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests misbehaving gRPC clients by writing raw HTTP/2 frames. */
class GrpcFramesTest {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int RST_STREAM = 3;
  private static final int SETTINGS = 4;
  private static final int REFUSED_STREAM = 7;
  private static final int END_HEADERS = 4;

  @Test
  void acceptsAuthorityOfOldGoClients() throws IOException {
    try (TestServer served = new TestServer();
        Socket socket = connect(served)) {
      open(socket, 1, "Put", "#initially=[127.0.0.1:2379;127.0.0.1:22379]");
      message(socket, 1, 0, new byte[0]);
      assertThat(readUntil(socket, "not provided")).contains("etcdserver: key is not provided");
    }
  }

  @Test
  void unfinishedRequestsCountAgainstTheQuota() throws IOException {
    try (TestServer served = new TestServer(TestServer.bodies(20_000, 20_000));
        Socket socket = connect(served)) {
      for (int stream : List.of(1, 3)) {
        open(socket, stream, "Put", "localhost");
        message(socket, stream, 19_000, new byte[15_000]);
      }
      assertThat(readUntil(socket, "requests")).contains("etcdserver: too many requests");
    }
  }

  @Test
  @SystemTest
  void disconnectsClientThatDoesNotReadLargeResponse() throws IOException {
    try (GrpcTestServer port = new GrpcTestServer(TestServer.writeTimeout(10));
        Socket socket = connect(port.served)) {
      port.put("a", 100_000);
      open(socket, 1, "Range", "localhost");
      message(socket, 1, GrpcTestServer.ALL.getSerializedSize(), GrpcTestServer.ALL.toByteArray());
      // The client never increases its 64 KiB window.
      assertThat(socket.getInputStream().readAllBytes().length).isLessThan(100_000);
    }
  }

  @Test
  @SystemTest
  void disconnectsClientThatDoesNotReadEndOfStream() throws IOException {
    // Loading gRPC must not count against the short idle timeout.
    try (GrpcTestServer first = new GrpcTestServer()) {
      first.put("a", 1);
    }
    try (GrpcTestServer port =
        new GrpcTestServer(TestServer.idleTimeout(TestSettings.PAUSE_TOLERANT_MILLIS))) {
      port.put("a", 100_000);
      try (Socket socket = connect(port.served)) {
        open(socket, 1, "RangeStream", "localhost");
        message(
            socket, 1, GrpcTestServer.ALL.getSerializedSize(), GrpcTestServer.ALL.toByteArray());
        assertThat(socket.getInputStream().readAllBytes().length).isBetween(60_000, 100_000);
      }
    }
  }

  /** CVE-2026-47244: this client never acknowledges the settings that announce the limit. */
  @Test
  void enforcesStreamLimitWithoutSettingsAck() throws IOException {
    GrpcSettings twoStreams = new GrpcSettings(2, 0, 0, 0, 1000);
    try (TestServer served = new TestServer(TestSettings.SERVER.with(twoStreams));
        Socket socket = connect(served)) {
      for (int stream : List.of(1, 3, 5)) {
        open(socket, stream, "Put", "localhost");
      }
      message(socket, 5, 0, new byte[0]);

      DataInputStream in = new DataInputStream(socket.getInputStream());
      while (true) {
        int lengthAndType = in.readInt();
        in.readByte();
        int stream = in.readInt();
        byte[] payload = in.readNBytes(lengthAndType >>> 8);
        if (stream == 5) {
          assertThat(lengthAndType & 0xff).isEqualTo(RST_STREAM);
          assertThat(ByteBuffer.wrap(payload).getInt()).isEqualTo(REFUSED_STREAM);
          return;
        }
      }
    }
  }

  private static Socket connect(TestServer served) throws IOException {
    Socket socket = new Socket(served.address().getAddress(), served.address().getPort());
    socket.setSoTimeout(TestSettings.LONG_MILLIS);
    socket.setTcpNoDelay(true);
    for (byte each : "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1)) {
      socket.getOutputStream().write(each);
    }
    frame(socket, SETTINGS, 0, 0, new byte[0]);
    return socket;
  }

  private static void open(Socket socket, int stream, String method, String authority)
      throws IOException {
    String block =
        header(":method", "POST")
            + header(":scheme", "http")
            + header(":path", "/etcdserverpb.KV/" + method)
            + header(":authority", authority)
            + header("content-type", "application/grpc")
            + header("te", "trailers");
    frame(socket, HEADERS, END_HEADERS, stream, block.getBytes(ISO_8859_1));
  }

  /** Encodes a literal header field without indexing (RFC 7541, 6.2.2). */
  private static String header(String name, String value) {
    return "\0" + (char) name.length() + name + (char) value.length() + value;
  }

  private static void message(Socket socket, int stream, int announced, byte[] sent)
      throws IOException {
    frame(
        socket,
        DATA,
        0,
        stream,
        ByteBuffer.allocate(5 + sent.length).put((byte) 0).putInt(announced).put(sent).array());
  }

  private static void frame(Socket socket, int type, int flags, int stream, byte[] payload)
      throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
    frame.putInt((payload.length << 8) | type).put((byte) flags).putInt(stream).put(payload);
    socket.getOutputStream().write(frame.array());
  }

  private static String readUntil(Socket socket, String end) throws IOException {
    StringBuilder text = new StringBuilder();
    while (text.indexOf(end) < 0) {
      int next = socket.getInputStream().read();
      assertThat(next).as("after %s", text).isNotNegative();
      text.append((char) next);
    }
    return text.toString();
  }
}
