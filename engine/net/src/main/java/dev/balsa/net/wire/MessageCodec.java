package dev.balsa.net.wire;

import dev.balsa.core.ByteReader;
import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.core.Message;
import dev.balsa.core.Message.AppendEntries;
import dev.balsa.core.Message.AppendEntriesResponse;
import dev.balsa.core.Message.PreVote;
import dev.balsa.core.Message.PreVoteResponse;
import dev.balsa.core.Message.RequestVote;
import dev.balsa.core.Message.RequestVoteResponse;
import dev.balsa.core.Message.TimeoutNow;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.PeerMessage.Consensus;
import dev.balsa.node.PeerMessage.ForwardedChange;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse;
import dev.balsa.node.PeerMessage.ForwardedProposal;
import dev.balsa.node.PeerMessage.ForwardedProposalResponse;
import dev.balsa.node.PeerMessage.ForwardedRead;
import dev.balsa.node.PeerMessage.ForwardedReadResponse;
import dev.balsa.node.PeerMessage.Quiesce;
import dev.balsa.node.PeerMessage.SnapshotChunk;
import dev.balsa.node.PeerMessage.SnapshotChunkResponse;
import dev.balsa.node.PeerMessage.SnapshotRequest;
import dev.balsa.node.PeerMessage.StateDiffers;
import dev.balsa.node.PeerMessage.StateHashes;
import io.netty.buffer.ByteBuf;
import java.util.List;

/**
 * Encodes and decodes messages: a kind byte followed by the record's components in order,
 * big-endian.
 *
 * <p>Entry indexes are not sent, because entries are contiguous from {@code prevLogIndex + 1}.
 */
public final class MessageCodec {
  /*
   * A payload is copied once on each side. The sender copies it into the frame's direct buffer; the
   * kernel cannot read heap arrays, so a gathering write would only move the copy into the JDK or
   * Netty. The receiver copies from the socket buffer into one array per frame, which all of its
   * payloads share.
   */

  private static final int PRE_VOTE = 1;
  private static final int PRE_VOTE_RESPONSE = 2;
  private static final int REQUEST_VOTE = 3;
  private static final int REQUEST_VOTE_RESPONSE = 4;
  private static final int APPEND_ENTRIES = 5;
  private static final int APPEND_ENTRIES_RESPONSE = 6;
  private static final int TIMEOUT_NOW = 7;
  private static final int FORWARDED_PROPOSAL = 32;
  private static final int FORWARDED_PROPOSAL_RESPONSE = 33;
  private static final int FORWARDED_READ = 34;
  private static final int FORWARDED_READ_RESPONSE = 35;
  private static final int SNAPSHOT_CHUNK = 36;
  private static final int SNAPSHOT_CHUNK_RESPONSE = 37;
  private static final int STATE_HASHES = 38;
  private static final int STATE_DIFFERS = 39;
  private static final int QUIESCE = 40;
  private static final int SNAPSHOT_WANTED = 41;
  private static final int FORWARDED_CHANGE = 42;
  private static final int FORWARDED_CHANGE_RESPONSE = 43;

  /** The flags of an AppendEntriesResponse. */
  private static final int SUCCESS = 1;

  private static final int DISK_FULL = 2;

  /** Kind, from, to, term. */
  private static final int CONSENSUS_BYTES = 1 + 3 * 8;

  /** Term, kind, length. */
  private static final int ENTRY_BYTES_MIN = 8 + 1 + 4;

  private MessageCodec() {}

