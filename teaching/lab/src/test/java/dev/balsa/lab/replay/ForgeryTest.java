package dev.balsa.lab.replay;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.lab.transcript.Assignment;
import dev.balsa.lab.transcript.DigestChain;
import dev.balsa.lab.transcript.Line;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Tests that manual edits to a recorded run are detected at their line, even if the forger
 * recomputes the digests. In the run, node 1 is the first leader, stops, and rejoins as a follower
 * of node 3.
 */
class ForgeryTest {
  private static final String CHANGED = "the replay differs from the recording";
  private static final String UNSENT = "no node sent this message";

  private final Forgery run = new Forgery(SimulatedRun.exercise(ReplayTest.ASHA, false));

  /** Returns the line number of node 1's second start. */
  private int secondStart() {
    return run.line(1, 1, "\"Start\"");
  }

  private int vote() {
    return run.line(1, 1, "RequestVoteResponse", "\"from\":2");
  }

  private int entry() {
    return run.line(2, 1, "AppendEntries\"", "somerandomhack");
  }

  @Test
  void detectsChangedTime() {
    int line = run.line(2, 1, "\"after\":");
    run.change(2, line, "\"after\":", "\"after\":1").isRejectedAt(2, line, CHANGED);
  }

  @Test
  void detectsChangedDigest() {
    run.change(2, 7, "\"is\":\"", "\"is\":\"0").isRejectedAt(2, 7, "malformed transcript line");
    run.lines(2).set(6, run.lines(2).get(6).replace("\"is\":\"0", "\"is\":\""));
    String digest = run.lines(2).get(6).replaceAll(".*\"is\":\"(.)(.*)\"}", "$1$2");
    run.change(2, 7, digest, new StringBuilder(digest).reverse().toString())
        .isRejectedAt(2, 7, CHANGED);
  }

  @Test
  void detectsChangedSeed() {
    run.change(3, 1, "\"seed\":3001", "\"seed\":3002").isRejectedAt(3, 1, CHANGED);
  }

  @Test
  void detectsDeletedLine() {
    int line = run.line(3, 1, "\"Persisted\":1");
    run.lines(3).remove(line - 1);
    run.isRejectedAt(3, line, CHANGED);
  }

  @Test
  void detectsDuplicatedLine() {
    int line = run.line(1, 1, "\"Persisted\":2");
    run.lines(1).add(line, run.lines(1).get(line - 1));
    run.isRejectedAt(1, line + 1, "was never requested");
  }

  @Test
  void detectsSwappedLines() {
    int line = run.line(1, 20, "\"from\":2");
    Collections.swap(run.lines(1), line - 1, line);
    run.isRejectedAt(1, line, CHANGED);
  }

  @Test
  void detectsMalformedLine() {
    run.lines(3).set(9, "{\"Turn\":{\"events\":[{\"Elected\":3}]},\"is\":\"00000000\"}");
    run.isRejectedAt(3, 10, "Could not resolve type id 'Elected'");
  }

  @Test
  void detectsChangedVote() {
    run.change(1, vote(), ",\"granted\":true", "").isRejectedAt(1, vote(), CHANGED);
  }

  @Test
  void detectsChangedVoteWithRecomputedDigests() {
    run.change(1, vote(), ",\"granted\":true", "")
        .recomputeDigests(1)
        .isRejectedAt(1, vote(), UNSENT);
  }

  @Test
  void detectsDuplicatedVote() {
    int line = vote();
    run.lines(1).add(line, run.lines(1).get(line - 1));
    run.recomputeDigests(1).isRejectedAt(1, line + 1, UNSENT);
  }

  @Test
  void detectsLoweredTerm() {
    int line = run.line(2, 1, "RequestVote\"", "\"from\":3", "\"term\":2");
    run.change(2, line, "\"term\":2", "\"term\":1")
        .recomputeDigests(2)
        .isRejectedAt(2, line, UNSENT);
  }

  @Test
  void detectsChangedEntry() {
    int line = entry();
    run.change(2, line, "somerandomhack", "somerandomhood")
        .recomputeDigests(2)
        .isRejectedAt(2, line, UNSENT);
  }

  @Test
  void detectsAddedEntry() {
    int line = run.line(2, 1, "AppendEntries\"", "\"index\":1", "NO_OP");
    run.change(2, line, "\"NO_OP\"}", "\"NO_OP\"},{\"index\":2,\"term\":1,\"kind\":\"NO_OP\"}")
        .recomputeDigests(2)
        .isRejectedAt(2, line, UNSENT);
  }

  @Test
  void detectsRemovedEntry() {
    int line = entry();
    String text = run.lines(2).get(line - 1);
    run.lines(2).set(line - 1, text.replaceAll("\"entries\":\\[.*?}],", ""));
    run.recomputeDigests(2).isRejectedAt(2, line, UNSENT);
  }

  @Test
  void detectsChangedProposal() {
    int proposal = run.line(1, 1, "\"Propose\"");
    int line = run.line(2, 1, "AppendEntries\"", "somerandomhack");
    run.change(1, proposal, "somerandomhack", "somerandomhood")
        .recomputeDigests(1)
        .isRejectedAt(2, line, UNSENT);
  }

  @Test
  void detectsUnrequestedWrite() {
    int line = run.line(1, 1, "\"Persisted\":3");
    run.change(1, line, "\"Persisted\":3", "\"Persisted\":9")
        .isRejectedAt(1, line, "was never requested");
  }

