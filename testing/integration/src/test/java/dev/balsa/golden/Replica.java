package dev.balsa.golden;

import static java.util.Objects.requireNonNull;

import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.internal.machine.CombinedMachine;
import dev.balsa.kv.Store;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.node.FrozenState;
import dev.balsa.node.StateMachine;
import dev.balsa.node.divergence.HashedMachine;
import dev.balsa.node.divergence.StateHashes;
import dev.balsa.node.sessions.Sessions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The state machines of a member, nested as in production. */
final class Replica {
  static final String CONTENT = "content of the store";

  /** The length of the state hash at the start of a snapshot, with its marker and index. */
  private static final int HASH_BYTES = 24;

  final Store store;
  final StateMachine machine;
  private final Sessions sessions;
  private final int level;

  Replica(int level, TableSettings tables) {
    this.level = level;
    this.store = new Store(tables);
    this.sessions = new Sessions(new CombinedMachine(store, List.of(Ledger.TYPE)));
    this.machine = new HashedMachine(sessions, 1000, new StateHashes());
  }

  /** Returns the log that has every kind of command. */
  static Script log(int level) {
    Script log = new Script(level);
    KeyScript.addWrites(log);
    KeyScript.addReads(log);
    KeyScript.addErrors(log);
    KeyScript.addControl(log);
    AuthScript.addTo(log);
    LibraryScript.addSessions(log);
    LibraryScript.addMachine(log);
    LibraryScript.addTail(log);
    return log;
  }

  /** Applies an entry and returns its result, which is empty unless it is a command. */
  Bytes apply(Entry entry) {
    if (entry.kind() == EntryKind.NO_OP) {
      machine.termStarted(entry);
    }
    return entry.kind() == EntryKind.COMMAND ? machine.apply(entry) : Bytes.EMPTY;
  }

  FrozenState freeze() {
    return requireNonNull(machine.freeze(level));
  }

  /** Returns the hashes and the entire content of the store, with or without tables. */
  Map<String, Bytes> state() throws IOException {
    Map<String, Bytes> state = new LinkedHashMap<>();
    state.put("hash of commands and results", written(freeze()).slice(0, HASH_BYTES));
    state.put("hash of the sessions", new ByteWriter(8).anyLong(sessions.stateHash()).written());
    state.put("hash of the store", new ByteWriter(8).anyLong(store.stateHash()).written());
    state.put(CONTENT, written(store.view()));
    return state;
  }

  private static Bytes written(FrozenState state) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    state.writeTo(out);
    return Bytes.wrap(out.toByteArray());
  }
}
