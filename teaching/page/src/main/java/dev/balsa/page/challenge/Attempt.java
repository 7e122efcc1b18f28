package dev.balsa.page.challenge;

import dev.balsa.core.Bytes;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.MemberState;
import dev.balsa.core.RoleName;
import dev.balsa.core.safety.Violation;
import dev.balsa.core.safety.Violation.Property;
import dev.balsa.playground.Lockstep;
import dev.balsa.playground.World;
import dev.balsa.playground.WorldEvent;
import java.util.ArrayList;
import java.util.List;

/** A student's moves on the starting state of a challenge. Not thread-safe. */
public final class Attempt {
  /** A weakened core may never stop sending, so {@link Move.Kind#RUN} is limited. */
  private static final int RUN_STEPS_MAX = 30;

  private static final List<String> LUNCHES =
      List.of("pizza", "ramen", "tacos", "curry", "salad", "sushi", "pasta", "dosa");

  /** The state of an attempt. Moves have no effect unless it is {@link #OPEN}. */
  public enum Outcome {
    OPEN,
    /** The failure that the rule prevents has occurred. */
    BROKEN,
    /** One of the core's own assertions failed first. */
    HALTED
  }

  /** A node became the leader with this log. */
  private record Election(long node, long term, List<Entry> log) {}

  private final Challenge challenge;
  private final Lockstep lockstep;
  private final World world;
  private final ClientHistory history = new ClientHistory();
  private final List<Election> elections = new ArrayList<>();
  private boolean ruleRemoved;
  private boolean missedCommittedWrite;
  private int writes;
  private Outcome outcome = Outcome.OPEN;
  private String detail = "";

  /**
   * Sets up a student's starting state, which is the same with and without the rule.
   *
   * @param student the student number, or an empty string
   */
  public Attempt(Challenge challenge, String student, boolean ruleRemoved) {
    this.challenge = challenge;
    this.lockstep = new Lockstep(challenge.nodes(), this::violated);
    this.world = lockstep.world();
    lockstep.observe(this::observe);
    for (Move move : new Start(challenge, student).moves()) {
      play(move);
    }
    this.ruleRemoved = ruleRemoved;
  }

  /** Returns a new attempt after the given moves. Moves that are not possible are skipped. */
  public static Attempt replay(
      Challenge challenge, String student, boolean ruleRemoved, List<Move> moves) {
    Attempt attempt = new Attempt(challenge, student, ruleRemoved);
    for (Move move : moves) {
      attempt.play(move);
    }
    return attempt;
  }

  /** Returns the state after the moves so far. */
  public Outcome outcome() {
    return outcome;
  }

  /** Returns a clause that describes the failure, or an empty string while the attempt is open. */
  public String detail() {
    return detail;
  }

  /** Returns whether a read has missed a committed write, even if no client could tell. */
  boolean missedCommittedWrite() {
    return missedCommittedWrite;
  }

  /** Returns the event lines that were written since the last call. */
  public String takeLines() {
    return lockstep.takeLines();
  }

  /** Returns the simulated time in nanoseconds. */
  public long nowNanos() {
    return world.nowNanos();
  }

  /** Plays a move, and returns false if it is not possible in the current state. */
  public boolean play(Move move) {
    if (outcome != Outcome.OPEN) {
      return false;
    }
    RemovedRule.current = ruleRemoved ? challenge : null;
    try {
      boolean possible = apply(move);
      lockstep.settle();
      return possible;
    } catch (IllegalStateException assertion) {
      finish(Outcome.HALTED, String.valueOf(assertion.getMessage()));
      return true;
    } finally {
      RemovedRule.current = null;
    }
  }

