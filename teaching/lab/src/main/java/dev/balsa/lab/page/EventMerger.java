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
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Brings the event streams of several members into one order of time, and finds out when each
 * message arrived. Safe for use by many threads.
 *
 * <p>A line is held back for {@link #HOLD_NANOS}, so that an earlier event which another member
 * reports later still comes before it. Members on one machine share a clock. That of another
 * machine is shifted by the difference of the wall clocks, and then until no message arrives before
 * it was sent.
 */
public final class EventMerger {
  /** How long an event is held back, so that earlier ones of other members can still arrive. */
  static final long HOLD_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /** Events that a member kept from before are left out if they are older than this. */
  static final long HISTORY_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** Lines a second, for each member, about events that come with every write. */
  static final int LINES_PER_SECOND_MAX = 2_000;

  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long NANOS_PER_MILLI = TimeUnit.MILLISECONDS.toNanos(1);

  /** Wall clocks of one machine that are read one after the other differ by less. */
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

  /** Longer texts of messages are cut by members, behind words of different length. */
  private static final int PAIR_LENGTH_MAX = 900;

  /** The events of one member. */
  private static final class Stream {
    private long latestNanos = Long.MIN_VALUE;
    private long toldUntilNanos = Long.MIN_VALUE;
    private long shiftNanos;
    private long dropped;
    private long second;
    private int inSecond;
    private boolean tellsState;
    private boolean begun;
    private ObjectNode state = Recording.JSON.createObjectNode();
    private long stateNanos;
  }

  private final Map<Long, Stream> streams = new HashMap<>();
  private final PriorityQueue<EventLine> held = new PriorityQueue<>();
  private final Map<String, Deque<EventLine>> arrivals = new HashMap<>();

  /**
   * Arrivals that were reported before their message, because a sender reports it only after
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

  /** Skips the events up to a time, because the recording already contains them. */
  synchronized void skipUntil(long nanos) {
    skippedUntilNanos = nanos;
  }

  /** A member's stream begins, perhaps again: lines that it has already sent are skipped. */
  synchronized void begins(long member) {
    Stream stream = stream(member);
    stream.begun = true;
    stream.state = Recording.JSON.createObjectNode();
    stream.toldUntilNanos = stream.latestNanos;
  }

  private Stream stream(long member) {
    return streams.computeIfAbsent(member, _ -> new Stream());
  }

  /**
   * Takes a line of {@code GET /events}.
   *
   * @param nowNanos this machine's {@link System#nanoTime}
   * @param nowMillis its wall clock
   * @throws JacksonException if the line is not valid JSON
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
    if (names == null || own <= stream.toldUntilNanos) {
      return;
    }
    if (stream.latestNanos == Long.MIN_VALUE) {
      long difference =
          (json.path("millis").asLong() - nowMillis) * NANOS_PER_MILLI - (own - nowNanos);
      stream.shiftNanos = Math.abs(difference) < SAME_MACHINE_NANOS ? 0 : difference;
      // Lines that were lost before there was a reader are no gap.
      stream.dropped = 0;
    }
    long nanos = Math.min(own + stream.shiftNanos, nowNanos);
    long before = stream.latestNanos;
    stream.latestNanos = Math.max(own, before);
    if (nanos < nowNanos - HISTORY_NANOS || nanos <= skippedUntilNanos) {
      return;
    }
    if (!RARE.contains(kind) && isTooMuch(stream, nanos)) {
      stream.dropped++;
      return;
    }
    if (stream.dropped > 0) {
      tell(
          "dropped",
          member,
          Recording.JSON
              .createObjectNode()
              .put("count", stream.dropped)
              .put("since", before + stream.shiftNanos),
          nanos);
      stream.dropped = 0;
    }
    ObjectNode fields = fields(json, names);
    if (kind.equals("state")) {
      stream.tellsState = true;
      // A reader that connects after a restart has missed the writes that produced these entries.
      if (!json.path("entries").isEmpty()) {
        tell("log", member, fields(json, List.of("entries")), nanos);
      }
      // This line comes with each heartbeat because of a deadline that is not shown here.
      if (fields.equals(stream.state) && nanos < stream.stateNanos + SECOND_NANOS) {
        return;
      }
      stream.state = fields;
      stream.stateNanos = nanos;
    }
    boolean isMessage = kind.equals("send") || kind.equals("received");
    EventLine happened =
        new EventLine(
            nanos,
            order++,
            kind,
            member,
            isMessage ? pair(json.path("text").asString()) : "",
            fields);
    held.add(happened);
    if (kind.equals("received")) {
      arrivals.computeIfAbsent(happened.pair(), _ -> new ArrayDeque<>()).add(happened);
    }
  }

  private static boolean isTooMuch(Stream stream, long nanos) {
    long second = nanos / SECOND_NANOS;
    if (second != stream.second) {
      stream.second = second;
      stream.inSecond = 0;
    }
    stream.inSecond++;
    return stream.inSecond > LINES_PER_SECOND_MAX;
  }

  /** Behind its first word the text of a message is the same on both sides. */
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
  synchronized void tell(String kind, long member, ObjectNode fields, long nanos) {
    held.add(new EventLine(nanos, order++, kind, member, "", fields));
  }

  /** The events until {@link #HOLD_NANOS} ago that were not released yet, in order, as JSON. */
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
      // An event that came too late for its place gets a later time, so that time never goes back.
      lines.addAll(release(next.at(releasedNanos)));
    }
    return lines;
  }

  private List<String> release(EventLine line) {
    return switch (line.kind()) {
      case "send" -> sent(line);
      case "received" -> {
        early.add(line);
        // An arrival is shown with its message; of the others only votes are counted.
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
    if (!stream(to).begun) {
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

  /** Two clocks differ by more than was thought: nothing arrives before it was sent. */
  private void shift(long sender, long receiver, long nanos) {
    Stream from = stream(sender);
    Stream to = stream(receiver);
    if (to.shiftNanos != 0) {
      to.shiftNanos += nanos;
    } else if (from.shiftNanos != 0) {
      from.shiftNanos -= nanos;
    }
  }

  /** Whether a member's own stream contains its state once a second. */
  synchronized boolean tellsState(long member) {
    return stream(member).tellsState;
  }

  /** By how much a member's clock is shifted, in nanoseconds; 0 if it has that of this machine. */
  synchronized long shiftNanos(long member) {
    return stream(member).shiftNanos;
  }
}
