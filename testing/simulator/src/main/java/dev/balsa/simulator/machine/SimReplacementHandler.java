package dev.balsa.simulator.machine;

import dev.balsa.log.directory.MemberId;
import dev.balsa.node.MembershipView;
import dev.balsa.node.ReplicaReplacement;
import dev.balsa.node.RequestException;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.simulator.invariants.BrokenProperty;
import dev.balsa.simulator.marks.SimMarks;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Handles join requests to a process, from replacements or from machines with the number of another
 * member.
 */
public final class SimReplacementHandler implements ReplicaReplacement.Listener {
  private final World world;
  private final Incarnation process;
  private final ReplicaReplacement replacement;

  /** The replacements whose change is open. */
  private final Set<Long> joining = new HashSet<>();

  /** Whether the present request has found its former member gone, and begun no change. */
  private boolean putOff;

  SimReplacementHandler(World world, Incarnation process) {
    this.world = world;
    this.process = process;
    this.replacement =
        new ReplicaReplacement(world.plan().consensus(), process.machine()::clockNanos, this);
  }

  /** A replacement asks to join the cluster. */
  void joinRequested(long successor) {
    RaftNode node = process.node();
    boolean mustWait =
        joining.contains(successor) || node.status().members().configuration().isJoint();
    putOff = false;
    replacement.joinRequested(
        node.status(),
        successor,
        change -> {
          CompletableFuture<MembershipView> changed = node.changeMembers(change);
          process.asked();
          return changed;
        });
    if (putOff && !mustWait) {
      world.guard(() -> {
        throw new BrokenProperty(
            "a member that lost its data comes back",
            MemberId.text(successor) + " has to wait, although a change could begin");
      });
    }
  }

  /**
   * A machine has the number of a member by mistake; only the check whether that member is gone is
   * run.
   */
  public void joinRequestedByMistake(long stranger) {
    replacement.leaves(process.node().status(), stranger);
  }

  private Machine machine() {
    return process.machine();
  }

  @Override
  public void tooEarly(long former) {
    world.mark(SimMarks.JOIN_REQUESTED_EARLY);
  }

  @Override
  public void gone(long former) {
    putOff = true;
    world.checker().readmits(machine().member(), former, machine().clockNanos());
  }

  @Override
  public void begins(long former, long successor) {
    putOff = false;
    joining.add(successor);
    world.trace(
        machine().member(),
        "gives " + MemberId.text(successor) + " the place of " + MemberId.text(former));
  }

  @Override
  public void ended(long former, long successor, @Nullable Throwable failure) {
    joining.remove(successor);
    if (failure == null) {
      world.mark(SimMarks.READMITTED);
    } else if (failure instanceof RequestException) {
      world.mark(SimMarks.NOT_READMITTED);
    } else {
      world.guard(() -> {
        throw new BrokenProperty("requests fail as promised", "a readmission: " + failure);
      });
    }
  }
}
