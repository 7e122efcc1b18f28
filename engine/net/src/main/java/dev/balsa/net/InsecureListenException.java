package dev.balsa.net;

import java.net.InetSocketAddress;

/** Refuses to open a port to other machines without authentication. */
public final class InsecureListenException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  InsecureListenException(String whom, InetSocketAddress address) {
    super(
        "will not listen for "
            + whom
            + " on "
            + address.getAddress().getHostAddress()
            + ":"
            + address.getPort()
            + ": other machines can reach it, and without TLS the port would trust them all; name"
            + " certificates, or a loopback address, or say that it is to be unsafe");
  }
}
