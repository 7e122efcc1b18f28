package dev.balsa.fuzz.store;

import dev.balsa.Machine;
import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.internal.machine.CombinedMachine;
import dev.balsa.internal.machine.MachineType;
import dev.balsa.internal.machine.MachineTypes;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.auth.Role;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.node.FrozenState;
import dev.balsa.node.sessions.Sessions;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** The state machines of a member: sessions, around the store and an application's machine. */
final class Replica {
  static final MachineType<Ledger.Change, Long, Map<String, Long>> LEDGER =
      MachineTypes.of(Ledger::new);

  final Store store = new Store();
  private final CombinedMachine combined = new CombinedMachine(store, List.of(LEDGER));
  final Sessions machine = new Sessions(combined);
  Bytes restoredFrom = Bytes.EMPTY;

  /** An application's state machine. */
  static final class Ledger implements Machine<Ledger.Change, Long, Map<String, Long>> {
    record Change(String account, long amount) {}

    private Map<String, Long> balances = new TreeMap<>();

    @Override
    public Long apply(Change change) {
      return balances.merge(String.valueOf(change.account()), change.amount(), Long::sum);
    }

    @Override
    public Map<String, Long> save() {
      return balances;
    }

    @Override
    public void load(Map<String, Long> saved) {
      balances = new TreeMap<>(saved);
    }
  }

  FrozenState freeze() {
    return Objects.requireNonNull(machine.freeze());
  }

  static Bytes written(FrozenState state) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    state.writeTo(out);
    return Bytes.wrap(out.toByteArray());
  }

  /** Returns a replica restored from a snapshot of this one, after checking that they are equal. */
  Replica copy() throws IOException {
    Bytes snapshot = written(freeze());
    Replica copy = new Replica();
    copy.machine.restore(new ByteArrayInputStream(snapshot.toArray()));
    copy.restoredFrom = snapshot;
    Check.that(copy.summary().equals(summary()), "a restored state has the same hashes and sizes");
    Check.that(copy.content().equals(content()), "a restored state has the same content");
    Check.that(written(copy.freeze()).equals(snapshot), "equal states have equal snapshots");
    return copy;
  }

  /** Returns the values that are maintained incrementally, and recomputed by a restore. */
  List<?> summary() {
    return List.of(
        store.stateHash(),
        store.sizeBytes(),
        store.appliedIndex(),
        store.view().auth().sizeBytes(),
        machine.stateHash(),
        machine.remoteStatus());
  }

  /** A field that both the hash and the snapshot omit shows only here. */
  private List<?> content() {
    StoreView view = store.view();
    return List.of(
        view.range(RangeRequest.range(KeyRange.NO_END, KeyRange.NO_END)),
        view.history().stream(0).toList(),
        view.leases().all(),
        view.leases().all().stream().map(lease -> view.leases().keys(lease.id())).toList(),
        view.alarms(),
        view.members().values(),
        view.auth().users(),
        view.auth().roles().stream().map(Role::permissions).toList(),
        view.auth().tokenCount(),
        combined.machine(Ledger.class).save());
  }
}
