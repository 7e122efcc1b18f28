package dev.balsa.net.tcp;

import dev.balsa.core.Bytes;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.net.Security;
import dev.balsa.net.tls.TlsSockets;
import dev.balsa.net.wire.CallFrame;
import dev.balsa.net.wire.Frame;
import dev.balsa.net.wire.FrameType;
import dev.balsa.net.wire.RejectionFrame;
import dev.balsa.net.wire.WireFormatException;
import dev.balsa.node.Build;
import dev.balsa.node.admission.RejectionReason;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;

/**
 * Sends infrequent non-Raft requests to a member's peer port, each on a separate connection. The
 * caller needs a member certificate but need not be a member yet. Thread-safe.
 *
 * @param security the peer security setting
 * @param caller the number of the calling member, or 0 if it has none yet
 * @param build the caller's build
 */
public record PeerCalls(Security security, long caller, Build build) {
  /** Maximum request size, in bytes. */
  public static final int REQUEST_BYTES_MAX = CallFrame.REQUEST_BYTES_MAX;

  /** How long a member keeps a call's connection open, in milliseconds. */
  public static final int REPLY_MILLIS_MAX = 30_000;

  /**
   * A built-in request to which every transport responds with its 8-byte bootstrap ID, at any
   * cluster level.
   */
  public static final Bytes BOOTSTRAP_ID = Bytes.utf8("id?");

  private static final int REPLY_BYTES_MAX = 64 << 10;

  /** Creates a caller that runs {@link Build#current()}. */
  public PeerCalls(Security security, long caller) {
    this(security, caller, Build.current());
  }

  /** Handles calls. */
  @FunctionalInterface
  public interface Handler {
    /**
     * Handles a request. Called on the transport thread, and must not block.
     *
     * @param caller the claimed member number; verified only if certificates identify members
     * @return a reply of at most 64 KiB; if the future fails, its message is sent to the caller
     */
    CompletableFuture<Bytes> handle(long caller, Bytes request);
  }

  /**
   * Sends a request and waits for the reply.
   *
   * @param timeoutMillis the timeout for connecting and for each read
   * @throws ConnectException if the request was not sent
   * @throws UnsupportedFormatException if this build is below the level of the member's cluster. If
   *     {@link Security#identifiesMembers}, that rejection is an ordinary {@code IOException}
   * @throws IOException if no reply was received; the request may have been delivered
   */
  public Bytes call(String host, int port, Bytes request, int timeoutMillis) throws IOException {
    if (security instanceof Security.OptionalTls optional) {
      try {
        return new PeerCalls(new Security.Tls(optional.files()), caller, build)
            .call(host, port, request, timeoutMillis);
      } catch (ConnectException | SSLHandshakeException notDelivered) {
        // The member may accept only plaintext.
      }
    }
    // Set up TLS before connecting: in a new process, that can take longer than the handshake
    // timeout.
    try (Socket socket =
        security instanceof Security.Tls tls ? TlsSockets.forMember(tls.source()) : new Socket()) {
      connect(socket, host, port, timeoutMillis);
      CRC32C crc = new CRC32C();
      ByteBuf buffer = Unpooled.buffer();
      int start = Frame.open(buffer, FrameType.CALL);
      CallFrame call = new CallFrame(build, caller, request);
      call.encode(buffer);
      Frame.seal(buffer, start, crc);
      buffer.readBytes(socket.getOutputStream(), buffer.readableBytes());
      Frame reply = Frame.readFrom(socket.getInputStream(), 1 + REPLY_BYTES_MAX);
      // With a timeout, closing a TLS socket waits that long for the peer to close its end.
      socket.setSoTimeout(0);
      if (reply.type() != FrameType.REPLY) {
        RejectionFrame rejection = RejectionFrame.decode(reply.body());
        // A call has only an address, so it cannot check which member the certificate names.
        if (rejection.reason() == RejectionReason.BUILD_TOO_OLD && !security.identifiesMembers()) {
          UnsupportedFormatException.checkLevel(
              "the member at " + host + ":" + port, rejection.level(), build.highestLevel());
        }
        throw new IOException(rejection.text());
      }
      return call.decodeReply(reply.body());
    } catch (WireFormatException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
  }

  /**
   * Returns whether the process at an address is a member whose bootstrap ID has {@linkplain
   * Bootstrap#haveSameOrigin the same origin} as the given one. This needs no certificate, so the
   * answer can guard against an operator's error, but not against an attacker.
   *
   * @param timeoutMillis the timeout for connecting and for each read
   * @return false also if there is no answer
   */
  public boolean hasOrigin(String host, int port, long bootstrapId, int timeoutMillis) {
    try {
      Bytes reply = call(host, port, BOOTSTRAP_ID, timeoutMillis);
      return reply.length() == Long.BYTES
          && Bootstrap.haveSameOrigin(bootstrapId, ByteBuffer.wrap(reply.toArray()).getLong());
    } catch (IOException mayRequireCertificate) {
      return selects(host, port, originProtocol(bootstrapId), timeoutMillis);
    }
  }

  /**
   * Returns the application protocol (ALPN) that a member selects if a TLS client offers it. That
   * happens before the member asks for a certificate, and only confirms what the client knew.
   */
  static String originProtocol(long bootstrapId) {
    return "balsa-origin-%016x".formatted(Bootstrap.origin(bootstrapId));
  }

  private static boolean selects(String host, int port, String protocol, int timeoutMillis) {
    try (SSLSocket socket = TlsSockets.offering(protocol)) {
      try {
        connect(socket, host, port, timeoutMillis);
      } catch (ConnectException expected) {
        // The handshake ends at the member's certificate, which follows its selection.
      }
      return protocol.equals(socket.getApplicationProtocol());
    } catch (IOException noSocket) {
      return false;
    }
  }

  private static void connect(Socket socket, String host, int port, int timeoutMillis)
      throws ConnectException {
    try {
      socket.connect(new InetSocketAddress(UncachedHosts.address(host), port), timeoutMillis);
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
