package dev.balsa.internal.machine;

import dev.balsa.Machine;
import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.node.FrozenState;
import dev.balsa.node.StateMachine;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Combines the store and the application's state machines in one log and one snapshot, and routes
 * each command to its target.
 */
public final class CombinedMachine implements StateMachine {
  /*
   * A snapshot starts with the states of the machines that have applied a command: "machines", the
   * format version, the count, and each machine's name, length and bytes. Numbers are 4 bytes long.
   * The store's snapshot follows. If no machine has been used, the header is omitted, so older
   * application versions can still read the snapshot.
   */
  private static final Bytes MARK = Bytes.utf8("machines");
  private static final int FORMAT = 1;

  private static final System.Logger LOG = AsyncLogger.of(CombinedMachine.class);

  private final Store store;
  private final Map<String, MachineType<?, ?, ?>> types = new TreeMap<>();
  private Map<String, RunningMachine<?, ?, ?>> machines;

  public CombinedMachine(Store store, List<MachineType<?, ?, ?>> types) {
    this.store = store;
    types.forEach(type -> this.types.put(type.name(), type));
    this.machines = begin();
  }

  private Map<String, RunningMachine<?, ?, ?>> begin() {
    Map<String, RunningMachine<?, ?, ?>> begun = new TreeMap<>();
    types.forEach((name, type) -> begun.put(name, new RunningMachine<>(type)));
    return begun;
  }

  /**
   * Returns the current instance of a state machine class. Must be called on the applier thread,
   * that is, within a read through the node.
   */
  public <M extends Machine<?, ?, ?>> M machine(Class<M> type) {
    for (RunningMachine<?, ?, ?> each : machines.values()) {
      if (each.machine().getClass() == type) {
        return type.cast(each.machine());
      }
    }
    throw new IllegalStateException(missing(type.getSimpleName()));
  }

  @Override
  public Bytes apply(Entry entry) {
    MachineCommand command = MachineCommand.decode(entry.payload());
    if (command == null) {
      return store.apply(entry);
    }
    RunningMachine<?, ?, ?> running = machines.get(command.machine());
    if (running == null) {
      throw new IllegalStateException(missing(command.machine()));
    }
    return running.apply(command.command());
  }

  /** Validates a command. May be called from any thread. */
  @Override
  public @Nullable String rejection(Bytes bytes) {
    MachineCommand command;
    try {
      command = MachineCommand.decode(bytes);
    } catch (MalformedBytesException malformed) {
      return malformed.getMessage();
    }
    if (command == null) {
      return store.rejection(bytes);
    }
    MachineType<?, ?, ?> type = types.get(command.machine());
    if (type == null) {
      return missing(command.machine());
    }
    try {
      type.commands().decode(command.command().toArray());
      return null;
    } catch (RuntimeException unreadable) {
      return "the state machine "
          + type.name()
          + " cannot decode the command: "
          + unreadable.getMessage();
    }
  }

  private static String missing(String name) {
    return "this application has no state machine "
        + name
        + ", but the cluster uses it: register it before starting the member, as in "
        + "cluster.machine("
        + name
        + "::new)";
  }

  /**
   * Returns null if a machine's state cannot be encoded. The member keeps running, and retains its
   * log until a snapshot succeeds.
   */
  @Override
  public @Nullable FrozenState freeze() {
    StoreView view = store.freeze();
    Map<String, Bytes> saved = new TreeMap<>();
    for (Map.Entry<String, RunningMachine<?, ?, ?>> each : machines.entrySet()) {
      if (each.getValue().isUsed()) {
        try {
          saved.put(each.getKey(), each.getValue().save());
        } catch (RuntimeException e) {
          LOG.log(
              System.Logger.Level.ERROR,
              "the state machine "
                  + each.getKey()
                  + " cannot save its state; skipping the snapshot, so the log will keep "
                  + "growing: "
                  + e.getMessage(),
              e);
          return null;
        }
      }
    }
    return saved.isEmpty()
        ? view
        : out -> {
          DataOutputStream head = new DataOutputStream(out);
          head.write(MARK.toArray());
          head.writeInt(FORMAT);
          head.writeInt(saved.size());
          for (Map.Entry<String, Bytes> each : saved.entrySet()) {
            Bytes state = each.getValue();
            head.writeUTF(each.getKey());
            head.writeInt(state.length());
            head.write(state.sharedArray(), state.sharedOffset(), state.length());
          }
          head.flush();
          view.writeTo(out);
        };
  }

  @Override
  public void termStarted(Entry entry) {
    store.termStarted(entry);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    Map<String, RunningMachine<?, ?, ?>> restored = begin();
    byte[] head = snapshot.readNBytes(MARK.length());
    if (Bytes.wrap(head).equals(MARK)) {
      load(new DataInputStream(snapshot), restored);
      store.restore(snapshot);
    } else {
      store.restore(new SequenceInputStream(new ByteArrayInputStream(head), snapshot));
    }
    machines = restored;
  }

  private static void load(DataInputStream in, Map<String, RunningMachine<?, ?, ?>> into)
      throws IOException {
    int format = in.readInt();
    if (format != FORMAT) {
      throw new UnsupportedFormatException(
          "the snapshot of the application's state machines", format, FORMAT);
    }
    for (int left = in.readInt(); left > 0; left--) {
      String name = in.readUTF();
      byte[] state = in.readNBytes(in.readInt());
      RunningMachine<?, ?, ?> running = into.get(name);
      if (running == null) {
        throw new IOException(missing(name));
      }
      try {
        running.load(Bytes.wrap(state));
      } catch (RuntimeException e) {
        throw new IOException(
            "the state machine "
                + name
                + " cannot load its state from the snapshot, which may have been written "
                + "by another application version: "
                + e.getMessage(),
            e);
      }
    }
  }
}
