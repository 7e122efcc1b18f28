package dev.balsa.bench.far;

import dev.balsa.faults.LocalMember;
import dev.balsa.faults.PortBlock;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;

/**
 * The current conditions of a cluster, and the TCP proxies that impose them on its connections.
 * Thread-safe.
 *
 * <p>A proxy acknowledges bytes as soon as it reads them, so TCP's window and slow start have no
 * effect. A connection ends when either side closes it, after the bytes in flight have arrived.
 */
public final class Environment implements Closeable {
  static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  /**
   * With a larger buffer, a sender would not notice a full link. A smaller one would hold too few
   * of the loopback interface's 64 KiB segments, and TCP would stall.
   */
  private static final int RECEIVE_BUFFER_BYTES = 128 << 10;

  /** Bounds the memory if a receiver does not read. Allows 1.6 GB/s at an 80 ms round trip. */
  private static final int IN_FLIGHT_BYTES_MAX = 64 << 20;

  private final List<ServerSocket> listeners = new CopyOnWriteArrayList<>();
  private final LongAdder wireBytes = new LongAdder();
  private volatile Conditions conditions = Conditions.LOCAL;

  Environment() {}

  /** Returns an environment that only delays the network, by half the round trip each way. */
  public static Environment withRoundTrip(int millis) {
    Environment environment = new Environment();
    environment.set(Conditions.network(millis, Conditions.UNLIMITED));
    return environment;
  }

  /** Returns members that each advertise a new proxy, and have their files in the directory. */
  public List<LocalMember> members(int size, PortBlock ports, Path directory) throws IOException {
    List<LocalMember> members = new ArrayList<>();
    for (int id = 1; id <= size; id++) {
      int peer = ports.next();
      int proxy = proxy(peer).getPort();
      Path log = directory.resolve("m" + id + ".log");
      members.add(
          new LocalMember(id, peer, proxy, ports.next(), directory.resolve("m" + id), log, log));
    }
    return members;
  }

  Conditions conditions() {
    return conditions;
  }

  /** Changes the conditions, also for open connections. */
  void set(Conditions newConditions) {
    conditions = newConditions;
  }

  /** Returns the bytes that all proxies have read, in both directions, without TCP's headers. */
  long wireBytes() {
    return wireBytes.sum();
  }

  /** Starts a proxy for a loopback port, and returns the proxy's address. */
  InetSocketAddress proxy(int port) throws IOException {
    ServerSocket listener = new ServerSocket();
    listeners.add(listener);
    listener.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
    listener.bind(new InetSocketAddress(LOOPBACK, 0));
    start(() -> {
      while (!listener.isClosed()) {
        Socket dialer = listener.accept();
        start(() -> serve(dialer, port));
      }
    });
    return new InetSocketAddress(LOOPBACK, listener.getLocalPort());
  }

  private void serve(Socket dialer, int port) throws IOException, InterruptedException {
    try (dialer;
        Socket target = new Socket()) {
      target.setReceiveBufferSize(RECEIVE_BUFFER_BYTES);
      target.connect(new InetSocketAddress(LOOPBACK, port));
      dialer.setTcpNoDelay(true);
      target.setTcpNoDelay(true);
      start(new Direction(target, dialer)::deliver);
      new Direction(dialer, target).deliver();
    }
  }

  /** Bytes in flight. An empty packet ends the connection. */
  private static final class Packet {
    final byte[] bytes;
    final long arrivalNanos;

    Packet(byte[] bytes, long arrivalNanos) {
      this.bytes = bytes;
      this.arrivalNanos = arrivalNanos;
    }
  }

  /** One direction of a connection. One thread reads, and another writes. */
  private final class Direction {
    private final Socket from;
    private final Socket to;
    private final BlockingQueue<Packet> inFlight = new LinkedBlockingQueue<>();
    private final Semaphore room = new Semaphore(IN_FLIGHT_BYTES_MAX);

    Direction(Socket from, Socket to) {
      this.from = from;
      this.to = to;
    }

    void deliver() throws IOException, InterruptedException {
      Thread reader = start(this::read);
      try (from;
          to) {
        for (Packet packet = inFlight.take(); packet.bytes.length > 0; packet = inFlight.take()) {
          parkUntil(packet.arrivalNanos);
          to.getOutputStream().write(packet.bytes);
          room.release(packet.bytes.length);
        }
      } finally {
        reader.interrupt();
      }
    }

    private void read() throws IOException, InterruptedException {
      Link link = new Link(System.nanoTime());
      byte[] buffer = new byte[Link.READ_BYTES_MAX];
      try {
        int length;
        while ((length = from.getInputStream().read(buffer, 0, Link.readBytes(conditions))) > 0) {
          long arrivalNanos = link.send(length, conditions, System.nanoTime());
          wireBytes.add(length);
          room.acquire(length);
          inFlight.add(new Packet(Arrays.copyOf(buffer, length), arrivalNanos));
          parkUntil(link.writableNanos());
        }
      } finally {
        inFlight.add(new Packet(new byte[0], 0));
      }
    }
  }

  /** Work on a socket, which ends when the socket is closed. */
  @FunctionalInterface
  interface SocketTask {
    void run() throws IOException, InterruptedException;
  }

  /** Runs a task on a platform thread, because the timers of virtual threads are less exact. */
  static Thread start(SocketTask task) {
    return Thread.ofPlatform()
        .daemon()
        .name("proxy")
        .start(() -> {
          try {
            task.run();
          } catch (IOException | InterruptedException closed) {
            // The other side sees a closed connection, as it would without a proxy.
          }
        });
  }

  /** Waits until a value of {@link System#nanoTime}. */
  static void parkUntil(long nanos) {
    for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }

  /** Stops accepting connections. The open ones end when their members stop. */
  @Override
  public void close() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
  }
}
