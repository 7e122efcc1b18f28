package dev.balsa.lab.replay;

import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import dev.balsa.core.Raft;
import dev.balsa.core.RoleName;
import dev.balsa.lab.replay.Incarnation.Time;
import dev.balsa.lab.transcript.Line;
import dev.balsa.lab.transcript.MisfitException;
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
  record Taken(long node, Message message, Time previous, Time time, long line) {
    long nanos() {
      return time.nanos();
    }
  }

  /** Receives the messages that the node sends. */
  interface Sending {
    void sent(Message message, Time time);
  }

  /** A moment whose position on the timeline is known only after all nodes are replayed. */
  private record Unplaced(Time time, LongFunction<Moment> at) {}

  private final long node;
  private final Terms terms;
  private final TranscriptReader reader;
  private final Sending sending;
  private final Disk disk = new Disk();
  private final List<Taken> taken = new ArrayList<>();
  private final List<Unplaced> moments = new ArrayList<>();
  private final List<Time> kills = new ArrayList<>();
  private final List<Incarnation> incarnations = new ArrayList<>();
  private final List<Long> seeds = new ArrayList<>();
  private final Map<Long, Entry> committed = new HashMap<>();
  private @Nullable Raft raft;
  private @Nullable MisfitException misfit;
  private @Nullable Time verified;
  private long coreNanos;
  private long committedTerm;
  private long commitIndex;
  private boolean killed;

  NodeReplay(long node, Terms terms, TranscriptReader reader, Sending sending) {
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
        throw reader.misfit("the transcript is empty");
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
      breaksOff();
    } catch (MisfitException found) {
      misfit = found;
    }
  }

  long node() {
    return node;
  }

  /** Returns the first inconsistency within this transcript, or null if there is none. */
  @Nullable MisfitException misfit() {
    return misfit;
  }

  /** Returns the time of the last valid line. */
  long fittingNanos() {
    return verified == null ? Long.MIN_VALUE / 2 : verified.nanos();
  }

  List<Incarnation> incarnations() {
    return incarnations;
  }

  List<Taken> taken() {
    return taken;
  }

  List<Moment> moments() {
    return moments.stream().map(each -> each.at().apply(each.time().nanos())).toList();
  }

  /** Returns the state of the node at the end of its transcript. */
  NodeEnd end() {
    List<NodeEnd.Held> held =
        disk.candidates().stream()
            .map(each -> new NodeEnd.Held(each.hardState(), each.entries()))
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

  MisfitException misfit(long line, String what) {
    return new MisfitException(reader.name(), line, what);
  }

  private List<Effect> step(Line line) throws MisfitException {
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

  private void breaksOff() {
    if (raft != null) {
      raft = null;
      killed = true;
      kills.add(now());
      long line = reader.number() - 1;
      note(nanos -> new Moment.Ended(node, nanos, line, true));
    }
  }

  private List<Effect> start(Line.Start start) throws MisfitException {
    breaksOff();
    String fault = terms.fault(start, node);
    if (fault == null && seeds.size() == STARTS_MAX) {
      fault = "the node was started more than " + STARTS_MAX + " times";
    }
    if (fault == null) {
      fault = disk.restart(start.recovered(), killed, commitIndex);
    }
    if (fault != null) {
      throw reader.misfit(fault);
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
    } catch (RuntimeException refused) {
      throw reader.misfit("invalid start state: " + refused.getMessage());
    }
    try {
      Instant date = Instant.parse(start.date());
      incarnations.add(new Incarnation(node, date, start.origin() + start.nanos(), incarnations));
    } catch (DateTimeParseException invalid) {
      throw reader.misfit("invalid start date '" + start.date() + "'");
    }
    killed = false;
    seeds.add(start.seed());
    coreNanos = start.nanos();
    long line = reader.number();
    long term = start.recovered().hardState().term();
    note(nanos -> new Moment.Started(node, nanos, line, term));
    return List.of();
  }

  private Raft running() throws MisfitException {
    Raft running = raft;
    if (running == null) {
      throw reader.misfit("the node is not running: its start is missing");
    }
    return running;
  }

  private List<Effect> turn(Line.Turn turn) throws MisfitException {
    Raft running = running();
    Time previous = now();
    pass(turn.after());
    for (Event event : turn.events()) {
      if (event instanceof Event.Received(Message message)) {
        taken.add(new Taken(node, message, previous, now(), reader.number()));
      } else if (event instanceof Event.Persisted(long sequence) && !disk.settle(sequence)) {
        throw reader.misfit("write " + sequence + " is on disk but was never requested");
      }
    }
    try {
      return running.step(coreNanos, turn.events());
    } catch (RuntimeException refused) {
      throw reader.misfit("the core rejects these events: " + refused.getMessage());
    }
  }

  private List<Effect> end(Line.End end) throws MisfitException {
    running();
    pass(end.after());
    if (!end.reason().equals(Line.End.STOPPED)) {
      throw reader.misfit(
          "the transcript ends before the node does ("
              + end.reason()
              + "). To record a new run: balsa lab reset");
    }
    raft = null;
    long line = reader.number();
    note(nanos -> new Moment.Ended(node, nanos, line, false));
    return List.of();
  }

  private void pass(long after) throws MisfitException {
    if (after < 0) {
      throw reader.misfit("time goes backwards");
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
        for (; commitIndex < commit.index(); commitIndex++) {
          Entry entry = disk.entry(commitIndex + 1);
          if (entry != null) {
            commit(entry, line);
          }
        }
      }
      case Effect.RoleChanged changed when changed.role() == RoleName.LEADER ->
          note(nanos -> new Moment.Leads(node, nanos, line, changed.term()));
      case Effect.LeaderChanged changed ->
          note(nanos ->
              new Moment.Names(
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
