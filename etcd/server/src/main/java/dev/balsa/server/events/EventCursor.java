package dev.balsa.server.events;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One reader's position in an {@link EventHub}. Not thread-safe. */
public final class EventCursor implements AutoCloseable {
  /**
   * The member's current state, for a reader that has missed earlier events.
   *
   * @param sequence the sequence number of the next line
   * @param state a line with the member's state and the tail of its log, or null before its first
   *     turn
   */
  record Present(long sequence, @Nullable String state) {}

  private final EventHub hub;
  private final boolean withHeartbeats;
  private final Runnable wake;
  private long next;
  private long dropped;

  /** The point at which this reader subscribed, or null once it has read all earlier lines. */
  private @Nullable Present beginning;

  EventCursor(EventHub hub, long next, Present beginning, boolean withHeartbeats, Runnable wake) {
    this.hub = hub;
    this.next = next;
    this.beginning = beginning;
    this.withHeartbeats = withHeartbeats;
    this.wake = wake;
  }

  /**
   * Returns the next available lines, up to approximately {@code most}. A reader first receives the
   * retained lines from before it subscribed, then the member's state, then new events. If lines
   * were overwritten before they were fetched, a {@code dropped} line reports how many, followed by
   * the current state.
   */
  public List<String> fetch(int most) {
    List<String> lines = new ArrayList<>();
    Present begun = beginning;
    while (begun != null) {
      if (lines.size() >= most) {
        return lines;
      }
      if (!take(hub.from(next, begun.sequence(), most - lines.size()), lines)) {
        goOn(begun, lines);
        begun = null;
      }
    }
    beginning = null;
    List<EventLine> kept = hub.from(next, Long.MAX_VALUE, most);
    if (!kept.isEmpty() && kept.getFirst().sequence() > next) {
      Present now = hub.present();
      lines.add(gap(now.sequence() - next));
      goOn(now, lines);
      kept = hub.from(next, Long.MAX_VALUE, most);
    }
    while (take(kept, lines) && lines.size() < most) {
      kept = hub.from(next, Long.MAX_VALUE, most - lines.size());
    }
    return lines;
  }

  private void goOn(Present from, List<String> lines) {
    next = Math.max(next, from.sequence());
    if (from.state() != null) {
      lines.add(from.state());
    }
  }

  /** Appends retained lines to the result, and returns false if there are none. */
  private boolean take(List<EventLine> kept, List<String> lines) {
    for (EventLine line : kept) {
      if (line.sequence() > next) {
        lines.add(gap(line.sequence() - next));
      }
      next = line.sequence() + 1;
      if (withHeartbeats || !line.heartbeat()) {
        lines.add(line.json());
      }
    }
    return !kept.isEmpty();
  }

  /** Returns the number of lines that this reader has missed. */
  public long dropped() {
    return dropped;
  }

  boolean withHeartbeats() {
    return withHeartbeats;
  }

  void wake() {
    wake.run();
  }

  @Override
  public void close() {
    hub.ended(this);
  }

  private String gap(long count) {
    dropped += count;
    return hub.line(next, "dropped", "dropped " + count)
        .number("count", count)
        .number("total", dropped)
        .end();
  }
}
