package dev.balsa.lab.faults;

import dev.balsa.net.wire.Frame;
import dev.balsa.net.wire.FrameType;
import dev.balsa.net.wire.HelloFrame;
import dev.balsa.net.wire.RefusedException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;

/**
 * Listens at the advertised peer address of one member and passes connections on to it. While a
 * direction between two members is cut, its bytes wait, as on a network that drops packets.
 */
final class PeerProxy implements AutoCloseable {
  private static final int BUFFER_BYTES = 1 << 16;

  /** Tells whether bytes from one member to another are held back now. */
  interface Cuts {
    boolean isCut(long from, long to);
  }

  private final ServerSocket listener;
  private final long member;
  private final int memberPort;
  private final Cuts cuts;

  /** Takes over a bound socket. */
  PeerProxy(ServerSocket listener, long member, int memberPort, Cuts cuts) {
    this.listener = listener;
    this.member = member;
    this.memberPort = memberPort;
    this.cuts = cuts;
    Thread.startVirtualThread(this::accept);
  }

  private void accept() {
    try {
      while (true) {
        Socket dialer = listener.accept();
        Thread.startVirtualThread(() -> serve(dialer));
      }
    } catch (IOException closed) {
      // The run is over.
    }
  }

  private void serve(Socket dialer) {
    try (dialer;
        Socket target = new Socket(InetAddress.getLoopbackAddress(), memberPort)) {
      dialer.setTcpNoDelay(true);
      target.setTcpNoDelay(true);
      InputStream in = new BufferedInputStream(dialer.getInputStream());
      InputStream back = target.getInputStream();
      long peer = sender(in);
      Thread.startVirtualThread(() -> pass(back, dialer, member, peer));
      pass(in, target, peer, member);
    } catch (IOException | RefusedException gone) {
      // The dialer sees a closed connection, as it would without a proxy.
    }
  }

  /** All members dial from one host, so only the handshake tells them apart. 0 if there is none. */
  private static long sender(InputStream in) throws IOException, RefusedException {
    in.mark(Frame.HEADER_BYTES + HelloFrame.BODY_BYTES_MAX);
    Frame first = Frame.readFrom(in, HelloFrame.BODY_BYTES_MAX);
    in.reset();
    return first.type() == FrameType.HELLO
        ? HelloFrame.decode(first.body()).hello().identity().memberId()
        : 0;
  }

  private void pass(InputStream in, Socket out, long from, long to) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try (out) {
      for (int length = 0; length >= 0; ) {
        out.getOutputStream().write(buffer, 0, length);
        length = in.read(buffer);
        while (cuts.isCut(from, to) && !listener.isClosed()) {
          Thread.sleep(20);
        }
      }
    } catch (IOException | InterruptedException gone) {
      // Closing this socket ends the other direction, too.
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