  /** Returns the number of bytes that {@link #encode} will write. */
  public static long measure(PeerMessage message) {
    return switch (message) {
      case Consensus consensus -> CONSENSUS_BYTES + measure(consensus.message());
      case ForwardedProposal proposal -> {
        long sum = 1 + 8 + 4;
        for (Bytes command : proposal.commands()) {
          sum += 4 + command.length();
        }
        yield sum;
      }
      case ForwardedProposalResponse response -> 1 + 8 + 1 + 3 * 8;
      case ForwardedRead read -> 1 + ReadCodec.REQUEST_BYTES;
      case ForwardedReadResponse response -> 1 + ReadCodec.RESPONSE_BYTES;
      case SnapshotChunk m -> 1 + SnapshotCodec.measure(m);
      case SnapshotChunkResponse m -> 1 + SnapshotCodec.measure(m);
      case StateHashes m -> 1 + StateHashCodec.measure(m);
      case StateDiffers m -> 1 + StateHashCodec.measure(m);
      case Quiesce m -> 1 + 2 * 8;
      case SnapshotRequest m -> 1 + 8 + 1;
      case ForwardedChange m -> 1 + ChangeCodec.measure(m);
      case ForwardedChangeResponse m -> 1 + ChangeCodec.measure(m);
    };
  }

  private static long measure(Message message) {
    return switch (message) {
      case PreVote m -> 2 * 8;
      case PreVoteResponse m -> 8 + 1 + 8 + 4;
      case RequestVote m -> 2 * 8 + 1;
      case TimeoutNow m -> 0;
      case RequestVoteResponse m -> 1;
      case AppendEntries m -> {
        long sum = 6 * 8 + 4;
        for (Entry entry : m.entries()) {
          sum += ENTRY_BYTES_MIN + entry.payload().length();
        }
        yield sum;
      }
      case AppendEntriesResponse m -> 5 * 8 + 1 + 3 * 4;
    };
  }

  /** Appends a message to the buffer; see {@link #measure} for its size. */
  public static void encode(PeerMessage message, ByteBuf out) {
    switch (message) {
      case Consensus consensus -> encode(consensus.message(), out);
      case ForwardedProposal m -> {
        out.writeByte(FORWARDED_PROPOSAL);
        out.writeLong(m.id());
        out.writeInt(m.commands().size());
        for (Bytes command : m.commands()) {
          encode(command, out);
        }
      }
      case ForwardedProposalResponse m -> {
        out.writeByte(FORWARDED_PROPOSAL_RESPONSE);
        out.writeLong(m.id());
        out.writeByte(RejectionCodec.number(m.rejection()));
        out.writeLong(m.firstIndex());
        out.writeLong(m.term());
        out.writeLong(m.leader());
      }
      case ForwardedRead m -> ReadCodec.encode(m, out.writeByte(FORWARDED_READ));
      case ForwardedReadResponse m -> ReadCodec.encode(m, out.writeByte(FORWARDED_READ_RESPONSE));
      case SnapshotChunk m -> {
        out.writeByte(SNAPSHOT_CHUNK);
        SnapshotCodec.encode(m, out);
      }
      case SnapshotChunkResponse m -> {
        out.writeByte(SNAPSHOT_CHUNK_RESPONSE);
        SnapshotCodec.encode(m, out);
      }
      case StateHashes m -> {
        out.writeByte(STATE_HASHES);
        StateHashCodec.encode(m, out);
      }
      case StateDiffers m -> {
        out.writeByte(STATE_DIFFERS);
        StateHashCodec.encode(m, out);
      }
      case Quiesce m -> {
        out.writeByte(QUIESCE);
        out.writeLong(m.term());
        out.writeLong(m.index());
      }
      case SnapshotRequest m -> {
        out.writeByte(SNAPSHOT_WANTED);
        out.writeLong(m.afterIndex());
        out.writeBoolean(m.force());
      }
      case ForwardedChange m -> ChangeCodec.encode(m, out.writeByte(FORWARDED_CHANGE));
      case ForwardedChangeResponse m ->
          ChangeCodec.encode(m, out.writeByte(FORWARDED_CHANGE_RESPONSE));
    }
  }

