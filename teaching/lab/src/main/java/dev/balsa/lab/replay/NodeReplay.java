package dev.balsa.lab.replay;

import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import dev.balsa.core.Raft;
import dev.balsa.core.RoleName;
import dev.balsa.lab.replay.Incarnation.Time;
import dev.balsa.lab.transcript.InconsistencyException;
import dev.balsa.lab.transcript.Line;
import dev.balsa.lab.transcript.TranscriptReader;
import dev.balsa.log.directory.MemberId;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Replays one node of a recorded run in isolation. Its core receives the recorded events and must
 * produce the recorded effects. Not thread-safe.
 */
final class NodeReplay {
  /** The maximum number of starts per node. */
  static final int STARTS_MAX = 1_000;

  /**
   * A message that a node received.
   *
   * @param previous the time of the node's previous turn
   */
  record Received(long node, Message message, Time previous, Time time, long line) {
    long nanos() {
      return time.nanos();
    }
  }

  /** Receives the messages that the node sends. */
  interface SendListener {
    void sent(Message message, Time time);
  }

  /** A moment whose position on the timeline is known only after all nodes are replayed. */
  private record Unplaced(Time time, LongFunction<Moment> at) {}

  private final long node;
  private final RunConditions terms;
  private final TranscriptReader reader;
  private final SendListener sending;
  private final Disk disk = new Disk();
  private final List<Received> received = new ArrayList<>();
  private final List<Unplaced> moments = new ArrayList<>();
  private final List<Time> kills = new ArrayList<>();
  private final List<Incarnation> incarnations = new ArrayList<>();
  private final List<Long> seeds = new ArrayList<>();
  private final Map<Long, Entry> committed = new HashMap<>();
  private @Nullable Raft raft;
  private @Nullable InconsistencyException inconsistency;
  private @Nullable Time verified;
  private long coreNanos;
  private long committedTerm;
  private long commitIndex;
  private boolean killed;

  NodeReplay(long node, RunConditions terms, TranscriptReader reader, SendListener sending) {
    this.node = node;
    this.terms = terms;
    this.reader = reader;
    this.sending = sending;
  }

  /** Replays the transcript up to its first inconsistency. */
  void run() throws IOException {
    try {
      Line line = reader.next();
      if (line == null) {
        throw reader.inconsistency("the transcript is empty");
      }
      for (; line != null; line = reader.next()) {
        if (Thread.interrupted()) {
          throw new InterruptedIOException("stopped");
        }
        List<Effect> effects = step(line);
        reader.check(effects);
        for (Effect effect : effects) {
          take(effect);
        }
        verified = now();
      }
      markKilledIfRunning();
    } catch (InconsistencyException found) {
      inconsistency = found;
    }
  }

  long node() {
    return node;
  }

  /** Returns the first inconsistency within this transcript, or null if there is none. */
  @Nullable InconsistencyException inconsistency() {
    return inconsistency;
  }

  /** Returns the time of the last valid line. */
  long verifiedNanos() {
    return verified == null ? Long.MIN_VALUE / 2 : verified.nanos();
  }

  List<Incarnation> incarnations() {
    return incarnations;
  }

  List<Received> received() {
    return received;
  }

  List<Moment> moments() {
    return moments.stream().map(each -> each.at().apply(each.time().nanos())).toList();
  }

  /** Returns the state of the node at the end of its transcript. */
  NodeEnd end() {
    List<NodeEnd.DiskState> held =
        disk.candidates().stream()
            .map(each -> new NodeEnd.DiskState(each.hardState(), each.entries()))
            .toList();
    return new NodeEnd(node, commitIndex, killed, held, seeds);
  }

  /** Returns the node's committed entries by index, excluding those that were never in its log. */
  Map<Long, Entry> committed() {
    return committed;
  }

  /** Returns the times at which the node's processes were killed. */
  List<Long> killedNanos() {
    return kills.stream().map(Time::nanos).toList();
  }

  InconsistencyException inconsistency(long line, String what) {
    return new InconsistencyException(reader.name(), line, what);
  }

  private List<Effect> step(Line line) throws InconsistencyException {
    return switch (line) {
      case Line.Start start -> start(start);
      case Line.Turn turn -> turn(turn);
      case Line.End end -> end(end);
    };
  }

  private Time now() {
    return incarnations.getLast().now();
  }

  private void note(LongFunction<Moment> at) {
    moments.add(new Unplaced(now(), at));
  }

