package dev.balsa.core;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Server 1 of a cluster whose other members exist only as messages. Each turn returns its effects,
 * formatted by {@link Trace}.
 *
 * <p>The election timeout is 100 ms, and the heartbeat interval is 20 ms.
 */
public final class OneServer {
  public static final Settings SETTINGS = new Settings(100, 20, 1000, 1024, 4096, 3000, 2048, 3);
  private static final long MILLI = 1_000_000;

  private final Raft raft;
  private final int voters;
  private long now;
  private long lastWrite;

  private OneServer(Settings settings, Configuration configuration, Recovered recovered) {
    this.voters = configuration.voters().size();
    raft = new Raft(1, configuration, settings, 7, recovered, 0);
  }

  private OneServer(int voters, Recovered recovered) {
    this(SETTINGS, voters(voters), recovered);
  }

  private static Configuration voters(int voters) {
    return new Configuration(LongStream.rangeClosed(1, voters).boxed().toList());
  }

  /** Creates a server with an empty disk and the given initial configuration. */
  public static OneServer of(Configuration configuration) {
    return new OneServer(SETTINGS, configuration, Recovered.NOTHING);
  }

  /**
   * Creates a server whose durable entries have the given terms. Its current term is the last of
   * them.
   */
  public static OneServer of(int voters, long... terms) {
    long term = terms.length == 0 ? 0 : terms[terms.length - 1];
    return inTerm(term, HardState.NONE, voters, terms);
  }

  /** Creates a server with the given settings and an empty log. */
  public static OneServer with(Settings settings, int voters) {
    return new OneServer(settings, voters(voters), recovered(HardState.INITIAL, 0));
  }

  /** Creates a server with a durable term and vote. */
  public static OneServer inTerm(long term, long votedFor, int voters, long... terms) {
    return new OneServer(voters, recovered(new HardState(term, votedFor), terms.length, terms));
  }

  /** Creates a server with only the last {@code recent} entries in memory. */
  public static OneServer withRecent(int recent, int voters, long... terms) {
    HardState hardState = new HardState(terms[terms.length - 1], HardState.NONE);
    return new OneServer(voters, recovered(hardState, recent, terms));
  }

  /** Creates a server with a snapshot and an empty log. */
  public static OneServer fromSnapshot(SnapshotMeta meta, int voters) {
    HardState hardState = new HardState(meta.term(), HardState.NONE);
    return new OneServer(
        voters,
        new Recovered(
            hardState, meta, meta.logStart(), List.of(), meta.index(), List.of(), List.of()));
  }

  /** Returns the recovered state for a log with the given terms. */
  public static Recovered recovered(HardState hardState, int recent, long... terms) {
    List<Entry> entries = new ArrayList<>();
    List<TermRun> runs = new ArrayList<>();
    for (int i = 0; i < terms.length; i++) {
      entries.add(entry(i + 1, terms[i]));
      if (i == 0 || terms[i - 1] != terms[i]) {
        runs.add(new TermRun(terms[i], i + 1));
      }
    }
    List<Entry> last = entries.subList(entries.size() - recent, entries.size());
    return new Recovered(hardState, runs, terms.length, last);
  }

  public Raft raft() {
    return raft;
  }

  /** Runs one turn. */
  public List<String> on(Event... events) {
    List<String> lines = new ArrayList<>();
    for (Effect effect : raft.step(now, List.of(events))) {
      lines.add(Trace.line(effect));
      if (effect instanceof Effect.Persist persist) {
        lastWrite = persist.sequence();
      }
    }
    return lines;
  }

  public List<String> receive(Message... messages) {
    Event[] events = new Event[messages.length];
    for (int i = 0; i < messages.length; i++) {
      events[i] = new Event.Received(messages[i]);
    }
    return on(events);
  }

  /** Advances the clock without running a turn. */
  public OneServer wait(int millis) {
    now += millis * MILLI;
    return this;
  }

