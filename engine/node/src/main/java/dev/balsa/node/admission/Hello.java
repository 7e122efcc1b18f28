package dev.balsa.node.admission;

import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import java.util.List;

/**
 * The first message on a connection: the identity of the sender, and the member that it expects at
 * the other end.
 *
 * @param groupId the Raft group of the sender
 * @param peerId the member that the sender expects
 * @param named whether the sender's newest configuration names both members
 * @param address the sender's address in that configuration, as host:port; empty if there is none
 * @param founder the member that the sender wants to draw the id of their restored cluster; 0 once
 *     the cluster has formed
 * @param known the peers that the sender remembers, at most {@link KnownPeer#MAX}
 */
public record Hello(
    Identity identity,
    long groupId,
    long peerId,
    boolean named,
    String address,
    long founder,
    List<KnownPeer> known) {
  /** Copies the list. */
  public Hello {
    known = List.copyOf(known);
  }

  /** Creates the message of a member that remembers no peer and has not been restored. */
  public Hello(Identity identity, long groupId, long peerId, boolean named, String address) {
    this(identity, groupId, peerId, named, address, 0, List.of());
  }
}
