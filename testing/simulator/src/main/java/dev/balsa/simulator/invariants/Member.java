package dev.balsa.simulator.invariants;

import dev.balsa.core.Effect;
import dev.balsa.core.HardState;
import dev.balsa.core.RoleName;
import dev.balsa.log.directory.MemberId;
import java.util.ArrayDeque;
import java.util.List;

/** One member as an onlooker knows it. */
public final class Member {
  final long id;

  /** The log in the memory of its core. */
  final LogFacts log = new LogFacts();

  /** The log on its disk, as far as it is durable. */
  final LogFacts durable = new LogFacts();

  /** Writes handed to the disk and not certain yet, in order. */
  final ArrayDeque<Effect.Persist> inFlight = new ArrayDeque<>();

  HardState durableState = HardState.INITIAL;
  RoleName role = RoleName.FOLLOWER;
  long term;

  /** Its state before its present turn. */
  RoleName roleBefore = RoleName.FOLLOWER;

  long termBefore;

  /** The last entry that a snapshot on its disk certainly replaces. */
  long snapshotIndex;

  long commitIndex;
  long appliedIndex;

  /** Whether it is a witness, which applies entries to nothing. */
  boolean keepsNoState;

  /** Whether data on its disk have changed. */
  boolean damaged;

  /** The durable log before an older copy of its directory was put back. */
  final LogFacts heldOnce = new LogFacts();

  /** Whether it has noticed that its disk is damaged. */
  boolean refused;

  /** Whether it runs on less than its disk held once, without knowing it. */
  boolean forgot;

  /** For each peer, this member's term when a message between them was last out of order. */
  final PerMember<Long> linkFaultTerms = new PerMember<>(() -> 0L);

  Member(long id) {
    this.id = id;
  }

  /** It runs on less than its disk held from now on. */
  void forget() {
    if (!forgot) {
      heldOnce.copy(durable);
    }
    forgot = true;
  }

  /** Whether a restart will find an entry, or a snapshot that includes it. */
  boolean keeps(long index, long entryTerm) {
    return index <= snapshotIndex || durable.holds(index, entryTerm);
  }

  /** The member's id. */
  public long id() {
    return id;
  }

  /** Its role after its last turn. */
  public RoleName role() {
    return role;
  }

  /** Its term after its last turn. */
  public long term() {
    return term;
  }

  /** The log in the memory of its core. */
  public LogFacts log() {
    return log;
  }

  /** The log on its disk, as far as it is durable. */
  public LogFacts durable() {
    return durable;
  }

  /** Term and vote as its disk holds them for certain. */
  public HardState durableState() {
    return durableState;
  }

  /** Writes handed to the disk and not certain yet, in order. */
  public List<Effect.Persist> inFlight() {
    return List.copyOf(inFlight);
  }

  /** Whether some writes replace entries that its disk holds. */
  public boolean losesTailTo(List<Effect.Persist> writes) {
    for (Effect.Persist write : writes) {
      if (!write.entries().isEmpty() && write.entries().getFirst().index() <= durable.lastIndex()) {
        return true;
      }
    }
    return false;
  }

  /** Index of the last entry that it knows to be committed. */
  public long commitIndex() {
    return commitIndex;
  }

  /** Index of the last entry that it has applied. */
  public long appliedIndex() {
    return appliedIndex;
  }

  @Override
  public String toString() {
    return "member " + MemberId.text(id);
  }
}