  private void markKilledIfRunning() {
    if (raft != null) {
      raft = null;
      killed = true;
      kills.add(now());
      long line = reader.number() - 1;
      note(nanos -> new Moment.Exited(node, nanos, line, true));
    }
  }

  private List<Effect> start(Line.Start start) throws InconsistencyException {
    markKilledIfRunning();
    String fault = terms.fault(start, node);
    if (fault == null && seeds.size() == STARTS_MAX) {
      fault = "the node was started more than " + STARTS_MAX + " times";
    }
    if (fault == null) {
      fault = disk.restart(start.recovered(), killed, commitIndex);
    }
    if (fault != null) {
      throw reader.inconsistency(fault);
    }
    try {
      raft =
          new Raft(
              start.member(),
              start.configuration(),
              start.settings(),
              start.seed(),
              start.recovered(),
              start.nanos());
    } catch (RuntimeException rejected) {
      throw reader.inconsistency("invalid start state: " + rejected.getMessage());
    }
    try {
      Instant date = Instant.parse(start.date());
      incarnations.add(new Incarnation(node, date, start.origin() + start.nanos(), incarnations));
    } catch (DateTimeParseException invalid) {
      throw reader.inconsistency("invalid start date '" + start.date() + "'");
    }
    killed = false;
    seeds.add(start.seed());
    coreNanos = start.nanos();
    long line = reader.number();
    long term = start.recovered().hardState().term();
    note(nanos -> new Moment.Started(node, nanos, line, term));
    return List.of();
  }

  private Raft running() throws InconsistencyException {
    Raft running = raft;
    if (running == null) {
      throw reader.inconsistency("the node is not running: the transcript has no start event");
    }
    return running;
  }

  private List<Effect> turn(Line.Turn turn) throws InconsistencyException {
    Raft running = running();
    Time previous = now();
    pass(turn.after());
    for (Event event : turn.events()) {
      if (event instanceof Event.Received(Message message)) {
        received.add(new Received(node, message, previous, now(), reader.number()));
      } else if (event instanceof Event.Persisted(long sequence) && !disk.markDurable(sequence)) {
        throw reader.inconsistency("write " + sequence + " is on disk but was never requested");
      }
    }
    try {
      return running.step(coreNanos, turn.events());
    } catch (RuntimeException rejected) {
      throw reader.inconsistency("the core rejects these events: " + rejected.getMessage());
    }
  }

  private List<Effect> end(Line.End end) throws InconsistencyException {
    running();
    pass(end.after());
    if (!end.reason().equals(Line.End.STOPPED)) {
      throw reader.inconsistency(
          "the transcript ends before the node does ("
              + end.reason()
              + "). To record a new run: balsa lab reset");
    }
    raft = null;
    long line = reader.number();
    note(nanos -> new Moment.Exited(node, nanos, line, false));
    return List.of();
  }

  private void pass(long after) throws InconsistencyException {
    if (after < 0) {
      throw reader.inconsistency("time goes backwards");
    }
    coreNanos += after;
    incarnations.getLast().advance(after);
  }

  private void take(Effect effect) {
    long line = reader.number();
    switch (effect) {
      case Effect.Send send -> sending.sent(send.message(), now());
      case Effect.Persist write -> {
        disk.write(write);
        write.thenSend().forEach(message -> sending.sent(message, now()));
      }
      case Effect.Commit commit -> {
        // Skip what a snapshot covers: a forged one can have any index.
        commitIndex = Math.max(commitIndex, Math.min(commit.index(), disk.startIndex()));
        for (; commitIndex < commit.index(); commitIndex++) {
          Entry entry = disk.entry(commitIndex + 1);
          if (entry != null) {
            commit(entry, line);
          }
        }
      }
      case Effect.RoleChanged changed when changed.role() == RoleName.LEADER ->
          note(nanos -> new Moment.Elected(node, nanos, line, changed.term()));
      case Effect.LeaderChanged changed ->
          note(nanos ->
              new Moment.LeaderChanged(
                  node, nanos, line, changed.term(), MemberId.number(changed.leader())));
      default -> {}
    }
  }

  private void commit(Entry entry, long line) {
    committed.put(entry.index(), entry);
    if (entry.term() > committedTerm) {
      committedTerm = entry.term();
      note(nanos -> new Moment.TermCommitted(node, nanos, line, entry.term()));
    }
    if (entry.kind() == EntryKind.COMMAND) {
      note(nanos -> new Moment.Committed(node, nanos, line, entry));
    }
  }
}
