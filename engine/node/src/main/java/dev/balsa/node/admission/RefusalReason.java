package dev.balsa.node.admission;

import dev.balsa.log.directory.FencedDirectory;
import org.jspecify.annotations.Nullable;

/** Why a member refuses a connection. The numbers are part of the wire format and never change. */
public enum RefusalReason {
  /** A reason that this version does not know; the text of the refusal explains it. */
  OTHER(0),
  /** The two sides speak different versions of the protocol. */
  PROTOCOL_VERSION(1),
  /** The other side belongs to another cluster. */
  WRONG_CLUSTER(2),
  /** The other side serves another Raft group. */
  WRONG_GROUP(3),
  /** At the address of one member another member answers. */
  WRONG_MEMBER(4),
  /** No list of members and no configuration on this side names the other. */
  UNKNOWN_MEMBER(5),
  /** A member reached itself: another member's address is its own. */
  ITSELF(6),
  /** Two processes use the same member id. */
  SAME_MEMBER(7),
  /** The member's data directory is not the one it had before. */
  DIRECTORY_CHANGED(8),
  /**
   * The member's boot counter is below one seen before: an older copy of its data directory was put
   * back.
   */
  BOOT_COUNTER_BACK(9),
  /** The message does not follow the protocol. */
  MALFORMED(10),
  /** The other side did not finish the handshake in time. */
  TIMEOUT(11),
  /** Too many connections are waiting for their handshake. */
  TOO_MANY(12),
  /** TLS failed: there was no certificate, no trusted one, or no common version. */
  NOT_TRUSTED(13),
  /** The certificate belongs to another member. */
  WRONG_CERTIFICATE(14),
  /** The member's data directory is a copy of one that ran on elsewhere. */
  SECOND_LIFE(15),
  /** An earlier incarnation of the member is still connected, and is asked for a sign of life. */
  FORMER_LIFE(16),
  /**
   * The member uses its first data directory, and a replacement has its place (docs/server/repair.md). A
   * member with any data does not stop for this reason alone: the replacement may still be catching
   * up.
   */
  PLACE_TAKEN(17),
  /** The other side belongs to a cluster of the same name that began with other members. */
  OTHER_BEGINNING(18),
  /** One side was restored and has not yet stored the id of its cluster. */
  NOT_FORMED(19);

  private final int number;

  RefusalReason(int number) {
    this.number = number;
  }

  /** The number on the wire. */
  public int number() {
    return number;
  }

  /** Why a member must never run again after this refusal; null if it may. */
  FencedDirectory.@Nullable Cause retires() {
    return switch (this) {
      case DIRECTORY_CHANGED -> FencedDirectory.Cause.DIRECTORY_CHANGED;
      case BOOT_COUNTER_BACK -> FencedDirectory.Cause.OLD_COPY;
      case SECOND_LIFE -> FencedDirectory.Cause.SECOND_LIFE;
      default -> null;
    };
  }

  /**
   * Whether the refusal says that the member had another data directory before. An empty directory
   * started to rejoin believes this from any member, because it can lose nothing but its id.
   */
  public boolean tellsOfAnotherDirectory() {
    return this == DIRECTORY_CHANGED || this == PLACE_TAKEN;
  }

  /** Whether the same connection may succeed soon. */
  public boolean passes() {
    return this == TIMEOUT || this == FORMER_LIFE || this == NOT_FORMED;
  }

  /** The reason with a number on the wire; {@link #OTHER} if this version does not know it. */
  public static RefusalReason of(int number) {
    for (RefusalReason reason : values()) {
      if (reason.number == number) {
        return reason;
      }
    }
    return OTHER;
  }
}
