package dev.balsa.golden;

import static dev.balsa.core.Bytes.utf8;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Message;
import dev.balsa.core.Rejection;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.disk.ByteRange;
import dev.balsa.node.ChangeRequest;
import dev.balsa.node.Divergence;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.PeerMessage.Consensus;
import dev.balsa.node.PeerMessage.ForwardedChange;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse;
import dev.balsa.node.PeerMessage.ForwardedProposal;
import dev.balsa.node.PeerMessage.ForwardedProposalResponse;
import dev.balsa.node.PeerMessage.ForwardedRead;
import dev.balsa.node.PeerMessage.ForwardedReadResponse;
import dev.balsa.node.PeerMessage.SnapshotChunk;
import dev.balsa.node.PeerMessage.SnapshotChunkResponse;
import dev.balsa.node.PeerMessage.SnapshotRequest;
import dev.balsa.node.PeerMessage.SnapshotSizes;
import dev.balsa.node.PeerMessage.StateDiffers;
import dev.balsa.node.RequestException.NotDone.Obstacle;
import dev.balsa.node.StateHash;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Every message between members. The fields of a message differ, so that a swap is detected. */
final class MessageSamples {
  private MessageSamples() {}

  /** Returns a staging configuration with a learner and addresses. */
  static Configuration configuration(int level) {
    return new Configuration(
        List.of(1L, 2L),
        List.of(),
        List.of(4L),
        List.of(1L, 5L),
        List.of(new Configuration.Address(1, "a:2380"), new Configuration.Address(5, "[::1]:1")),
        level);
  }

  static Map<String, PeerMessage> of(int level) {
    Map<String, PeerMessage> all = new LinkedHashMap<>();
    consensus(level).forEach((name, message) -> all.put(name, new Consensus(message)));
    all.put("ForwardedProposal", new ForwardedProposal(-1, List.of(utf8("a"), utf8("bc"))));
    all.put("ForwardedProposalResponse", new ForwardedProposalResponse(1, null, 2, 3, 4));
    for (Rejection rejection : Rejection.values()) {
      all.put(
          "ForwardedProposalResponse " + rejection,
          new ForwardedProposalResponse(1, rejection, 0, 3, 4));
    }
    all.put("ForwardedRead", new ForwardedRead(1, 2));
    all.put("ForwardedReadResponse", new ForwardedReadResponse(1, null, 2, 3, 4));
    all.put(
        "ForwardedReadResponse NOT_LEADER",
        new ForwardedReadResponse(1, Rejection.NOT_LEADER, 0, 3, 4));
    for (ChangeRequest.Kind kind : ChangeRequest.Kind.values()) {
      all.put(
          "ForwardedChange " + kind,
          new ForwardedChange(1, new ChangeRequest(kind, 2, "a:2380", 5), 3, true, 6, 4));
    }
    for (ForwardedChangeResponse.Outcome outcome : ForwardedChangeResponse.Outcome.values()) {
      all.put(
          "ForwardedChangeResponse " + outcome, new ForwardedChangeResponse(1, outcome, null, "é"));
    }
    for (Obstacle obstacle : Obstacle.values()) {
      all.put(
          "ForwardedChangeResponse " + obstacle,
          new ForwardedChangeResponse(1, ForwardedChangeResponse.Outcome.RETRY, obstacle, ""));
    }
    Configuration joint =
        new Configuration(
            List.of(1L, 2L),
            List.of(1L, 3L),
            List.of(),
            List.of(),
            List.of(new Configuration.Address(3, "c:2380")),
            level);
    all.put(
        "SnapshotChunk",
        new SnapshotChunk(
            3, new SnapshotMeta(1, 2, joint), new SnapshotSizes(600, 40, 50), 4, utf8("chunk")));
    all.put(
        "SnapshotChunkResponse",
        new SnapshotChunkResponse(1, 2, 3, List.of(new ByteRange(4, 5)), true));
    all.put("SnapshotRequest", new SnapshotRequest(2));
    all.put("RepairRequest", new PeerMessage.RepairRequest(2, utf8("query")));
    all.put("RepairResponse", new PeerMessage.RepairResponse(true, utf8("query"), utf8("part")));
    all.put("StateHashes", new PeerMessage.StateHashes(List.of(new StateHash(1000, -2))));
    var hashes = new TreeMap<>(Map.of(1L, -5L, 2L, 6L));
    all.put("Symptoms", new PeerMessage.Symptoms(true, false));
    all.put("StateDiffers", new StateDiffers(new Divergence(3, 4, hashes, 6L)));
    all.put(
        "StateDiffers without a majority", new StateDiffers(new Divergence(3, 4, hashes, null)));
    return all;
  }

  private static Map<String, Message> consensus(int level) {
    Map<String, Message> all = new LinkedHashMap<>();
    all.put("PreVote", new Message.PreVote(1, 2, 5, 4, 3));
    all.put("PreVoteResponse", new Message.PreVoteResponse(1, 2, 3, 4, true, 5, 6));
    all.put("RequestVote", new Message.RequestVote(1, 2, 5, 4, 3, true));
    all.put("RequestVoteResponse", new Message.RequestVoteResponse(1, 2, 3, true));
    all.put("TimeoutNow", new Message.TimeoutNow(1, 2, 3));
    List<Entry> entries =
        List.of(
            new Entry(11, 4, EntryKind.NO_OP, Bytes.EMPTY),
            new Entry(12, 4, EntryKind.COMMAND, utf8("command")),
            Entry.of(13, 5, configuration(level)));
    all.put("AppendEntries", new Message.AppendEntries(1, 2, 5, 10, 3, entries, 6, 7, 8, 9));
    all.put(
        "AppendEntriesResponse",
        new Message.AppendEntriesResponse(1, 2, 3, 4, true, 5, 6, 7, 8, false, 10, 11));
    all.put(
        "AppendEntriesResponse with a full disk",
        new Message.AppendEntriesResponse(1, 2, 3, 4, false, 5, 6, 7, 8, true, 10, 11));
    return all;
  }
}
