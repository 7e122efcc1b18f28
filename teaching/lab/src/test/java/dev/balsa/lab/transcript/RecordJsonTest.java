package dev.balsa.lab.transcript;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Event;
import dev.balsa.core.MembershipTarget;
import dev.balsa.core.Message;
import dev.balsa.core.SnapshotMeta;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecordJsonTest {
  private static final Configuration THREE = new Configuration(List.of(1L, 2L, 3L));

  private static String json(Event event) {
    return RecordJson.write(event, Event.class);
  }

  @Test
  void everyEventKindRoundTrips() {
    byte[] all = new byte[256];
    for (int i = 0; i < all.length; i++) {
      all[i] = (byte) i;
    }
    List<Entry> entries =
        List.of(
            new Entry(8, 2, EntryKind.NO_OP, Bytes.EMPTY),
            new Entry(9, 2, EntryKind.COMMAND, Bytes.wrap(all)),
            Entry.of(10, 2, THREE));
    List<Event> events =
        List.of(
            new Event.Received(new Message.AppendEntries(1, 2, 3, 7, 2, entries, 6, 5, 4, 0)),
            new Event.Received(new Message.AppendEntriesResponse(2, 1, 3, 5, false, 7, 0, 2, 6)),
            new Event.Received(new Message.PreVote(1, 2, 3, 7, 2)),
            new Event.Received(new Message.PreVoteResponse(2, 1, 3, 3, true, 0, 12)),
            new Event.Received(new Message.RequestVote(1, 2, 4, 7, 2, true)),
            new Event.Received(new Message.RequestVoteResponse(2, 1, 4, false)),
            new Event.Received(new Message.TimeoutNow(1, 2, 4)),
            new Event.Propose(Long.MAX_VALUE, List.of(Bytes.wrap(all), Bytes.EMPTY)),
            new Event.ChangeMembership(5, MembershipTarget.from(THREE).withLearner(4, "host:1")),
            new Event.Read(6),
            new Event.TransferLeadership(7, 0),
            new Event.Persisted(8),
            new Event.DiskFull(0),
            new Event.Disconnected(2),
            new Event.DiskHasRoom(),
            new Event.SnapshotTaken(new SnapshotMeta(9, 2, THREE), 8),
            new Event.SnapshotReceived(new SnapshotMeta(9, 2, THREE)),
            new Event.SnapshotSent(3, 9, false),
            new Event.LogRead(3, 8, entries));

    assertThat(events)
        .allSatisfy(
            event -> assertThat(RecordJson.read(json(event), Event.class)).isEqualTo(event));
    assertThat(Event.class.getPermittedSubclasses())
        .allSatisfy(kind -> assertThat(events).hasAtLeastOneElementOfType(kind));
  }

  @Test
  void omitsDefaultValues() {
    assertThat(json(new Event.Received(new Message.RequestVoteResponse(2, 1, 4, false))))
        .isEqualTo("{\"Received\":{\"RequestVoteResponse\":{\"from\":2,\"to\":1,\"term\":4}}}");
    assertThat(json(new Event.Persisted(0))).isEqualTo("{\"Persisted\":0}");
  }

  /** Digests cover the text, so a change here would invalidate existing transcripts. */
  @Test
  void escapesControlCharactersAndSurrogatesOnly() {
    Bytes bytes = Bytes.wrap(new byte[] {'\n', '"', '\\', '/', 0x7f, (byte) 0x9f, (byte) 0xe9});
    assertThat(json(new Event.Propose(1, List.of(bytes, Bytes.EMPTY))))
        .isEqualTo(
            "{\"Propose\":{\"id\":1,\"commands\":[\"\\u000a\\\"\\\\/\\u007f\\u009fé\",\"\"]}}");
    assertThat(RecordJson.write(new Line.End(0, "€😀"), Line.class))
        .isEqualTo("{\"End\":{\"reason\":\"€\\ud83d\\ude00\"}}");
  }

  @Test
  void rejectsInvalidTextWithReason() {
    rejected("{\"Persisted\":", "end-of-input");
    rejected("{\"Persisted\":1} 2", "Trailing token");
    rejected("{\"Persisted\":\"1\"}", "Cannot coerce String");
    rejected("{\"java.lang.Runtime\":{}}", "Could not resolve type id 'java.lang.Runtime'");
    rejected("{\"Read\":{\"id\":1,\"id\":2}}", "Duplicate");
    rejected("{\"Read\":{\"name\":1}}", "Unrecognized property \"name\"");
    rejected("{\"Propose\":{\"id\":1,\"commands\":[\"\u0100\"]}}", "is not a byte");
    rejected("{\"Propose\":{\"id\":1}}", "at least one command");
    rejected("{\"Received\":{\"TimeoutNow\":[[[[[]]]]]}}", "from Array value");
    rejected("{\"Received\":null}", "Event$Received");
    rejected("{\"SnapshotReceived\":{\"index\":1,\"term\":1}}", "");
  }

  private static void rejected(String text, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> RecordJson.read(text, Event.class))
        .withMessageContaining(reason);
  }
}