  /** Advances the clock, then runs a turn. */
  public List<String> elapse(int millis) {
    wait(millis);
    return on();
  }

  /**
   * Advances the clock, running a turn at each deadline, and returns the effects of the last turn.
   */
  public List<String> run(int millis) {
    long end = now + millis * MILLI;
    while (raft.deadlineNanos() < end) {
      deadline();
    }
    now = end;
    return on();
  }

  /** Advances the clock to the deadline and runs a turn. */
  public List<String> deadline() {
    now = raft.deadlineNanos();
    return on();
  }

  /** Completes all pending writes. */
  public List<String> persisted() {
    return on(new Event.Persisted(lastWrite));
  }

  /** Requests a membership change. */
  public List<String> change(long id, List<Long> newVoters, List<Long> learners) {
    return on(new Event.ChangeMembership(id, new MembershipTarget(newVoters, learners, List.of())));
  }

  public List<String> propose(long id, String... commands) {
    List<Bytes> bytes = new ArrayList<>();
    for (String command : commands) {
      bytes.add(Bytes.utf8(command));
    }
    return on(new Event.Propose(id, bytes));
  }

  /** Advances the clock past the maximum election timeout. */
  public OneServer campaigning() {
    elapse(200);
    return this;
  }

  /** Makes this server a candidate. */
  public OneServer candidate() {
    campaigning();
    if (raft.role() == RoleName.PRE_CANDIDATE) {
      Message[] responses = new Message[voters / 2];
      for (int i = 0; i < responses.length; i++) {
        responses[i] = new Message.PreVoteResponse(i + 2, 1, raft.term(), raft.term(), true);
      }
      receive(responses);
    }
    return this;
  }

  /** Makes this server a leader whose no-op is sent but not yet durable. */
  public OneServer leader() {
    candidate();
    persisted();
    Message[] responses = new Message[voters / 2];
    for (int i = 0; i < responses.length; i++) {
      responses[i] = granted(i + 2, raft.term());
    }
    receive(responses);
    return this;
  }

  /**
   * Makes this server the leader of three, with its no-op committed but the commit index not yet
   * sent.
   */
  public OneServer settled() {
    leader();
    persisted();
    long last = raft.lastIndex();
    receive(ok(2, raft.term(), 1, last - 1, last), ok(3, raft.term(), 1, last - 1, last));
    return this;
  }

  public static Entry entry(long index, long term) {
    return entry(index, term, "e" + index + "." + term);
  }

  public static Entry entry(long index, long term, String command) {
    return new Entry(index, term, EntryKind.COMMAND, Bytes.utf8(command));
  }

  public static Entry configuration(
      long index,
      long term,
      List<Long> voters,
      List<Long> outgoing,
      List<Long> learners,
      List<Long> next) {
    return Entry.of(index, term, new Configuration(voters, outgoing, learners, next, List.of()));
  }

  public static Message append(
      long from, long term, long prev, long prevTerm, long commit, long round, Entry... entries) {
    return new Message.AppendEntries(
        from, 1, term, prev, prevTerm, List.of(entries), commit, round);
  }

  public static Message ok(long from, long term, long round, long prev, long match) {
    return new Message.AppendEntriesResponse(from, 1, term, round, true, prev, match, 0, 0);
  }

  public static Message rejected(
      long from, long term, long round, long prev, long hintIndex, long hintTerm) {
    return new Message.AppendEntriesResponse(
        from, 1, term, round, false, prev, 0, hintTerm, hintIndex);
  }

  public static Message vote(long from, long term, long last, long lastTerm) {
    return new Message.RequestVote(from, 1, term, last, lastTerm);
  }

  public static Message granted(long from, long term) {
    return new Message.RequestVoteResponse(from, 1, term, true);
  }

  public static Message preVote(long from, long term, long last, long lastTerm) {
    return new Message.PreVote(from, 1, term, last, lastTerm);
  }
}