  private static void encode(Message message, ByteBuf out) {
    out.writeByte(kind(message));
    out.writeLong(message.from());
    out.writeLong(message.to());
    out.writeLong(message.term());
    switch (message) {
      case PreVote m -> {
        out.writeLong(m.lastLogIndex());
        out.writeLong(m.lastLogTerm());
      }
      case PreVoteResponse m -> {
        out.writeLong(m.requestTerm());
        out.writeBoolean(m.granted());
        out.writeLong(m.absentSince());
        out.writeInt(m.diskMillis());
      }
      case RequestVote m -> {
        out.writeLong(m.lastLogIndex());
        out.writeLong(m.lastLogTerm());
        out.writeBoolean(m.byTransfer());
      }
      case TimeoutNow m -> {}
      case RequestVoteResponse m -> out.writeBoolean(m.granted());
      case AppendEntries m -> encode(m, out);
      case AppendEntriesResponse m -> {
        out.writeLong(m.round());
        out.writeByte((m.success() ? SUCCESS : 0) | (m.diskFull() ? DISK_FULL : 0));
        out.writeLong(m.prevLogIndex());
        out.writeLong(m.matchIndex());
        out.writeLong(m.hintTerm());
        out.writeLong(m.hintIndex());
        out.writeInt(m.promiseMillis());
        out.writeInt(m.priority());
        out.writeInt(m.diskMillis());
      }
    }
  }

  private static void encode(AppendEntries m, ByteBuf out) {
    out.writeLong(m.prevLogIndex());
    out.writeLong(m.prevLogTerm());
    out.writeLong(m.leaderCommit());
    out.writeLong(m.round());
    out.writeLong(m.matchIndex());
    out.writeLong(m.durableIndex());
    List<Entry> entries = m.entries();
    int count = entries.size();
    out.writeInt(count);
    for (int i = 0; i < count; i++) {
      Entry entry = entries.get(i);
      out.writeLong(entry.term());
      out.writeByte(entry.kind().number());
      encode(entry.payload(), out);
    }
  }

  private static void encode(Bytes bytes, ByteBuf out) {
    out.writeInt(bytes.length());
    out.writeBytes(bytes.sharedArray(), bytes.sharedOffset(), bytes.length());
  }

  private static int kind(Message message) {
    return switch (message) {
      case PreVote m -> PRE_VOTE;
      case PreVoteResponse m -> PRE_VOTE_RESPONSE;
      case RequestVote m -> REQUEST_VOTE;
      case RequestVoteResponse m -> REQUEST_VOTE_RESPONSE;
      case AppendEntries m -> APPEND_ENTRIES;
      case AppendEntriesResponse m -> APPEND_ENTRIES_RESPONSE;
      case TimeoutNow m -> TIMEOUT_NOW;
    };
  }

  /**
   * Decodes a message. Its payloads share {@code body}, which must not be modified afterward.
   *
   * @throws WireFormatException if the body is not exactly one valid message
   */
  public static PeerMessage decode(byte[] body) throws WireFormatException {
    ByteReader in = new ByteReader("a message", Bytes.wrap(body));
    try {
      PeerMessage message = message(in);
      in.end();
      return message;
    } catch (IllegalArgumentException e) {
      // The message constructors reject invalid values.
      throw new WireFormatException(WireFormatException.text(e));
    }
  }

  private static PeerMessage message(ByteReader in) {
    int kind = in.octet("message kind");
    return switch (kind) {
      case FORWARDED_PROPOSAL -> new ForwardedProposal(in.anyLong("id"), commands(in));
      case FORWARDED_PROPOSAL_RESPONSE ->
          new ForwardedProposalResponse(
              in.anyLong("id"),
              RejectionCodec.read(in),
              in.count("firstIndex"),
              in.count("term"),
              in.count("leader"));
      case FORWARDED_READ -> ReadCodec.request(in);
      case FORWARDED_READ_RESPONSE -> ReadCodec.response(in);
      case SNAPSHOT_CHUNK -> SnapshotCodec.chunk(in);
      case SNAPSHOT_CHUNK_RESPONSE -> SnapshotCodec.response(in);
      case STATE_HASHES -> StateHashCodec.hashes(in);
      case STATE_DIFFERS -> StateHashCodec.differs(in);
      case QUIESCE -> new Quiesce(in.count("term"), in.count("index"));
      case SNAPSHOT_WANTED -> new SnapshotRequest(in.count("afterIndex"), in.bool("force"));
      case FORWARDED_CHANGE -> ChangeCodec.request(in);
      case FORWARDED_CHANGE_RESPONSE -> ChangeCodec.response(in);
      default -> new Consensus(consensus(kind, in));
    };
  }

