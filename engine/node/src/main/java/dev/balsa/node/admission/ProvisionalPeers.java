package dev.balsa.node.admission;

import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.MemberId;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Peers that may connect although no configuration or setting on this member names them: a newer
 * configuration may. They are replacements of known members, and members with new numbers. See
 * docs/server/repair.md.
 */
final class ProvisionalPeers {
  /*
   * A provisional peer never takes the place of another peer: a machine with the number of a
   * member by mistake takes nothing away from that member. It is provisional only while it is
   * connected. Of two with one number the later one stays, so that neither keeps the other out for
   * good: the replacement that can join needs only some time until a configuration names it.
   */

  /** Provisional peers with one number; the oldest beyond this is removed. */
  static final int PER_NUMBER_MAX = 1;

  private static final long NONE = 0;

  /**
   * A provisional peer.
   *
   * @param beside the known member with the same number; {@link #NONE} if the number is new
   * @param askedNanos time of its last join request
   */
  private record Peer(Identity identity, long beside, InetSocketAddress address, long askedNanos) {
    Peer at(InetSocketAddress newAddress) {
      return new Peer(identity, beside, newAddress, askedNanos);
    }
  }

  private final LinkedHashMap<Long, Peer> peers = new LinkedHashMap<>();
  private Map<Long, InetSocketAddress> members = Map.of();

  /** Adds the addresses of the provisional peers. */
  void addTo(Map<Long, InetSocketAddress> all) {
    peers.forEach((id, peer) -> all.put(id, peer.address()));
  }

  boolean contains(long member) {
    return peers.containsKey(member);
  }

  /** The known member that an unknown replacement would replace; null if there is none. */
  @Nullable Long memberBeside(long successor) {
    return MemberId.isSuccessor(successor) && !members.containsKey(successor)
        ? memberWithNumberOf(successor)
        : null;
  }

  private @Nullable Long memberWithNumberOf(long id) {
    for (long member : members.keySet()) {
      if (MemberId.isSameNumber(member, id)) {
        return member;
      }
    }
    return null;
  }

  /** The address at which a provisional peer can be dialled; null if it cannot be one. */
  @Nullable InetSocketAddress address(Hello theirs, long own) {
    long id = theirs.identity().memberId();
    if (!theirs.named() || theirs.peerId() != own || members.containsKey(id)) {
      return null;
    }
    Long beside = memberBeside(id);
    if (beside != null) {
      return members.get(beside);
    }
    return memberWithNumberOf(id) == null && hasRoomFor(id)
        ? MemberAddresses.parsed(theirs.address())
        : null;
  }

  private boolean hasRoomFor(long newNumber) {
    return peers.containsKey(newNumber)
        || peers.values().stream().filter(peer -> peer.beside() == NONE).count()
            < Admission.PROVISIONAL_MAX;
  }

  /** Adds a provisional peer, or updates it. */
  void admit(Identity identity, InetSocketAddress address, long nowNanos) {
    long id = identity.memberId();
    Peer peer =
        new Peer(
            identity, Objects.requireNonNullElse(memberWithNumberOf(id), NONE), address, nowNanos);
    if (peers.replace(id, peer) == null) {
      makeRoom(id);
      peers.put(id, peer);
    }
  }

  private void makeRoom(long id) {
    List<Long> sameNumber = new ArrayList<>();
    for (long peer : peers.keySet()) {
      if (MemberId.isSameNumber(peer, id)) {
        sameNumber.add(peer);
      }
    }
    for (int i = 0; i <= sameNumber.size() - PER_NUMBER_MAX; i++) {
      peers.remove(sameNumber.get(i));
    }
  }

  /**
   * Sets the members. A peer that is a member now is no longer provisional. A replacement whose old
   * member is gone, and a new number that is no longer new, must connect again.
   */
  void settle(Map<Long, InetSocketAddress> newMembers) {
    members = newMembers;
    peers
        .entrySet()
        .removeIf(each ->
            members.containsKey(each.getKey())
                || each.getValue().beside()
                    != Objects.requireNonNullElse(memberWithNumberOf(each.getKey()), NONE));
    peers.replaceAll((id, peer) -> peer.at(members.getOrDefault(peer.beside(), peer.address())));
  }

  /** Removes a peer that has no connection any more. */
  void disconnected(long member) {
    peers.remove(member);
  }

  /**
   * The replacements whose last join request is at least {@code againNanos} old; each makes a new
   * one now.
   */
  List<Identity> joinRequests(long nowNanos, long againNanos) {
    List<Identity> due = new ArrayList<>();
    peers.replaceAll((id, peer) -> {
      if (peer.beside() == NONE || nowNanos - peer.askedNanos() < againNanos) {
        return peer;
      }
      due.add(peer.identity());
      return new Peer(peer.identity(), peer.beside(), peer.address(), nowNanos);
    });
    return due;
  }
}
