package dev.balsa.node.admission;

import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.node.Build;
import java.util.List;

/**
 * The first message on a connection, which identifies the sender and the expected receiver.
 *
 * @param build the sender's build
 * @param peerId the member that the sender expects to reach
 * @param named whether the sender's latest configuration includes both members
 * @param address the sender's address in that configuration, as host:port, or empty if there is
 *     none
 * @param founder the sender's vote for the member that generates the ID of their restored cluster;
 *     0 once the cluster has formed
 * @param known the peers that the sender has recorded; at most {@link KnownPeer#MAX}
 */
public record Hello(
    Build build,
    Identity identity,
    long peerId,
    boolean named,
    String address,
    long founder,
    List<KnownPeer> known) {
  /** Copies the list. */
  public Hello {
    known = List.copyOf(known);
  }

  /** Creates the message of a member that has no known peers and was not restored. */
  public Hello(Build build, Identity identity, long peerId, boolean named, String address) {
    this(build, identity, peerId, named, address, 0, List.of());
  }
}
