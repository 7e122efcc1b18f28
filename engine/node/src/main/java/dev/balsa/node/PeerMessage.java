package dev.balsa.node;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.Message;
import dev.balsa.core.Refusal;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.disk.ByteRange;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The messages between nodes: those of Raft, client requests that are passed on to the leader, and
 * chunks of snapshots (InstallSnapshot, §7).
 */
public sealed interface PeerMessage {
  /** Bytes in memory that each message counts, besides its content. */
  int OVERHEAD_BYTES = 128;

  /** The size with which the message counts in a mailbox, in bytes. */
  default long memoryBytes() {
    return OVERHEAD_BYTES
        + switch (this) {
          case Consensus consensus -> consensus.message().entriesBytes();
          case ForwardedProposal proposal -> {
            long sum = 0;
            for (Bytes command : proposal.commands()) {
              sum += Entry.OVERHEAD_BYTES + command.length();
            }
            yield sum;
          }
          case SnapshotChunk chunk -> chunk.bytes().length();
          case SnapshotChunkResponse response -> 2L * Long.BYTES * response.wanted().size();
          case StateHashes hashes -> 2L * Long.BYTES * hashes.hashes().size();
          case StateDiffers differs -> 2L * Long.BYTES * differs.divergence().hashes().size();
          case ForwardedProposalResponse none -> 0;
          case ForwardedRead none -> 0;
          case ForwardedReadResponse none -> 0;
          case SnapshotWanted none -> 0;
          case Quiesce none -> 0;
        };
  }

  /** Whether it may overtake messages with clients' payloads. */
  default boolean isUrgent() {
    return switch (this) {
      case Consensus consensus -> consensus.message().isUrgent();
      case ForwardedProposal proposal -> false;
      case SnapshotChunk chunk -> false;
      case ForwardedProposalResponse response -> true;
      case ForwardedRead read -> true;
      case ForwardedReadResponse response -> true;
      case SnapshotChunkResponse response -> true;
      case SnapshotWanted request -> true;
      case StateHashes hashes -> true;
      case StateDiffers differs -> true;
      case Quiesce quiesce -> true;
    };
  }

  /** A message between the consensus cores. */
  record Consensus(Message message) implements PeerMessage {}

  /**
   * Asks the leader to append commands for a client of the sender.
   *
   * @param id chosen by the sender; the answer repeats it. It is unique over restarts with high
   *     probability
   */
  record ForwardedProposal(long id, List<Bytes> commands) implements PeerMessage {
    public ForwardedProposal {
      commands = List.copyOf(commands);
    }
  }

  /**
   * The answer to {@link ForwardedProposal}.
   *
   * @param refusal why no command was appended; null if all were
   * @param firstIndex index of the first command; 0 if refused
   * @param term term of the entries; 0 if refused
   * @param leader if refused, the leader to ask instead, or {@link dev.balsa.core.HardState#NONE}
   */
  record ForwardedProposalResponse(
      long id, @Nullable Refusal refusal, long firstIndex, long term, long leader)
      implements PeerMessage {}

  /**
   * Asks the leader for a read index: the sender must have applied up to it before it answers a
   * linearizable read (dissertation §6.4).
   *
   * @param byLease as in {@link dev.balsa.core.Event.Read}
   */
  record ForwardedRead(long id, boolean byLease) implements PeerMessage {
    /** Asks for a read index that a majority confirms. */
    public ForwardedRead(long id) {
      this(id, false);
    }
  }

  /**
   * The answer to {@link ForwardedRead}.
   *
   * @param refusal why there is no read index, or null
   * @param readIndex the index; 0 if refused
   * @param leader as in {@link ForwardedProposalResponse}
   */
  record ForwardedReadResponse(long id, @Nullable Refusal refusal, long readIndex, long leader)
      implements PeerMessage {}

  /**
   * A chunk of a snapshot, for a follower that needs entries which the sender's log no longer holds
   * (§7). Chunks may be lost and duplicated. The first chunks list the parts of the snapshot; then
   * the sender sends the parts that the follower lacks.
   *
   * @param term the sender's durable term, in or before which the snapshot's entries were committed
   * @param sizeBytes length of the snapshot
   * @param position offset of this chunk in the snapshot, in the order in which it is sent
   * @param bytes at least one
   */
  record SnapshotChunk(long term, SnapshotMeta meta, long sizeBytes, long position, Bytes bytes)
      implements PeerMessage {
    /**
     * Checks that the chunk lies in the snapshot.
     *
     * @throws IllegalArgumentException if it does not, or is empty
     */
    public SnapshotChunk {
      if (bytes.length() < 1 || position < 0 || position > sizeBytes - bytes.length()) {
        throw new IllegalArgumentException(
            bytes.length()
                + " bytes at "
                + position
                + " are no piece of a snapshot of "
                + sizeBytes
                + " bytes");
      }
    }
  }

  /**
   * A {@link Witness} asks any member for its newest snapshot. There is no answer if the receiver
   * has no newer one.
   *
   * @param afterIndex last entry of the sender's own snapshot; 0 if it has none
   */
  record SnapshotWanted(long afterIndex) implements PeerMessage {}

  /** State hashes of the sender, by ascending index. The leader compares them. */
  record StateHashes(List<StateHash> hashes) implements PeerMessage {
    public StateHashes {
      hashes = List.copyOf(hashes);
    }
  }

  /** The leader tells the compared members that their states differ. */
  record StateDiffers(Divergence divergence) implements PeerMessage {}

  /**
   * The leader of an idle group stops its heartbeats until something happens.
   *
   * @param term of the leader
   * @param index of the leader's last entry, which is committed
   */
  record Quiesce(long term, long index) implements PeerMessage {}

  /**
   * The answer to {@link SnapshotChunk}.
   *
   * @param index lastIncludedIndex of the snapshot
   * @param chunkEnd the offset after the chunk that this responds to, or 0 if it responds to none
   * @param presentBytes bytes of the snapshot that the receiver has, sent or taken from an older
   *     snapshot
   * @param wanted the ranges to send next, in order, at most {@value #WANTED_MAX}; empty while the
   *     receiver searches its older snapshot
   * @param durable whether the whole snapshot, or a newer one, is durable
   */
  record SnapshotChunkResponse(
      long index, long chunkEnd, long presentBytes, List<ByteRange> wanted, boolean durable)
      implements PeerMessage {
    /** Ranges in one answer; the next answer names further ones. */
    public static final int WANTED_MAX = 64;

    /**
     * Checks the order of the ranges.
     *
     * @throws IllegalArgumentException if they overlap, are not ascending or are too many
     */
    public SnapshotChunkResponse {
      wanted = List.copyOf(wanted);
      if (wanted.size() > WANTED_MAX) {
        throw new IllegalArgumentException(
            wanted.size() + " ranges are wanted; the most is " + WANTED_MAX);
      }
      for (int i = 1; i < wanted.size(); i++) {
        if (wanted.get(i).from() < wanted.get(i - 1).to()) {
          throw new IllegalArgumentException(
              wanted.get(i) + " is wanted after " + wanted.get(i - 1));
        }
      }
    }
  }
}
