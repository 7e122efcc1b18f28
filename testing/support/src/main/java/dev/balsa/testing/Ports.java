package dev.balsa.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Reserves TCP ports for tests that must know a port before they bind it. Thread-safe.
 *
 * <p>A port found by binding port 0 is in the ephemeral range, so any outgoing connection can take
 * it once the probe is closed. These ports are below that range instead. A JVM claims a block of
 * them by listening on the block's first port until it exits, so concurrent test runs never share a
 * port, and no port is returned twice.
 */
public final class Ports {
  private static final int FIRST_BLOCK = 12_000;
  private static final int FIRST_EPHEMERAL = 32_768;
  private static final int BLOCK_SIZE = 100;

  /** Keeps the sockets reachable; the garbage collector would close them otherwise. */
  private static final List<ServerSocket> CLAIMS = new ArrayList<>();

  private static int next;
  private static int blockEnd = FIRST_BLOCK;

  private Ports() {}

  /** Returns an unused loopback port. */
  public static int reserve() {
    return reserve(1).getFirst();
  }

  /**
   * Returns consecutive unused loopback ports.
   *
   * @param count from 1 to 99
   * @throws IllegalStateException if all blocks are taken
   */
  public static synchronized List<Integer> reserve(int count) {
    if (count < 1 || count >= BLOCK_SIZE) {
      throw new IllegalArgumentException("count must be from 1 to 99, but is " + count);
    }
    while (true) {
      if (CLAIMS.isEmpty() || next + count > blockEnd) {
        claimBlock();
      }
      List<Integer> ports = IntStream.range(next, next + count).boxed().toList();
      next += count;
      if (ports.stream().allMatch(Ports::isUnused)) {
        return ports;
      }
    }
  }

  private static void claimBlock() {
    for (int start = blockEnd; start + BLOCK_SIZE <= FIRST_EPHEMERAL; start += BLOCK_SIZE) {
      try {
        CLAIMS.add(listen(start));
      } catch (IOException claimedByAnotherProcess) {
        continue;
      }
      next = start + 1;
      blockEnd = start + BLOCK_SIZE;
      return;
    }
    throw new IllegalStateException("no unused block of ports below " + FIRST_EPHEMERAL);
  }

  private static boolean isUnused(int port) {
    try {
      listen(port).close();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static ServerSocket listen(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }
}
