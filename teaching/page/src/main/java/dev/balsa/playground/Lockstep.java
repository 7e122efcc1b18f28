package dev.balsa.playground;

import dev.balsa.core.MemberState;
import dev.balsa.core.RoleName;
import dev.balsa.core.Settings;
import dev.balsa.core.safety.Violation;
import java.util.List;
import java.util.function.Consumer;

/**
 * A simulated cluster that advances only under the caller's control. A timer expires only in {@link
 * #expireTimer}, messages arrive only in {@link #deliver}, and disks complete a write immediately.
 * Not thread-safe.
 */
public final class Lockstep {
  /** The simulated time that one call of {@link #deliver} takes, in nanoseconds. */
  public static final long ROUND_NANOS = 100_000_000;

  /**
   * The size of a command that fills an AppendEntries request, in bytes. A leader sends nothing
   * more to a follower until such a command is acknowledged.
   */
  public static final int FULL_COMMAND_BYTES = 1024;

  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final int ELECTION_MILLIS = 150;
  private static final int HEARTBEAT_MILLIS = 50;

  private final World world;
  private final EventLines lines;
  private final StringBuilder unread = new StringBuilder();
  private Consumer<WorldEvent> observer = event -> {};

  /**
   * Starts a cluster without a leader. Followers reject entries without hints, as in §5.3.
   *
   * @param listener receives each violation of a safety property; the simulation continues
   *     afterward
   */
  public Lockstep(int members, Consumer<Violation> listener) {
    int bytes = FULL_COMMAND_BYTES;
    Plan plan =
        new Plan(
            1,
            members,
            new Settings(
                ELECTION_MILLIS,
                HEARTBEAT_MILLIS,
                bytes,
                bytes,
                bytes,
                256L * bytes,
                256L * bytes,
                256),
            new Plan.Links(
                /* delayMicrosMin= */ 1,
                /* delayMicrosMax= */ 1,
                /* lostPerMille= */ 0,
                /* doubledPerMille= */ 0),
            new Plan.Disks(1, 1),
            new Plan.Load(/* pauseMicrosMax= */ 0, /* commandsMax= */ 1, /* commandBytesMax= */ 24),
            new Plan.FaultSchedule(
                /* pauseMillisMax= */ 0,
                /* faultPhaseMillis= */ 86_400_000,
                /* settlingMillis= */ 0));
    world = new World(plan, true, listener);
    world.withholdHints();
    lines = new EventLines(world);
    settle();
  }

  /**
   * Messages arrive in the middle of a round, so they are halfway along their link between rounds.
   */
  static long nextDeliveryNanos(long nowNanos) {
    return (nowNanos + ROUND_NANOS / 2) / ROUND_NANOS * ROUND_NANOS + ROUND_NANOS / 2;
  }

  /** Returns the simulated cluster. Call {@link #settle} after each request or fault. */
  public World world() {
    return world;
  }

  /** Reports all later events to an observer, after the step in which they occur. */
  public void observe(Consumer<WorldEvent> newObserver) {
    observer = newObserver;
  }

  /** Lets the members process their pending events without delivering any message. */
  public void settle() {
    runUntil(nextDeliveryNanos(world.nowNanos()) - 1);
  }

  /** Delivers the messages in flight, except delayed ones. Their responses are then in flight. */
  public void deliver() {
    long endNanos = nextDeliveryNanos(world.nowNanos()) + ROUND_NANOS / 2;
    runUntil(endNanos);
    world.idleUntil(endNanos);
  }

  /**
   * Expires a member's timer: a leader sends heartbeats, and any other member starts an election.
   *
   * @return false if the member is stopped, or is a follower whose leader can still reach it
   */
  public boolean expireTimer(long id) {
    MemberState member = world.machine(id).state();
    if (!member.running() || hearsLeader(member)) {
      return false;
    }
    if (member.role() == RoleName.LEADER) {
      world.machine(id).skip(HEARTBEAT_MILLIS * NANOS_PER_MILLI);
    } else {
      // The same time passes for the other members, so those without a leader can grant votes.
      for (MemberState other : world.members()) {
        if (other.running() && other.role() == RoleName.FOLLOWER && !hearsLeader(other)) {
          world.machine(other.id()).skipUntilDue();
        }
      }
      world.machine(id).skip(2 * ELECTION_MILLIS * NANOS_PER_MILLI);
    }
    settle();
    return true;
  }

  /** Returns whether a member follows a leader that is running, in its term and connected to it. */
  public boolean hearsLeader(MemberState member) {
    if (member.role() != RoleName.FOLLOWER || member.leader() == 0) {
      return false;
    }
    MemberState leader = world.machine(member.leader()).state();
    return leader.role() == RoleName.LEADER
        && leader.term() == member.term()
        && world.network().connects(member.id(), leader.id());
  }

  /** Returns the {@link EventLines} that were written since the last call. */
  public String takeLines() {
    String text = unread.toString();
    unread.setLength(0);
    return text;
  }

  private void runUntil(long nanos) {
    publish(world.seen());
    while (world.nextNanos() <= nanos) {
      publish(world.step());
    }
  }

  private void publish(List<WorldEvent> events) {
    unread.append(lines.write(events));
    events.forEach(observer);
  }
}
