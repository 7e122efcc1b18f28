package dev.balsa.net.tcp;

import dev.balsa.core.Bytes;
import dev.balsa.net.Security;
import dev.balsa.net.tls.TlsSockets;
import dev.balsa.net.wire.Frame;
import dev.balsa.net.wire.FrameType;
import dev.balsa.net.wire.HelloFrame;
import dev.balsa.net.wire.RefusalFrame;
import dev.balsa.net.wire.WireFormatException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import javax.net.ssl.SSLSocket;

/**
 * Rare requests to the peer port of a member, each on a connection of its own and outside of Raft.
 * The caller needs the certificate of a member, but need not be one yet. Safe for use by many
 * threads.
 *
 * @param security that of the members
 * @param caller the number of the calling member; 0 if it has none yet
 */
public record PeerCalls(Security security, long caller) {
  /** The longest request, in bytes. */
  public static final int REQUEST_BYTES_MAX = HelloFrame.BODY_BYTES_MAX - Long.BYTES;

  /** How long a member keeps the connection of a call open, in milliseconds. */
  public static final int ANSWER_MILLIS_MAX = 30_000;

  /** A request that every transport answers itself, with its bootstrap id as 8 bytes. */
  public static final Bytes BOOTSTRAP_ID = Bytes.utf8("id?");

  private static final int REPLY_BYTES_MAX = 64 << 10;

  /** Answers calls. */
  @FunctionalInterface
  public interface Handler {
    /**
     * Runs on the thread of the transport, and must not block.
     *
     * @param caller as the caller says; proved only where certificates name members
     * @return a reply of 64 KiB at most; the caller reads the message of a failure
     */
    CompletableFuture<Bytes> answer(long caller, Bytes request);
  }

  /**
   * Sends a request and waits for the reply.
   *
   * @param timeoutMillis for the connection, and for each wait after it
   * @throws ConnectException if the request has not left
   * @throws IOException if no reply came; the member may have got the request
   */
  public Bytes call(String host, int port, Bytes request, int timeoutMillis) throws IOException {
    // TLS is prepared first: in a new process that can take longer than a member waits for a
    // handshake.
    try (Socket socket =
        security instanceof Security.Tls tls ? TlsSockets.forMember(tls.files()) : new Socket()) {
      connect(socket, new InetSocketAddress(host, port), timeoutMillis);
      CRC32C crc = new CRC32C();
      ByteBuf buffer = Unpooled.buffer();
      int start = Frame.open(buffer, FrameType.CALL, 0);
      buffer.writeLong(caller).writeBytes(request.toArray());
      Frame.seal(buffer, start, crc);
      buffer.readBytes(socket.getOutputStream(), buffer.readableBytes());
      Frame reply = Frame.readFrom(socket.getInputStream(), REPLY_BYTES_MAX);
      if (reply.type() != FrameType.REPLY) {
        throw new IOException(RefusalFrame.decode(reply.body()).text());
      }
      return Bytes.wrap(reply.body());
    } catch (WireFormatException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
  }

  private static void connect(Socket socket, InetSocketAddress address, int timeoutMillis)
      throws ConnectException {
    try {
      socket.connect(address, timeoutMillis);
      socket.setSoTimeout(timeoutMillis);
      socket.setTcpNoDelay(true);
      if (socket instanceof SSLSocket tls) {
        tls.startHandshake();
      }
    } catch (IOException e) {
      throw (ConnectException) new ConnectException(WireFormatException.text(e)).initCause(e);
    }
  }
}
