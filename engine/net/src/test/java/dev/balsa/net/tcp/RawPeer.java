package dev.balsa.net.tcp;

import dev.balsa.log.directory.Identity;
import dev.balsa.net.tls.TlsFiles;
import dev.balsa.net.tls.TlsSockets;
import dev.balsa.net.wire.Frame;
import dev.balsa.net.wire.FrameType;
import dev.balsa.net.wire.HelloFrame;
import dev.balsa.net.wire.RejectionFrame;
import dev.balsa.node.admission.Hello;
import dev.balsa.testing.Await;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import javax.net.ssl.SSLSocket;

/** A manually driven peer on a plain socket. */
public final class RawPeer implements Closeable {
  private final Socket socket;
  private ByteBuf received = Unpooled.buffer();
  private final CRC32C crc = new CRC32C();

  private RawPeer(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
    socket.setTcpNoDelay(true);
  }

  static RawPeer dial(InetSocketAddress address) throws IOException {
    return new RawPeer(new Socket(address.getAddress(), address.getPort()));
  }

  /**
   * Listens in place of a member, with a small receive buffer so that backpressure builds quickly.
   */
  public static ServerSocket listen(InetSocketAddress address) throws IOException {
    ServerSocket server = new ServerSocket();
    server.setReuseAddress(true);
    server.setReceiveBufferSize(32 << 10);
    server.setSoTimeout((int) Await.TIMEOUT.toMillis());
    server.bind(address);
    return server;
  }

  static RawPeer accept(ServerSocket server) throws IOException {
    return new RawPeer(server.accept());
  }

  static RawPeer acceptTls(ServerSocket server, TlsFiles files) throws IOException {
    Socket plain = server.accept();
    SSLSocket socket =
        (SSLSocket)
            TlsSockets.context(files.trusted(), files.certificate(), files.key())
                .getSocketFactory()
                .createSocket(plain, "member", plain.getPort(), true);
    socket.setUseClientMode(false);
    return new RawPeer(socket);
  }

  static HelloFrame hello(Identity from, long to) {
    return new HelloFrame(new Hello(Members.OLD_BUILD, from, to, false, ""), 64 << 10, 8 << 20);
  }

  /** Returns the handshake of a member whose configuration includes both sides. */
  static HelloFrame namedHello(Identity from, long to) {
    return namedHello(from, to, "");
  }

  /** Like {@link #namedHello(Identity, long)}, with the sender's configured address. */
  static HelloFrame namedHello(Identity from, long to, String address) {
    return new HelloFrame(new Hello(Members.OLD_BUILD, from, to, true, address), 64 << 10, 8 << 20);
  }

  /** Dials and performs the handshake. */
  public static RawPeer connect(InetSocketAddress address, Identity from, long to)
      throws IOException {
    RawPeer peer = dial(address);
    peer.send(FrameType.HELLO, hello(from, to)::encode);
    peer.expect(FrameType.WELCOME);
    return peer;
  }

  /** Accepts a member's connection and performs the handshake. */
  public static RawPeer welcome(ServerSocket server, Identity as, long from) throws IOException {
    RawPeer peer = accept(server);
    peer.expect(FrameType.HELLO);
    peer.send(FrameType.WELCOME, hello(as, from)::encode);
    return peer;
  }

  public void send(FrameType type, Consumer<ByteBuf> body) throws IOException {
    ByteBuf out = Unpooled.directBuffer();
    int start = Frame.open(out, type);
    body.accept(out);
    Frame.seal(out, start, crc);
    byte[] bytes = new byte[out.readableBytes()];
    out.readBytes(bytes);
    out.release();
    sendBytes(bytes);
  }

  void sendBytes(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  /** Returns the next frame, or null at the end of the stream. */
  public Frame read() throws IOException {
    byte[] chunk = new byte[8192];
    InputStream in = socket.getInputStream();
    while (true) {
      Frame frame = Frame.read(received, Integer.MAX_VALUE, crc);
      if (frame != null) {
        return frame;
      }
      int count = in.read(chunk);
      if (count < 0) {
        return null;
      }
      // Earlier frames are views of the old buffer.
      received = Unpooled.copiedBuffer(received, Unpooled.wrappedBuffer(chunk, 0, count));
    }
  }

  public Frame expect(FrameType type) throws IOException {
    Frame frame = read();
    while (frame != null && frame.type() == FrameType.PING && type != FrameType.PING) {
      frame = read();
    }
    if (frame == null || frame.type() != type) {
      throw new AssertionError(
          "expected " + type + ", got " + (frame == null ? "end of stream" : frame.type()));
    }
    return frame;
  }

  /** Returns the rejection that closes the connection, skipping earlier frames. */
  public RejectionFrame rejection() throws IOException {
    for (Frame frame = read(); frame != null; frame = read()) {
      if (frame.type() == FrameType.REJECTED) {
        return RejectionFrame.decode(frame.body());
      }
    }
    throw new AssertionError("the connection closed without a rejection");
  }

  /** Reads until the end of the stream or a connection reset. */
  void awaitEnd() {
    try {
      while (read() != null) {
        // Discards the frame.
      }
    } catch (IOException reset) {
      if (reset instanceof java.net.SocketTimeoutException) {
        throw new AssertionError(reset);
      }
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
