package dev.balsa.server.events;

import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.core.MemberState;
import dev.balsa.core.Message;
import dev.balsa.core.Trace;
import dev.balsa.core.json.EventJson;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.NodeObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Stores the latest events of a node, as lines, for any number of readers. Never blocks the node:
 * lines that a reader does not fetch in time are overwritten, and the reader gets their number.
 * Safe for use by many threads.
 */
public final class EventHub implements NodeObserver {
  /*
   * An event becomes a line at once, because an event keeps its entries in memory and a ring of
   * events could keep gigabytes alive; a line is a few kilobytes at most. Without readers only
   * rare events are made into lines, so a node under load pays nothing for being watchable; and
   * the last election is still there for a reader that comes later.
   *
   * Such a reader has missed most of the log. So where the past ends and the present begins, it
   * gets a line of its own with the member's state and the end of its log. A turn's lines and the
   * state after it are one step for readers: none begins in between.
   */

  /** How many lines are kept unless one says otherwise. */
  public static final int LINES_KEPT = 8192;

  /** Entries that are shown of a message, of a write, and of the log's end; the last ones. */
  public static final int ENTRIES_TOLD_MAX = 16;

  /** A longer trace line is cut. */
  private static final int TEXT_LENGTH_MAX = 1000;

  private final long member;
  private final EventJson words;
  private final @Nullable EventLine[] ring;
  private final List<EventCursor> readers = new CopyOnWriteArrayList<>();
  private final Heartbeats heartbeats = new Heartbeats();
  private final Heartbeats durableHeartbeats = new Heartbeats();
  private final LogTail log = new LogTail(ENTRIES_TOLD_MAX);
  private final StateRate stateRate = new StateRate();
  private @Nullable MemberState state;

  /** By how much this machine's clock is ahead of the node's: the least that any turn has shown. */
  private long clockShiftNanos = Long.MAX_VALUE;

  private long next = 1;

  /**
   * For a member, with {@link #LINES_KEPT}.
   *
   * @param commandText shows a command to people; called by threads of the node while there are
   *     readers
   */
  public EventHub(long member, Function<Bytes, String> commandText) {
    this(member, commandText, LINES_KEPT);
  }

  /**
   * For a member.
   *
   * @param linesKept 1 to 1,000,000
   */
  public EventHub(long member, Function<Bytes, String> commandText, int linesKept) {
    Check.range("linesKept", linesKept, 1, 1_000_000);
    this.member = member;
    this.words = new EventJson(ENTRIES_TOLD_MAX, new EntryText(commandText));
    this.ring = new EventLine[linesKept];
  }

  /**
   * Begins to read.
   *
   * @param after the sequence to begin behind; 0 for all that is kept
   * @param withHeartbeats whether to get those too; they are kept only while a reader wants them
   * @param wake called, on a thread of the node, when there may be something to fetch; must return
   *     at once
   */
  public synchronized EventCursor read(long after, boolean withHeartbeats, Runnable wake) {
    EventCursor cursor = new EventCursor(this, after + 1, present(), withHeartbeats, wake);
    readers.add(cursor);
    return cursor;
  }

  void ended(EventCursor cursor) {
    readers.remove(cursor);
  }

  @Override
  public void on(NodeEvent event) {
    if (event instanceof NodeEvent.Applied && readers.isEmpty()) {
      return;
    }
    long before;
    long after;
    synchronized (this) {
      before = next;
      switch (event) {
        case NodeEvent.Started started -> {
          List<Entry> entries = started.recovered().recent();
          log.write(entries);
          String text = "started last=" + started.recovered().lastIndex();
          add(Kind.RARE, false, seq -> words.add(line(seq, "started", text), entries));
        }
        case NodeEvent.TurnEnded turn -> turned(turn);
        case NodeEvent.Persisted persisted -> persisted(persisted.write());
        case NodeEvent.Applied applied -> applied(applied.entry());
        case NodeEvent.Failed failed -> {
          add(Kind.RARE, false, seq -> line(seq, "failed", "failed " + failed.cause()));
          ended();
        }
        default -> {}
      }
      after = next;
    }
    if (after != before) {
      for (EventCursor reader : readers) {
        reader.wake();
      }
    }
  }

