package dev.balsa.simulator.machine;

import dev.balsa.core.Effect;
import dev.balsa.core.RoleName;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.kv.Store;
import dev.balsa.node.StateMachine;
import dev.balsa.node.Witness;
import dev.balsa.node.sessions.Sessions;
import dev.balsa.simulator.marks.SimMarks;
import java.util.List;

/** The state machine of one process. */
final class SimStateMachine {
  final Store store = new Store();
  final Sessions sessions;
  final CorruptedStateMachine corrupted;
  final StateMachine machine;
  private final World world;
  private long snapshotIndex;

  SimStateMachine(World world, Machine host) {
    this.world = world;
    this.sessions = new Sessions(world.program().apply(host.id(), store));
    this.corrupted = new CorruptedStateMachine(sessions, world.corruption(), host);
    boolean witness = world.plan().isWitness(host.id());
    this.machine = witness ? new Witness() : corrupted;
    if (witness) {
      world.checker().keepsNoState(host.id());
    }
  }

  /** Returns whether this is a witness, which keeps no state. */
  boolean witnesses() {
    return machine instanceof Witness;
  }

  /** Returns the combined hash of the store and the sessions. */
  long hash() {
    return store.stateHash() * 31 + sessions.stateHash();
  }

  /** Called when a snapshot is durable. */
  void snapshot(SnapshotMeta meta, long commitIndex) {
    if (witnesses() && meta.index() > snapshotIndex && meta.index() <= commitIndex) {
      snapshotIndex = meta.index();
      world.mark(SimMarks.WITNESS_GOT_SNAPSHOT);
    }
  }

  /** Called after each turn of the core. */
  void turned(List<Effect> effects) {
    if (!witnesses()) {
      return;
    }
    for (int i = 0; i < effects.size(); i++) {
      if (effects.get(i) instanceof Effect.RoleChanged changed
          && changed.role() == RoleName.LEADER) {
        world.mark(SimMarks.WITNESS_LEADS);
      }
    }
  }
}
