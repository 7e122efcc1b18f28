package dev.balsa.net;

import dev.balsa.net.tls.TlsFiles;
import dev.balsa.net.tls.TlsRules;
import java.net.InetSocketAddress;

/** How a port authenticates its clients or peers. */
public sealed interface Security {
  /** Only this machine can connect: the port listens on a loopback address and no other. */
  record LoopbackOnly() implements Security {}

  /** The port trusts every machine that reaches it. For networks without other machines. */
  record UnsafePlaintext() implements Security {}

  /**
   * Certificates decide.
   *
   * @param files where they are
   */
  record Tls(TlsFiles files) implements Security {}

  /**
   * Checks that this is enough for an address.
   *
   * @param users the users of the port, as in "cannot listen for clients on"
   * @throws InsecureListenException if other machines could connect without authentication
   */
  default void check(InetSocketAddress address, String users) {
    if (this instanceof LoopbackOnly
        && !address.isUnresolved()
        && !address.getAddress().isLoopbackAddress()) {
      throw new InsecureListenException(users, address);
    }
  }

  /** Whether certificates name the members, so that no member can pose as another one. */
  default boolean namesMembers() {
    return this instanceof Tls tls && tls.files().rules().peerName() == TlsRules.PeerName.MEMBER;
  }
}