  @Test
  void detectsTimeGoingBackward() {
    int line = run.line(1, 5, "\"after\":7000");
    run.change(1, line, "\"after\":7000", "\"after\":-7000")
        .isRejectedAt(1, line, "time goes backwards");
  }

  @Test
  void detectsRestartWithoutVote() {
    int line = secondStart();
    run.change(1, line, "\"hardState\":{\"term\":1,\"votedFor\":1}", "\"hardState\":{\"term\":1}")
        .recomputeDigests(1)
        .isRejectedAt(1, line, "but it had written");
  }

  @Test
  void detectsRestartWithChangedVote() {
    int line = secondStart();
    run.change(1, line, "\"votedFor\":1", "\"votedFor\":2")
        .recomputeDigests(1)
        .isRejectedAt(1, line, "but it had written");
  }

  @Test
  void detectsRestartWithChangedEntry() {
    int line = secondStart();
    run.change(1, line, "somerandomhack-mfbuy\\u", "somerandomhack-mfbux\\u")
        .recomputeDigests(1)
        .isRejectedAt(1, line, "but it had written");
  }

  @Test
  void detectsMissingIncarnation() {
    int line = secondStart();
    run.lines(1).subList(0, line - 1).clear();
    run.recomputeDigests(1).isRejectedAt(1, 1, "but it had written");
  }

  @Test
  void detectsMissingStart() {
    run.lines(1).remove(0);
    run.isRejectedAt(1, 1, "the transcript has no start event");
  }

  @Test
  void detectsIncompleteStart() {
    run.lines(3).set(0, "{\"Start\":{\"schema\":1},\"is\":\"00000000\"}");
    run.isRejectedAt(3, 1, "a required field is missing");
  }

  @Test
  void rejectsOtherBuild() {
    String build = run.lines(2).getFirst().replaceAll(".*\"build\":\"(\\w+)\".*", "$1");
    run.change(2, 1, build, "01234567")
        .recomputeDigests(2)
        .isRejectedAt(2, 1, "recorded with build 01234567");
  }

  @Test
  void rejectsOtherStudentNumber() {
    run.change(3, 1, "PES1UG20CS001", "PES1UG20CS002")
        .recomputeDigests(3)
        .isRejectedAt(3, 1, "this is a run of 'PES1UG20CS002', not of 'PES1UG20CS001'");
  }

  @Test
  void rejectsCopiedRunWithReplacedNumber() {
    Assignment other = Assignment.of("PES1UG20CS002");
    Forgery copied = new Forgery(SimulatedRun.exercise(other, false));
    for (int node = 1; node <= 3; node++) {
      for (int i = 0; i < copied.lines(node).size(); i++) {
        String line = copied.lines(node).get(i);
        copied.lines(node).set(i, line.replace(other.srn(), ReplayTest.ASHA.srn()));
      }
      copied.recomputeDigests(node);
    }
    copied.isRejectedAt(1, 1, "configured to write VARIABLE = " + other.first());
  }

  @Test
  void rejectsOtherTimeouts() {
    run.change(1, 1, "\"electionTimeoutMillis\":400", "\"electionTimeoutMillis\":300")
        .recomputeDigests(1)
        .isRejectedAt(1, 1, "non-default timeouts");
  }

  @Test
  void rejectsOtherMembers() {
    run.change(1, 1, "\"voters\":[1,2,3]", "\"voters\":[1]")
        .recomputeDigests(1)
        .isRejectedAt(1, 1, "the cluster has the members [1]");
  }

  @Test
  void rejectsTranscriptOfOtherNode() {
    run.lines(2).clear();
    run.lines(2).addAll(run.lines(3));
    run.isRejectedAt(2, 1, "this is the transcript of node 3, not of node 2");
  }

  @Test
  void detectsShiftedClock() {
    run.change(2, 1, "\"origin\":999", "\"origin\":900").recomputeDigests(2);
    run.isRejectedAt(2, 2, "received before it was sent");
  }

  @Test
  void snapshotWithHugeIndexDoesNotStallReplay() {
    List<String> lines = run.lines(2);
    int line = run.line(2, 1, "\"Persisted\":3");
    lines.subList(line, lines.size()).clear();
    long index = 1L << 60;
    SnapshotMeta snapshot = new SnapshotMeta(index, 1, new Configuration(List.of(1L, 2L, 3L)));
    List<Entry> next = List.of(new Entry(index + 1, 1, EntryKind.NO_OP, Bytes.EMPTY));
    Message append = new Message.AppendEntries(1, 2, 1, index, 1, next, index + 1, 0, 0, 0);
    Stream.of(
            new Line.Turn(0, List.of(new Event.SnapshotReceived(snapshot))),
            new Line.Turn(0, List.of(new Event.Persisted(4), new Event.Received(append))),
            new Line.Turn(0, List.of(new Event.Persisted(5))))
        .forEach(turn -> lines.add(new DigestChain(DigestChain.NONE).line(turn, List.of())));
    run.recomputeDigests(2).isRejectedAt(2, line + 2, UNSENT);
  }

  @Test
  void rejectsTranscriptThatEndsEarly() {
    int line = run.lines(3).size();
    run.lines(3).set(line - 1, run.lines(3).get(line - 1).replace("stopped", "too fast"));
    run.recomputeDigests(3).isRejectedAt(3, line, "the transcript ends before the node does");
  }
}
