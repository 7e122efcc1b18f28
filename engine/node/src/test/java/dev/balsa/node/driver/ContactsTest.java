package dev.balsa.node.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Event;
import dev.balsa.core.Message;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ContactsTest {
  private static final long MILLI = 1_000_000;

  private final Contacts contacts = new Contacts();

  private void hear(long millis, long term, Message message) {
    contacts.afterTurn(millis * MILLI, term, List.of(new Event.Received(message)));
  }

  private static Message heartbeat(long from, long term) {
    return new Message.AppendEntries(from, 1, term, 0, 0, List.of(), 0, 1);
  }

  private static Message response(long from, long term) {
    return new Message.AppendEntriesResponse(from, 1, term, 1, true, 0, 0, 0, 0);
  }

  @Test
  void tracksOnlyCurrentTermLeader() {
    assertThat(contacts.leaderMillis(5 * MILLI)).isEqualTo(-1);
    hear(1, 4, heartbeat(2, 4));
    assertThat(contacts.leaderMillis(5 * MILLI)).isEqualTo(4);
    hear(3, 4, heartbeat(3, 2));
    assertThat(contacts.leaderMillis(5 * MILLI)).isEqualTo(4);
  }

  @Test
  void deposedLeaderHadALeaderUntilItsLastResponse() {
    hear(1, 4, heartbeat(2, 4));
    hear(900, 5, response(2, 5));
    contacts.afterTurn(950 * MILLI, 6, List.of());
    assertThat(contacts.leaderMillis(1_000 * MILLI)).isEqualTo(100);
  }

  @Test
  void tracksFollowerResponsesPerTerm() {
    hear(5, 4, response(2, 4));
    hear(6, 4, response(3, 4));
    hear(9, 4, response(2, 4));
    hear(9, 4, response(3, 3));
    assertThat(contacts.followersMillis(10 * MILLI)).isEqualTo(Map.of(2L, 1L, 3L, 4L));
    contacts.afterTurn(10 * MILLI, 5, List.of());
    assertThat(contacts.followersMillis(10 * MILLI)).isEmpty();
  }
}
