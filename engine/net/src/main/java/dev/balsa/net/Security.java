package dev.balsa.net;

import dev.balsa.net.tls.TlsFiles;
import dev.balsa.net.tls.TlsRules;
import dev.balsa.net.tls.TlsSource;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** How a port authenticates its clients or peers. */
public sealed interface Security {
  /** Plaintext on a loopback address, so that only local processes can connect. */
  record LoopbackOnly() implements Security {}

  /** Plaintext without authentication. Suitable only for isolated networks. */
  record UnsafePlaintext() implements Security {}

  /**
   * Authentication with TLS certificates.
   *
   * @param source the certificate files, or the application's context
   */
  record Tls(TlsSource source) implements Security {}

  /**
   * Plaintext without authentication, but TLS with the peers that use it, so that a running cluster
   * can switch to {@link Tls} one member at a time. Only for peer ports.
   *
   * @param files the certificate files
   */
  record OptionalTls(TlsFiles files) implements Security {}

  /**
   * Checks that this setting permits listening on an address.
   *
   * @param users who connects to the port, such as "clients"; used in the error message
   * @throws InsecureListenException if other machines could connect without authentication
   */
  default void check(SocketAddress address, String users) {
    if (this instanceof LoopbackOnly
        && address instanceof InetSocketAddress tcp
        && !tcp.isUnresolved()
        && !tcp.getAddress().isLoopbackAddress()) {
      throw new InsecureListenException(users, tcp);
    }
  }

  /**
   * Returns whether certificates identify individual members, so that one cannot impersonate
   * another.
   */
  default boolean identifiesMembers() {
    return this instanceof Tls tls && tls.source().rules().peerName() == TlsRules.PeerName.MEMBER;
  }
}
