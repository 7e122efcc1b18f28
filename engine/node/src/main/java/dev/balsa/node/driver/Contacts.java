package dev.balsa.node.driver;

import dev.balsa.core.Event;
import dev.balsa.core.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks when this member last heard from its leader or, as leader, from its followers. Written by
 * the consensus thread and readable from any thread.
 */
final class Contacts {
  private static final long NEVER = Long.MIN_VALUE;

  /** The time of a follower's last response in the current term. */
  private static final class Contact {
    private final long member;
    private volatile long nanos;

    private Contact(long member, long nanos) {
      this.member = member;
      this.nanos = nanos;
    }
  }

  private volatile long leaderNanos = NEVER;
  private volatile List<Contact> followers = List.of();
  private long followersTerm;

  /** Records the messages of a turn. */
  void afterTurn(long nowNanos, long term, List<Event> events) {
    if (term != followersTerm) {
      followersTerm = term;
      followers = List.of();
    }
    for (int i = 0; i < events.size(); i++) {
      if (events.get(i) instanceof Event.Received received && received.message().term() == term) {
        if (received.message() instanceof Message.AppendEntries) {
          leaderNanos = nowNanos;
        } else if (received.message() instanceof Message.AppendEntriesResponse response) {
          // This member is the leader. Once deposed, it has lacked one only since this moment.
          leaderNanos = nowNanos;
          heard(response.from(), nowNanos);
        }
      }
    }
  }

  private void heard(long follower, long nowNanos) {
    List<Contact> known = followers;
    for (int i = 0; i < known.size(); i++) {
      if (known.get(i).member == follower) {
        known.get(i).nanos = nowNanos;
        return;
      }
    }
    List<Contact> more = new ArrayList<>(known);
    more.add(new Contact(follower, nowNanos));
    followers = List.copyOf(more);
  }

  /** Returns the milliseconds since the last message from a leader, or -1 if there was none. */
  public long leaderMillis(long nowNanos) {
    long nanos = leaderNanos;
    return nanos == NEVER ? -1 : millisSince(nanos, nowNanos);
  }

  /** Returns the milliseconds since each follower's last response in this term. */
  public Map<Long, Long> followersMillis(long nowNanos) {
    Map<Long, Long> all = new HashMap<>();
    followers.forEach(each -> all.put(each.member, millisSince(each.nanos, nowNanos)));
    return all;
  }

  private static long millisSince(long nanos, long nowNanos) {
    return Math.max(0, nowNanos - nanos) / 1_000_000;
  }
}