  private boolean apply(Move move) {
    int node = move.node();
    if ((move.kind() == Move.Kind.STEP || move.kind() == Move.Kind.RUN)
        && world.network().isIdle()) {
      return false;
    }
    switch (move.kind()) {
      case STEP -> step();
      case RUN -> {
        for (int i = 0;
            i < RUN_STEPS_MAX && !world.network().isIdle() && outcome == Outcome.OPEN;
            i++) {
          step();
        }
      }
      case TIMEOUT -> {
        return lockstep.expireTimer(node);
      }
      case CRASH -> world.kill(node);
      case RESTART -> world.start(node);
      case WRITE -> {
        // A value that came back would hide a stale read.
        int round = writes / LUNCHES.size();
        String lunch = LUNCHES.get(writes++ % LUNCHES.size()) + (round == 0 ? "" : round + 1);
        String command = "{\"lunch\":\"" + lunch + "\"}";
        // Figure 8 needs an old entry to travel without the new leader's no-op.
        String padding = " ".repeat(Lockstep.FULL_COMMAND_BYTES - command.length());
        history.writeCalled(world.propose(node, List.of(Bytes.utf8(command + padding))), lunch);
      }
      case READ -> history.readCalled(world.read(node));
      case ISOLATE, RECONNECT -> {
        for (int other = 1; other <= challenge.nodes(); other++) {
          if (other != node) {
            setLink(node, other, move.kind() == Move.Kind.RECONNECT);
          }
        }
      }
      case CUT, RESTORE -> setLink(node, move.other(), move.kind() == Move.Kind.RESTORE);
      case HEAL -> world.heal();
      case DROP -> {
        return world.network().drop(node, move.other(), move.position());
      }
      case DELAY -> {
        return world.network().delay(node, move.other(), move.position(), Lockstep.ROUND_NANOS);
      }
    }
    return true;
  }

  private void setLink(int one, int other, boolean up) {
    if (up) {
      world.restore(one, other);
      world.restore(other, one);
    } else {
      world.cut(one, other);
      world.cut(other, one);
      // A message would otherwise survive a cut that is restored before the next step.
      dropAll(one, other);
      dropAll(other, one);
    }
  }

  private void dropAll(int from, int to) {
    boolean dropped = true;
    while (dropped) {
      dropped = world.network().drop(from, to, 1);
    }
  }

  private void step() {
    long healthy = challenge.goal() == null ? healthyLeader() : 0;
    lockstep.deliver();
    if (healthy != 0) {
      MemberState deposed = world.members().get((int) healthy - 1);
      if (deposed.role() != RoleName.LEADER) {
        finish(
            Outcome.BROKEN,
            "node "
                + healthy
                + " saw term "
                + deposed.term()
                + " and stepped down, although a majority was following it");
      }
    }
  }

  /** Returns the leader that a majority follows and can reach, or 0. */
  private long healthyLeader() {
    for (MemberState leader : world.members()) {
      int supporters = 1;
      for (MemberState member : world.members()) {
        if (member.leader() == leader.id() && lockstep.hearsLeader(member)) {
          supporters++;
        }
      }
      if (2 * supporters > challenge.nodes()) {
        return leader.id();
      }
    }
    return 0;
  }

  private void violated(Violation violation) {
    if (violation.property() == Property.LINEARIZABILITY) {
      missedCommittedWrite |= hasWriteAfter(violation.index());
    } else if (violation.property() == challenge.goal()) {
      finish(Outcome.BROKEN, violation.detail());
    }
  }

  private void observe(WorldEvent event) {
    if (challenge.goal() == Property.LINEARIZABILITY) {
      history.observe(event, world.committed());
      if (!history.violation().isEmpty()) {
        finish(Outcome.BROKEN, history.violation());
      }
    } else if (challenge.goal() == Property.LEADER_COMPLETENESS
        && event instanceof WorldEvent.Turned turned) {
      for (Effect effect : turned.effects()) {
        checkEarlierElections(turned.member(), effect);
      }
    }
  }

  /**
   * The safety checker examines a leader's log when it is elected. A delayed response can make a
   * deposed leader commit an entry after that.
   */
  private void checkEarlierElections(long node, Effect effect) {
    MemberState member = world.members().get((int) node - 1);
    if (effect instanceof Effect.RoleChanged changed && changed.role() == RoleName.LEADER) {
      elections.add(new Election(node, changed.term(), world.durableLog(node)));
    } else if (effect instanceof Effect.Commit commit && member.role() == RoleName.LEADER) {
      Entry entry = world.durableLog(node).get((int) commit.index() - 1);
      for (Election election : elections) {
        if (election.term() > member.term() && !election.log().contains(entry)) {
          finish(
              Outcome.BROKEN,
              "node "
                  + node
                  + " committed entry "
                  + entry.index()
                  + ", which node "
                  + election.node()
                  + " lacked when it won term "
                  + election.term());
        }
      }
    }
  }

  /** A read that misses only a no-op returns the right value, so a client would not notice. */
  private boolean hasWriteAfter(long index) {
    for (Entry entry : world.committed()) {
      if (entry.index() > index && entry.kind() == EntryKind.COMMAND) {
        return true;
      }
    }
    return false;
  }

  private void finish(Outcome first, String firstDetail) {
    if (outcome == Outcome.OPEN) {
      outcome = first;
      detail = firstDetail;
    }
  }
}
