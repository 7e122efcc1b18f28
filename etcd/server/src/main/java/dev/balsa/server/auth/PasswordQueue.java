package dev.balsa.server.auth;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Orders the requests that wait for bcrypt, so that a flood of wrong passwords barely delays a
 * correct one, even from the same address and for the same user.
 *
 * <p>Clients take turns, and so do the users that one client names. Among the attempts for one
 * user, connections with fewer failures go first, and then the newest attempt, because under
 * overload the older ones are the likeliest to be abandoned. Not thread-safe.
 */
final class PasswordQueue {
  /** A request for one run of bcrypt. */
  static final class Attempt {
    final Object client;
    final Object connection;
    final String user;
    final Runnable task;

    Attempt(Object client, Object connection, String user, Runnable task) {
      this.client = client;
      this.connection = connection;
      this.user = user;
      this.task = task;
    }
  }

  private final SequencedMap<Object, SequencedMap<String, SequencedSet<Attempt>>> clients =
      new LinkedHashMap<>();
  private final Map<Object, Integer> failures = new WeakHashMap<>();

  void add(Attempt attempt) {
    clients
        .computeIfAbsent(attempt.client, _ -> new LinkedHashMap<>())
        .computeIfAbsent(attempt.user, _ -> new LinkedHashSet<>())
        .add(attempt);
  }

  /** Removes an attempt, if it is waiting. */
  void remove(Attempt attempt) {
    clients.computeIfPresent(
        attempt.client,
        (_, users) -> {
          users.computeIfPresent(
              attempt.user, (_, all) -> all.remove(attempt) && all.isEmpty() ? null : all);
          return users.isEmpty() ? null : users;
        });
  }

  /** Removes and returns the next attempt, or returns null if there is none. */
  @Nullable Attempt poll() {
    if (clients.isEmpty()) {
      return null;
    }
    SequencedSet<Attempt> attempts = rotate(rotate(clients));
    Attempt best = attempts.getLast();
    for (Attempt older : attempts.reversed()) {
      if (failures(best) == 0) {
        break;
      }
      best = failures(older) < failures(best) ? older : best;
    }
    remove(best);
    return best;
  }

  /** Moves the first entry to the end, and returns its value. */
  private static <K, V> V rotate(SequencedMap<K, V> turns) {
    Map.Entry<K, V> first = turns.firstEntry();
    turns.putLast(first.getKey(), first.getValue());
    return first.getValue();
  }

  private int failures(Attempt attempt) {
    return failures.getOrDefault(attempt.connection, 0);
  }

  /** Records a wrong password. It is remembered for as long as the connection is referenced. */
  void failed(Object connection) {
    failures.merge(connection, 1, Integer::sum);
  }
}
