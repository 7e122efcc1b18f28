package dev.balsa.net;

import dev.balsa.log.directory.FencedDirectory;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.node.admission.RefusalReason;
import java.net.SocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An event for a {@link NetListener}. The texts are meant for people. */
public sealed interface NetEvent {
  /** Which way the messages of a connection go. */
  enum Direction {
    /** This member dialled and sends. */
    OUTBOUND,
    /** The other side dialled and sends. */
    INBOUND
  }

  /** A handshake succeeded; the address is null if the connection is gone already. */
  record Connected(long member, Direction direction, @Nullable SocketAddress remote)
      implements NetEvent {}

  /** A connection that had been made is gone. */
  record Disconnected(long member, Direction direction, String text) implements NetEvent {}

  /**
   * A handshake did not end in a connection. While the cause lasts this is repeated at each
   * attempt.
   *
   * @param direction whether this member had dialled
   * @param byPeer whether the other side refused, or this one
   * @param member the member that this one dialled, or that the other side claims to be; 0 if it
   *     never said
   * @param remote the other side's address, or null if it was gone before it was known
   * @param text the expected value, the received one, and the next step
   */
  record Refused(
      Direction direction,
      boolean byPeer,
      long member,
      @Nullable SocketAddress remote,
      RefusalReason reason,
      String text)
      implements NetEvent {}

  /**
   * A member could not be reached. Told at the first failure, then not before it has been reached
   * again.
   */
  record Unreachable(long member, SocketAddress remote, String text) implements NetEvent {}

  /**
   * Messages for a member are dropped since too much waits for it. Told once until nothing waits
   * any more.
   */
  record Overloaded(long member, String text) implements NetEvent {}

  /**
   * These records of other members must be kept from now on, durably.
   *
   * @param members at most {@link KnownPeer#MAX}, the earliest met first
   */
  record Known(List<KnownPeer> members) implements NetEvent {}

  /**
   * This member has joined a cluster. The listener must store the id durably before it returns. If
   * it throws an exception, the connection is rejected, and the next handshake repeats the event.
   *
   * @param bootstrapId the beginning of that cluster
   */
  record Joined(long bootstrapId) implements NetEvent {}

  /**
   * A known peer has found that the data of this member are old, copied or replaced. The member
   * must stop for good; see docs/server/identity.md.
   */
  record Retired(FencedDirectory fencedDirectory, String text) implements NetEvent {}

  /**
   * A member came with another data directory than the one that is known. It is sent away until a
   * configuration names it, or let in as a provisional peer if it has one that names both. Repeated
   * with each attempt, or as often while it is provisional; see docs/server/repair.md.
   */
  record JoinRequested(Identity successor) implements NetEvent {}

  /**
   * The files of the certificates were replaced, and the new ones are in use. By another thread.
   */
  record CertificatesLoaded(String text) implements NetEvent {}

  /**
   * The files of the certificates were replaced by some that cannot be used, so the old ones stay
   * in use; or this member's certificate is past its dates: an alarm, told once. By another thread.
   */
  record CertificatesKept(String text) implements NetEvent {}

  /** Code of this process failed in the transport's thread; the transport goes on. */
  record Failed(String text, Throwable cause) implements NetEvent {}
}
