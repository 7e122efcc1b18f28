package dev.balsa.node.driver;

import dev.balsa.core.Effect;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Tracks which voters have not responded to this member's PreVote and RequestVote requests. An open
 * connection does not prove that messages get through; only a response does. Written by the
 * consensus thread, read by any.
 */
final class VoteRequests {
  /** For each voter, the time of the first request since its last response. */
  private final Map<Long, Long> pendingSinceNanos = new ConcurrentHashMap<>();

  /** Records the requests and responses of a turn. */
  void afterTurn(long nowNanos, boolean hasLeader, List<Event> events, List<Effect> effects) {
    if (hasLeader) {
      if (!pendingSinceNanos.isEmpty()) {
        pendingSinceNanos.clear();
      }
      return;
    }
    for (Event event : events) {
      if (event instanceof Event.Received(Message message)
          && (message instanceof Message.PreVoteResponse
              || message instanceof Message.RequestVoteResponse)) {
        pendingSinceNanos.remove(message.from());
      }
    }
    for (Effect effect : effects) {
      if (effect instanceof Effect.Send send) {
        sent(send.message(), nowNanos);
      } else if (effect instanceof Effect.Persist write) {
        write.thenSend().forEach(message -> sent(message, nowNanos));
      }
    }
  }

  private void sent(Message message, long nowNanos) {
    if (message instanceof Message.PreVote || message instanceof Message.RequestVote) {
      pendingSinceNanos.putIfAbsent(message.to(), nowNanos);
    }
  }

  /** Returns, by voter, the milliseconds for which this member has been waiting for a response. */
  public Map<Long, Long> pendingMillis(long nowNanos) {
    Map<Long, Long> all = new HashMap<>();
    pendingSinceNanos.forEach((voter, since) ->
        all.put(voter, TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNanos - since))));
    return all;
  }
}
