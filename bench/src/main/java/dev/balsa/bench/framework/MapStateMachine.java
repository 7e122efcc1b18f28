package dev.balsa.bench.framework;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.node.FrozenState;
import dev.balsa.node.StateMachine;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A map in which a command's first eight bytes are the key and the whole command is the value. */
public final class MapStateMachine implements StateMachine {
  private final Map<Bytes, Bytes> values = new ConcurrentHashMap<>();
  private final boolean takesSnapshots;
  private final AtomicLong snapshots = new AtomicLong();

  /** Creates a map for which Balsa takes no snapshots, and therefore keeps the entire log. */
  public MapStateMachine() {
    this(false);
  }

  /** Creates a map that supports Balsa's snapshots if the argument is true. */
  public MapStateMachine(boolean takesSnapshots) {
    this.takesSnapshots = takesSnapshots;
  }

  /** Returns a command of at least 16 bytes that sets a key to a value with the given number. */
  public static byte[] command(long key, long number, int bytes) {
    return ByteBuffer.allocate(bytes).putLong(key).putLong(number).array();
  }

  @Override
  public Bytes apply(Entry entry) {
    apply(entry.payload());
    return Bytes.EMPTY;
  }

  /** Applies a command. */
  public void apply(Bytes command) {
    values.put(command.slice(0, Long.BYTES), command);
  }

  @Override
  public @Nullable FrozenState freeze() {
    return takesSnapshots ? snapshot() : null;
  }

  /** Captures the current contents. Call it on the thread that applies commands. */
  public FrozenState snapshot() {
    snapshots.incrementAndGet();
    List<Bytes> commands = new ArrayList<>(values.values());
    return stream -> {
      DataOutputStream out = new DataOutputStream(new BufferedOutputStream(stream));
      out.writeInt(commands.size());
      for (Bytes command : commands.stream().sorted().toList()) {
        out.writeInt(command.length());
        out.write(command.sharedArray(), command.sharedOffset(), command.length());
      }
      out.flush();
    };
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    DataInputStream in = new DataInputStream(new BufferedInputStream(snapshot));
    List<Bytes> commands = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      byte[] command = new byte[in.readInt()];
      in.readFully(command);
      commands.add(Bytes.wrap(command));
    }
    values.clear();
    commands.forEach(this::apply);
  }

  /** Returns the number of snapshots that have been started. */
  public long snapshots() {
    return snapshots.get();
  }

  /** Returns the last command that set a key. */
  public Optional<Bytes> get(long key) {
    byte[] bytes = ByteBuffer.allocate(Long.BYTES).putLong(key).array();
    return Optional.ofNullable(values.get(Bytes.wrap(bytes)));
  }

  /** Returns whether both maps have the same contents. */
  public boolean agreesWith(MapStateMachine other) {
    return values.equals(other.values);
  }
}