  private void turned(NodeEvent.TurnEnded turn) {
    for (Event event : turn.events()) {
      boolean heartbeat =
          event instanceof Event.Received received && heartbeats.isOne(received.message());
      add(
          Kind.of(event),
          heartbeat,
          seq -> words.add(line(seq, EventJson.kind(event), Trace.line(event)), event));
    }
    for (Effect effect : turn.effects()) {
      boolean heartbeat = effect instanceof Effect.Send send && heartbeats.isOne(send.message());
      add(
          Kind.of(effect),
          heartbeat,
          seq -> words.add(line(seq, EventJson.kind(effect), Trace.line(effect)), effect));
      if (effect instanceof Effect.Persist write) {
        log.write(write.entries());
      } else if (effect instanceof Effect.RestoreSnapshot) {
        log.clear();
      }
    }
    state = turn.state();
    clockShiftNanos = Math.min(clockShiftNanos, System.nanoTime() - turn.nowNanos());
    switch (stateRate.next(turn.nowNanos(), turn.state())) {
      case NOT_YET -> {}
      case HEARTBEAT -> add(Kind.COMMON, true, seq -> state(seq, turn.state()));
      case NEWS -> add(Kind.COMMON, false, seq -> state(seq, turn.state()));
    }
  }

  private void ended() {
    MemberState last = state;
    if (last != null) {
      MemberState ended =
          MemberState.stopped(
              member, new HardState(last.term(), last.votedFor()), last.durableIndex());
      state = ended;
      add(Kind.RARE, false, seq -> state(seq, ended));
    }
  }

  private void persisted(Effect.Persist write) {
    for (Message message : write.thenSend()) {
      add(
          Kind.of(message),
          durableHeartbeats.isOne(message),
          seq -> words.add(line(seq, "send", "send " + Trace.line(message)), message));
    }
  }

  private void applied(Entry entry) {
    add(
        Kind.COMMON,
        false,
        seq ->
            line(seq, "applied", "applied " + entry.index() + "/" + entry.term())
                .number("index", entry.index())
                .number("term", entry.term())
                .number("bytes", entry.payload().length()));
  }

  private JsonWriter state(long sequence, MemberState now) {
    String text = "state " + Trace.word(now.role()) + " term=" + now.term();
    boolean waits = now.running() && now.deadlineNanos() != Long.MAX_VALUE;
    long deadlineNanos = waits ? now.deadlineNanos() + clockShiftNanos : -1;
    return EventJson.add(line(sequence, "state", text), now.withDeadlineNanos(deadlineNanos));
  }

  /** The present state of the member. */
  synchronized EventCursor.Present present() {
    MemberState now = state;
    return new EventCursor.Present(
        next, now == null ? null : words.add(state(next - 1, now), log.entries()).end());
  }

  private void add(Kind kind, boolean heartbeat, LongFunction<JsonWriter> what) {
    if (heartbeat ? !heartbeatsWanted() : kind == Kind.COMMON && readers.isEmpty()) {
      return;
    }
    ring[(int) (next % ring.length)] = new EventLine(next, heartbeat, what.apply(next).end());
    next++;
  }

  /** Begins a line. */
  JsonWriter line(long sequence, String kind, String text) {
    return new JsonWriter()
        .number("seq", sequence)
        .number("nanos", System.nanoTime())
        .number("millis", System.currentTimeMillis())
        .number("node", member)
        .text("kind", kind)
        .text("text", EntryText.cut(text, TEXT_LENGTH_MAX));
  }

  private boolean heartbeatsWanted() {
    for (EventCursor reader : readers) {
      if (reader.withHeartbeats()) {
        return true;
      }
    }
    return false;
  }

  /**
   * The stored lines from a sequence number on.
   *
   * @param end the first sequence number that is not wanted
   * @param most the largest number of lines
   */
  synchronized List<EventLine> from(long sequence, long end, int most) {
    List<EventLine> lines = new ArrayList<>();
    long first = Math.max(sequence, Math.max(1, next - ring.length));
    for (long i = first; i < Math.min(next, end) && lines.size() < most; i++) {
      EventLine line = ring[(int) (i % ring.length)];
      if (line != null) {
        lines.add(line);
      }
    }
    return lines;
  }
}
