package dev.balsa.net.tcp;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;

/** Explains to an operator why a socket cannot listen on an address. Thread-safe. */
public final class BindFailure {
  private BindFailure() {}

  /**
   * Returns an exception that names the address, the cause and the remedy.
   *
   * @param address a resolved address
   * @param cause the message of the failure
   * @return an {@link AddressInUseException} only if another socket has the address
   */
  public static BindException of(SocketAddress address, String cause) {
    String where = address.toString();
    if (address instanceof InetSocketAddress tcp) {
      where = NetUtil.toSocketAddressString(tcp.getAddress().getHostAddress(), tcp.getPort());
      if (!isLocal(tcp.getAddress())) {
        return new BindException(
            "cannot listen on " + where + ": not a local address; use one that 'ip address' lists");
      }
    }
    // Java does not expose errno.
    if (cause.contains("in use")) {
      return new AddressInUseException(
          "another process is listening on "
              + where
              + "; stop it (ss -ltnp shows the process) or use a different address");
    }
    return new BindException("cannot listen on " + where + ": " + cause);
  }

  private static boolean isLocal(InetAddress address) {
    try (ServerSocket anyPort = new ServerSocket(0, 1, address)) {
      return anyPort.isBound();
    } catch (IOException e) {
      return !(e instanceof BindException);
    }
  }
}
