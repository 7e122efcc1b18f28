package dev.balsa.machine;

import dev.balsa.Machine;
import dev.balsa.MachineType;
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
 * The store and the state machines of the program, in one log and one snapshot. Each command goes
 * to the one that it is for.
 */
public final class CombinedMachine implements StateMachine {
  /*
   * A snapshot begins with the states of the machines that have applied a command: "machines", the
   * format, how many there are, and of each its name, its length and its bytes; numbers have 4
   * bytes. Then comes the store. If there are none, the snapshot is that of the store alone. So a
   * member of an older program can use it as long as no new machine was used.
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
   * The state machine of a class, as it is now. For the applier thread, so for a read through the
   * node.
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

  /** By any thread. */
  @Override
  public @Nullable String refusal(Bytes bytes) {
    MachineCommand command;
    try {
      command = MachineCommand.decode(bytes);
    } catch (MalformedBytesException malformed) {
      return malformed.getMessage();
    }
    if (command == null) {
      return store.refusal(bytes);
    }
    MachineType<?, ?, ?> type = types.get(command.machine());
    if (type == null) {
      return missing(command.machine());
    }
    try {
      type.commands().decode(command.command());
      return null;
    } catch (RuntimeException unreadable) {
      return "the state machine " + type.name() + " cannot read this: " + unreadable.getMessage();
    }
  }

  private static String missing(String name) {
    return "this program has no state machine "
        + name
        + ", and the cluster uses it: start the member with a program that names it, as in"
        + " cluster.machine("
        + name
        + "::new)";
  }

  /**
   * A state that its codec cannot write ends no member: the log is kept until a program can write
   * it.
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
                  + " cannot save its state, so no snapshot is taken and the log grows: "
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
          "the snapshot of the program's state machines", format, FORMAT);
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
                + " cannot load the state in the snapshot, which another version of the program may"
                + " have written: "
                + e.getMessage(),
            e);
      }
    }
  }
}
