package dev.balsa.testing;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A TCP proxy on loopback that behaves like a slow link to a server. All connections share one rate
 * toward the server; the other direction is not limited. Thread-safe.
 */
public final class RateLimitingProxy implements AutoCloseable {
  /** With the default receive buffer, the kernel would absorb megabytes and hide the full link. */
  private static final int BUFFER_BYTES = 16 << 10;

  /** How much unused capacity may be made up later, since a thread always oversleeps a little. */
  private static final long BURST_NANOS = 5_000_000;

  private final ServerSocket listener = new ServerSocket();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final AtomicLong forwardedBytes = new AtomicLong();
  private final AtomicLong busyUntilNanos = new AtomicLong(System.nanoTime());
  private final int serverPort;
  private final long bytesPerSecond;

  /** Starts a proxy for a loopback port, on which nothing needs to listen yet. */
  public RateLimitingProxy(int serverPort, long bytesPerSecond) throws IOException {
    this.serverPort = serverPort;
    this.bytesPerSecond = bytesPerSecond;
    listener.setReceiveBufferSize(BUFFER_BYTES);
    listener.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    Thread.ofPlatform().daemon().name("proxy").start(this::accept);
  }

  /** Returns the port that clients connect to. */
  public int port() {
    return listener.getLocalPort();
  }

  /** Returns the number of bytes forwarded to the server so far. */
  public long forwardedBytes() {
    return forwardedBytes.get();
  }

  private void accept() {
    try {
      while (true) {
        Socket client = listener.accept();
        sockets.add(client);
        Thread.ofPlatform().daemon().name("proxy-to-server").start(() -> serve(client));
      }
    } catch (IOException closed) {
      // close() closes the listener.
    }
  }

  private void serve(Socket client) {
    try (client;
        Socket server = new Socket(InetAddress.getLoopbackAddress(), serverPort)) {
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
      Thread.ofPlatform().daemon().name("proxy-to-client").start(() -> copy(server, client));
      InputStream in = client.getInputStream();
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        occupyLink(count);
        server.getOutputStream().write(buffer, 0, count);
        forwardedBytes.addAndGet(count);
      }
    } catch (IOException disconnected) {
      // Closing both sockets propagates the disconnect to the other side.
    } finally {
      sockets.remove(client);
    }
  }

  private static void copy(Socket server, Socket client) {
    try (client) {
      server.getInputStream().transferTo(client.getOutputStream());
    } catch (IOException disconnected) {
      // As in serve.
    }
  }

  private void occupyLink(int bytes) {
    long earliest = System.nanoTime() - BURST_NANOS;
    long nanos = bytes * 1_000_000_000L / bytesPerSecond;
    long done =
        busyUntilNanos.updateAndGet(busy -> (busy - earliest > 0 ? busy : earliest) + nanos);
    for (long wait = done - System.nanoTime(); wait > 0; wait = done - System.nanoTime()) {
      LockSupport.parkNanos(wait);
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
