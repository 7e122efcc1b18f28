package dev.balsa.cli.server;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;

/**
 * What a unit that was written for etcd expects of its main process; see sd_notify(3). It calls the
 * C library of 64-bit Linux, because the JDK has no datagram Unix sockets, and systemd ignores
 * notifications from a child process.
 */
final class Systemd {
  private static final short AF_UNIX = 1;
  private static final int SOCK_DGRAM = 2;
  private static final int SIGTERM = 15;
  private static final int FAMILY_BYTES = 2;

  private Systemd() {}

  /**
   * Sends {@code READY=1}.
   *
   * @param socket the value of {@code NOTIFY_SOCKET}: a path, or an abstract name after {@code @}
   */
  static void notifyReady(String socket) throws IOException {
    byte[] name = socket.replaceFirst("^@", "\0").getBytes(UTF_8);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment address = arena.allocate(FAMILY_BYTES + name.length, FAMILY_BYTES);
      address.set(JAVA_SHORT, 0, AF_UNIX);
      MemorySegment.copy(name, 0, address, JAVA_BYTE, FAMILY_BYTES, name.length);
      MemorySegment message = arena.allocateFrom(JAVA_BYTE, "READY=1".getBytes(UTF_8));
      int descriptor = call("socket", (int) AF_UNIX, SOCK_DGRAM, 0);
      int sent =
          call(
              "sendto",
              descriptor,
              message,
              message.byteSize(),
              0,
              address,
              (int) address.byteSize());
      call("close", descriptor);
      if (sent < 0) {
        throw new IOException("cannot send to NOTIFY_SOCKET=" + socket);
      }
    }
  }

  /**
   * Ends this process with SIGTERM, as etcd does after its shutdown. systemd counts that as a clean
   * exit, but not the JVM's exit code 143.
   */
  static void terminate() throws IOException {
    call("signal", SIGTERM, MemorySegment.NULL);
    call("raise", SIGTERM);
  }

  /** Calls a function, and returns the low 32 bits of its result. */
  @SuppressWarnings("restricted")
  private static int call(String function, Object... arguments) throws IOException {
    MemoryLayout[] types =
        Arrays.stream(arguments)
            .map(each ->
                each instanceof Integer ? JAVA_INT : each instanceof Long ? JAVA_LONG : ADDRESS)
            .toArray(MemoryLayout[]::new);
    try {
      Linker linker = Linker.nativeLinker();
      return (int)
          linker
              .downcallHandle(
                  linker.defaultLookup().findOrThrow(function),
                  FunctionDescriptor.of(JAVA_INT, types))
              .invokeWithArguments(arguments);
    } catch (Throwable e) {
      throw new IOException("cannot call " + function + ": " + e, e);
    }
  }
}