  private static Message consensus(int kind, ByteReader in) {
    if (kind < PRE_VOTE || kind > TIMEOUT_NOW) {
      throw new MalformedBytesException("message kind " + kind + " is unknown to this version");
    }
    long from = in.member("from");
    long to = in.member("to");
    long term = in.count("term");
    return switch (kind) {
      case PRE_VOTE ->
          new PreVote(from, to, term, in.count("lastLogIndex"), in.count("lastLogTerm"));
      case PRE_VOTE_RESPONSE ->
          new PreVoteResponse(
              from,
              to,
              term,
              in.count("requestTerm"),
              in.bool("granted"),
              in.count("absentSince"),
              in.size("diskMillis"));
      case REQUEST_VOTE ->
          new RequestVote(
              from,
              to,
              term,
              in.count("lastLogIndex"),
              in.count("lastLogTerm"),
              in.bool("byTransfer"));
      case REQUEST_VOTE_RESPONSE -> new RequestVoteResponse(from, to, term, in.bool("granted"));
      case APPEND_ENTRIES -> appendEntries(from, to, term, in);
      case TIMEOUT_NOW -> new TimeoutNow(from, to, term);
      default -> appendEntriesResponse(from, to, term, in);
    };
  }

  private static AppendEntriesResponse appendEntriesResponse(
      long from, long to, long term, ByteReader in) {
    long round = in.count("round");
    int flags = in.octet("flags");
    if (flags > (SUCCESS | DISK_FULL)) {
      throw new MalformedBytesException("flags " + flags + " are unknown to this version");
    }
    return new AppendEntriesResponse(
        from,
        to,
        term,
        round,
        (flags & SUCCESS) != 0,
        in.count("prevLogIndex"),
        in.count("matchIndex"),
        in.count("hintTerm"),
        in.count("hintIndex"),
        (flags & DISK_FULL) != 0,
        in.size("promiseMillis"),
        in.size("priority"),
        in.size("diskMillis"));
  }

  private static AppendEntries appendEntries(long from, long to, long term, ByteReader in) {
    long prevLogIndex = in.count("prevLogIndex");
    long prevLogTerm = in.count("prevLogTerm");
    long leaderCommit = in.count("leaderCommit");
    long round = in.count("round");
    long matchIndex = in.count("matchIndex");
    long durableIndex = in.count("durableIndex");
    int count = in.elements("entries", ENTRY_BYTES_MIN);
    if (prevLogIndex > Long.MAX_VALUE - count) {
      throw new MalformedBytesException(
          "prevLogIndex " + prevLogIndex + " leaves no index for " + count + " entries");
    }
    Entry[] entries = new Entry[count];
    for (int i = 0; i < count; i++) {
      entries[i] =
          new Entry(
              prevLogIndex + 1 + i,
              in.count("entry term"),
              EntryKind.of(in.octet("entry kind")),
              in.bytes("payload", in.size("payload")));
    }
    return new AppendEntries(
        from,
        to,
        term,
        prevLogIndex,
        prevLogTerm,
        List.of(entries),
        leaderCommit,
        round,
        matchIndex,
        durableIndex);
  }

  private static List<Bytes> commands(ByteReader in) {
    Bytes[] commands = new Bytes[in.elements("commands", 4)];
    for (int i = 0; i < commands.length; i++) {
      commands[i] = in.bytes("command", in.size("command"));
    }
    return List.of(commands);
  }
}
