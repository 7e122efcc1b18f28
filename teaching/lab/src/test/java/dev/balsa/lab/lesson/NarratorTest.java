package dev.balsa.lab.lesson;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.MemberState;
import dev.balsa.core.Message;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.node.NodeEvent;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class NarratorTest {
  private static final SnapshotMeta META =
      new SnapshotMeta(20, 6, new Configuration(List.of(1L, 2L, 3L)));

  private final List<String> lines = new ArrayList<>();
  private final Narrator narrator = new Narrator(10, node -> "node " + node, lines::add);

  private void turn(List<Event> events, List<Effect> effects) {
    narrator.on(
        new NodeEvent.TurnEnded(0, MemberState.stopped(1, HardState.INITIAL, 0), events, effects));
  }

  private static Event rejection(long prevLogIndex) {
    return new Event.Received(
        new Message.AppendEntriesResponse(3, 1, 7, 4, false, prevLogIndex, 0, 3, 4));
  }

  private static Event success(long prevLogIndex) {
    return new Event.Received(
        new Message.AppendEntriesResponse(3, 1, 7, 4, true, prevLogIndex, 3, 0, 0));
  }

  private static Effect probe(long prevLogIndex) {
    return new Effect.Send(new Message.AppendEntries(1, 3, 7, prevLogIndex, 1, List.of(), 0, 4));
  }

  private static Effect written(long index) {
    return new Effect.Persist(
        1, null, List.of(new Entry(index, 6, EntryKind.NO_OP, Bytes.EMPTY)), List.of());
  }

  @Test
  void logsEveryNextIndexStep() {
    turn(List.of(rejection(10)), List.of(probe(9)));
    turn(List.of(), List.of(probe(9)));
    turn(List.of(rejection(9)), List.of(probe(3)));
    turn(List.of(success(3)), List.of());
    assertThat(lines)
        .containsExactly(
            "node 3 rejected AppendEntries with prevLogIndex 10: nextIndex 11 -> 10.",
            "node 3 rejected AppendEntries with prevLogIndex 9: nextIndex 10 -> 4.",
            "node 3 matches the leader's log at index 3 after 3 probes; sending the later entries.");
  }

  @Test
  void ignoresStaleRejectionAndOrdinarySuccess() {
    turn(List.of(rejection(9)), List.of(probe(9)));
    turn(List.of(success(10)), List.of(probe(10)));
    assertThat(lines).isEmpty();
  }

  @Test
  void doesNotCountRepeatedProbeAfterLateRejection() {
    turn(List.of(rejection(10)), List.of(probe(9)));
    turn(List.of(rejection(11)), List.of(probe(9)));
    assertThat(lines)
        .containsExactly("node 3 rejected AppendEntries with prevLogIndex 10: nextIndex 11 -> 10.");
  }

  @Test
  void logsReplacedEntries() {
    turn(List.of(), List.of(written(11)));
    turn(List.of(), List.of(written(4)));
    turn(List.of(), List.of(written(5)));
    assertThat(lines)
        .containsExactly("Entries 4 to 11 conflict with the leader's log and are replaced.");
  }

  @Test
  void logsSnapshotOnSenderAndReceiver() {
    turn(
        List.of(new Event.SnapshotTaken(META, 20, false)),
        List.of(
            new Effect.Persist(1, null, new LogId(20, 6), List.of(), List.of()),
            new Effect.SendSnapshot(3, META)));
    turn(List.of(new Event.SnapshotSent(3, 20, true)), List.of());
    assertThat(lines)
        .containsExactly(
            "Took a snapshot through index 20.",
            "Compacted the log: a snapshot replaces the entries through index 20.",
            "Sending a snapshot to node 3, which needs discarded entries; the snapshot ends at "
                + "index 20.",
            "node 3 received the snapshot through index 20.");
    lines.clear();
    turn(
        List.of(),
        List.of(
            new Effect.Persist(2, null, new LogId(20, 6), List.of(), List.of()),
            new Effect.RestoreSnapshot(META)));
    assertThat(lines).containsExactly("Installed the leader's snapshot through index 20.");
  }
}
