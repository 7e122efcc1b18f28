package dev.balsa.lab.page;

import dev.balsa.log.directory.MemberId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Merges the event streams of several members in chronological order, and matches each message with
 * its arrival. Thread-safe.
 *
 * <p>Each line is delayed by {@link #HOLD_NANOS}, so that an earlier event that another member
 * reports late still precedes it. Members on the same machine share a clock. The clock of another
 * machine is offset by the difference between the wall clocks, and then adjusted until no message
 * arrives before it was sent.
 */
public final class EventMerger {
  /** How long an event is delayed so that earlier events from other members can arrive. */
  static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /** The maximum age of buffered events; older ones are skipped. */
  static final long HISTORY_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** An event that is reported later than this is dropped, because it would be shown too late. */
  static final long LATE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

  /** The maximum number of lines per second and member for high-volume events. */
  static final int LINES_PER_SECOND_MAX = 2_000;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);

  /**
   * Clock differences below this threshold are taken to mean that the member is on this machine.
   */
  private static final long SAME_MACHINE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** The kinds of events that are passed on, with their fields. */
  private static final Map<String, List<String>> KINDS =
      Map.ofEntries(
          Map.entry("started", List.of("entries")),
          Map.entry(
              "state",
              List.of("running", "role", "term", "vote", "leader", "commit", "durable", "last")),
          Map.entry("restore-snapshot", List.of("index")),
          Map.entry("role", List.of("role", "term")),
          Map.entry("leader", List.of("leader", "term")),
          Map.entry("proposed", List.of("index")),
          Map.entry("refused", List.of("leader")),
          Map.entry("commit", List.of("index")),
          Map.entry("persist", List.of("sequence", "start", "entries")),
          Map.entry("persisted", List.of("sequence")),
          Map.entry("received", List.of("message", "from", "to", "term", "granted")),
          Map.entry(
              "send",
              List.of(
                  "message",
                  "from",
                  "to",
                  "term",
                  "granted",
                  "success",
                  "match",
                  "entries",
                  "omitted",
                  "prev",
                  "prevTerm",
                  "commit",
                  "lastIndex",
                  "lastTerm")));

  private static final Set<String> RARE =
      Set.of("started", "state", "role", "leader", "restore-snapshot");

  /** Members truncate longer message texts, and the length of the first word varies. */
  private static final int PAIR_LENGTH_MAX = 900;

  private enum Phase {
    /** The stream is missing or too late, so nothing is known of the messages that arrive. */
    ABSENT,
    /** The stream has not reported the member's state yet. */
    OPENED,
    /** The stream reports the member's state once per second. */
    REPORTING,
    /** The stream has ended, presumably with its member. */
    ENDED
  }

  /** The state of one member's event stream. */
  private static final class Stream {
    private long latestNanos = Long.MIN_VALUE;
    private long deliveredUntilNanos = Long.MIN_VALUE;
    private long shiftNanos;
    private long dropped;
    private long second;
    private int inSecond;
    private Phase phase = Phase.ABSENT;
    private ObjectNode state = Recording.JSON.createObjectNode();
    private long stateNanos;
  }

  private final Map<Long, Stream> streams = new HashMap<>();
  private final PriorityQueue<EventLine> held = new PriorityQueue<>();
  private final Map<String, Deque<EventLine>> arrivals = new HashMap<>();

  /**
   * Arrivals that were reported before their send event, which the sender reports only after
   * sending.
   */
  private final Deque<EventLine> early = new ArrayDeque<>();

  private long order;
  private long releasedNanos = Long.MIN_VALUE;
  private long skippedUntilNanos = Long.MIN_VALUE;
  private final NodeNumbers numbers;

  EventMerger(NodeNumbers numbers) {
    this.numbers = numbers;
  }

  /** Skips the members' events up to a time. */
  synchronized void skipUntil(long nanos) {
    skippedUntilNanos = nanos;
  }

  /**
   * Called when a member's stream starts or restarts. Lines that it has already delivered will be
   * skipped.
   */
  synchronized void streamStarted(long member) {
    Stream stream = stream(member);
    stream.phase = Phase.OPENED;
    stream.state = Recording.JSON.createObjectNode();
    stream.deliveredUntilNanos = stream.latestNanos;
  }

  /** Called when a member's stream has ended or could not be opened. */
  synchronized void streamEnded(long member) {
    Stream stream = stream(member);
    if (stream.phase != Phase.ABSENT) {
      stream.phase = Phase.ENDED;
    }
  }

  private Stream stream(long member) {
    return streams.computeIfAbsent(member, _ -> new Stream());
  }

  /**
   * Adds a line of {@code GET /events}.
   *
   * @param nowNanos this machine's {@link System#nanoTime}
   * @param nowMillis this machine's wall-clock time
   * @throws tools.jackson.core.JacksonException if the line is not valid JSON
   */
  synchronized void take(long member, String line, long nowNanos, long nowMillis) {
    JsonNode json = Recording.JSON.readTree(line);
    Stream stream = stream(member);
    String kind = json.path("kind").asString();
    if (kind.equals("dropped")) {
      stream.dropped += json.path("count").asLong();
      return;
    }
    long own = json.path("nanos").asLong();
    List<String> names = KINDS.get(kind);
    if (names == null || own <= stream.deliveredUntilNanos) {
      return;
    }
    if (stream.latestNanos == Long.MIN_VALUE) {
      long difference =
          (json.path("millis").asLong() - nowMillis) * NANOS_PER_MILLI - (own - nowNanos);
      stream.shiftNanos = Math.abs(difference) < SAME_MACHINE_NANOS ? 0 : difference;
      // Lines dropped before the first reader connected do not count as a gap.
      stream.dropped = 0;
    }
    long nanos = Math.min(own + stream.shiftNanos, nowNanos);
    long before = stream.latestNanos;
    stream.latestNanos = Math.max(own, before);
    if (nanos < nowNanos - HISTORY_NANOS || nanos <= skippedUntilNanos) {
      return;
    }
    // A start long precedes the member's port on a slow machine, and is still news.
    boolean isLate = nanos + LATE_NANOS_MAX < releasedNanos && !kind.equals("started");
    if (isLate) {
      stream.phase = Phase.ABSENT;
    }
    if (isLate || (!RARE.contains(kind) && exceedsRateLimit(stream, nanos))) {
      stream.dropped++;
      return;
    }
    if (stream.dropped > 0) {
      add(
          "dropped",
          member,
          Recording.JSON
              .createObjectNode()
              .put("count", stream.dropped)
              .put("since", before + stream.shiftNanos),
          nanos);
      stream.dropped = 0;
    }
    hold(member, kind, json, names, nanos);
  }

  /** Keeps a line, whose time is that of this machine, until it is released. */
  private void hold(long member, String kind, JsonNode json, List<String> names, long nanos) {
    Stream stream = stream(member);
    ObjectNode fields = fields(json, names);
    if (kind.equals("state")) {
      stream.phase = Phase.REPORTING;
      // A reader that connects after a restart has missed the writes that produced these entries.
      if (!json.path("entries").isEmpty()) {
        add("log", member, fields(json, List.of("entries")), nanos);
      }
      // Skip duplicates: every heartbeat changes a deadline that is not among these fields.
      if (fields.equals(stream.state) && nanos < stream.stateNanos + SECOND_NANOS) {
        return;
      }
      stream.state = fields;
      stream.stateNanos = nanos;
    }
    boolean isMessage = kind.equals("send") || kind.equals("received");
    EventLine eventLine =
        new EventLine(
            nanos,
            order++,
            kind,
            member,
            isMessage ? pair(json.path("text").asString()) : "",
            fields);
    held.add(eventLine);
    if (kind.equals("received")) {
      arrivals.computeIfAbsent(eventLine.pair(), _ -> new ArrayDeque<>()).add(eventLine);
    }
  }

  private static boolean exceedsRateLimit(Stream stream, long nanos) {
    long second = nanos / SECOND_NANOS;
    if (second != stream.second) {
      stream.second = second;
      stream.inSecond = 0;
    }
    stream.inSecond++;
    return stream.inSecond > LINES_PER_SECOND_MAX;
  }

  /** Strips the first word, after which the sender's and the receiver's texts are identical. */
  private static String pair(String text) {
    String message = text.substring(text.indexOf(' ') + 1);
    return message.substring(0, Math.min(message.length(), PAIR_LENGTH_MAX));
  }

  private static ObjectNode fields(JsonNode json, List<String> names) {
    ObjectNode fields = Recording.JSON.createObjectNode();
    for (String name : names) {
      JsonNode value = json.path(name);
      if (name.equals("entries") && !value.isArray()) {
        fields.putArray(name);
      } else if (json.hasNonNull(name) && EventLine.IDS.contains(name)) {
        fields.put(name, MemberId.number(value.asLong()));
      } else if (json.hasNonNull(name)) {
        fields.set(name, value);
      }
    }
    return fields;
  }

  /** Adds an event that no member can report, such as that its process was killed. */
  synchronized void add(String kind, long member, ObjectNode fields, long nanos) {
    held.add(new EventLine(nanos, order++, kind, member, "", fields));
  }

  /**
   * Removes the events that are at least {@link #HOLD_NANOS} old, and returns them in order as
   * JSON.
   */
  synchronized List<String> release(long nowNanos) {
    while (!early.isEmpty() && early.peek().nanos() < nowNanos - 2 * HOLD_NANOS) {
      forget(early.remove());
    }
    List<String> lines = new ArrayList<>();
    for (EventLine next = held.peek();
        next != null && next.nanos() <= nowNanos - HOLD_NANOS;
        next = held.peek()) {
      held.remove();
      releasedNanos = Math.max(releasedNanos, next.nanos());
      // Move a late event forward so that timestamps never decrease.
      lines.addAll(release(next.at(releasedNanos)));
    }
    return lines;
  }

  private List<String> release(EventLine line) {
    return switch (line.kind()) {
      case "send" -> sent(line);
      case "received" -> {
        early.add(line);
        // Arrivals are merged into their send events. Only granted votes also get a separate line.
        yield line.fields().path("granted").asBoolean(false)
            ? line.json(Map.of(), numbers)
            : List.of();
      }
      default -> line.json(Map.of(), numbers);
    };
  }

  private void forget(EventLine arrival) {
    Deque<EventLine> same = arrivals.get(arrival.pair());
    if (same != null) {
      same.removeIf(each -> each.order() == arrival.order());
      forgetIfEmpty(arrival.pair(), same);
    }
  }

  private List<String> sent(EventLine line) {
    Deque<EventLine> same = arrivals.get(line.pair());
    if (same != null) {
      EventLine arrival = same.remove();
      forgetIfEmpty(line.pair(), same);
      if (arrival.nanos() < line.nanos()) {
        shift(line.node(), arrival.node(), line.nanos() - arrival.nanos());
      }
      return line.json(Map.of("arrives", Math.max(line.nanos(), arrival.nanos())), numbers);
    }
    long to = line.fields().path("to").asLong();
    if (stream(to).phase == Phase.ABSENT) {
      return line.json(Map.of(), numbers);
    }
    ObjectNode fields = line.fields().deepCopy().put("why", "unseen");
    return new EventLine(line.nanos(), line.order(), "lost", line.node(), "", fields)
        .json(Map.of(), numbers);
  }

  private void forgetIfEmpty(String pair, Deque<EventLine> same) {
    if (same.isEmpty()) {
      arrivals.remove(pair);
    }
  }

  /** Corrects a clock offset after a message appeared to arrive before it was sent. */
  private void shift(long sender, long receiver, long nanos) {
    Stream from = stream(sender);
    Stream to = stream(receiver);
    if (to.shiftNanos != 0) {
      to.shiftNanos += nanos;
    } else if (from.shiftNanos != 0) {
      from.shiftNanos -= nanos;
    }
  }

  /**
   * Called when a member has answered a poll. Returns whether its state must be taken from that
   * answer, as after a restart without events.
   */
  synchronized boolean fallBackToPolls(long member) {
    Stream stream = stream(member);
    if (stream.phase == Phase.ENDED) {
      stream.phase = Phase.ABSENT;
    }
    return stream.phase != Phase.REPORTING;
  }

  /**
   * Returns the offset of a member's clock in nanoseconds, or 0 if it shares this machine's clock.
   */
  synchronized long shiftNanos(long member) {
    return stream(member).shiftNanos;
  }
}
