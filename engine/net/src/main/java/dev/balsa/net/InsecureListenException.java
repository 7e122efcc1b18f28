package dev.balsa.net;

import java.net.InetSocketAddress;

/** Thrown on an attempt to listen on a non-loopback address without authentication. */
public final class InsecureListenException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;

  InsecureListenException(String whom, InetSocketAddress address) {
    super(
        "cannot listen for "
            + whom
            + " on "
            + address.getAddress().getHostAddress()
            + ":"
            + address.getPort()
            + ": other machines could connect without authentication; configure TLS "
            + "certificates, use a loopback address, or explicitly allow unsafe plaintext");
  }
}
