package dev.balsa.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.server.auth.PasswordQueue.Attempt;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PasswordQueueTest {
  private final PasswordQueue queue = new PasswordQueue();

  private Attempt add(String client, Object connection, String user) {
    Attempt attempt = new Attempt(client, connection, user, () -> {});
    queue.add(attempt);
    return attempt;
  }

  private void flood() {
    IntStream.range(0, 600).forEach(_ -> add("a", new Object(), "root"));
  }

  private List<Attempt> poll(int count) {
    return Stream.generate(() -> Objects.requireNonNull(queue.poll())).limit(count).toList();
  }

  @Test
  void otherClientsAndUsersTakeTurnsWithFlood() {
    flood();
    Attempt otherClient = add("b", new Object(), "root");
    Attempt otherUser = add("a", new Object(), "ann");
    flood();
    assertThat(poll(3)).contains(otherClient, otherUser);
  }

  @Test
  void loginOvertakesEarlierFloodForSameUserFromSameClient() {
    flood();
    Attempt correct = add("a", new Object(), "root");
    assertThat(poll(1)).containsExactly(correct);
  }

  @Test
  void loginOvertakesLaterAttemptsOfConnectionsThatHaveFailed() {
    Attempt correct = add("a", new Object(), "root");
    for (int i = 0; i < 600; i++) {
      queue.failed(add("a", new Object(), "root").connection);
    }
    assertThat(poll(1)).containsExactly(correct);
  }

  @Test
  void removedAttemptIsNotReturned() {
    Attempt kept = add("a", new Object(), "root");
    queue.remove(add("a", new Object(), "root"));
    queue.remove(add("b", new Object(), "ann"));
    assertThat(poll(1)).containsExactly(kept);
    queue.remove(kept);
    assertThat(queue.poll()).isNull();
  }

  @Test
  void attemptsWithEqualFailuresRunOnceAndNewestFirst() {
    List<Attempt> attempts = List.of(add("a", "one", "root"), add("a", "two", "root"));
    attempts.forEach(attempt -> queue.failed(attempt.connection));
    assertThat(poll(2)).isEqualTo(attempts.reversed());
    assertThat(queue.poll()).isNull();
  }
}
