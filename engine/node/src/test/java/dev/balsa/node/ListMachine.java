package dev.balsa.node;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Entry;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A state machine that records the applied commands and returns their count. Special commands
 * trigger failures.
 */
public class ListMachine implements StateMachine {
  /** Makes {@link #apply} throw. */
  public static final Bytes POISON = Bytes.utf8("poison");

  /** A command of another version. */
  public static final Bytes UNREADABLE = Bytes.utf8("unreadable");

  /** A command of the test level. */
  public static final Bytes NEWER = Bytes.utf8("newer");

  private final List<String> applied = new ArrayList<>();

  @Override
  public Bytes apply(Entry entry) {
    if (entry.payload().equals(POISON)) {
      throw new IllegalArgumentException("poisoned");
    }
    synchronized (applied) {
      applied.add(entry.payload().utf8());
      return Bytes.utf8(Integer.toString(applied.size()));
    }
  }

  @Override
  public @Nullable String rejection(Bytes command) {
    return command.equals(UNREADABLE) ? "a command of another version" : null;
  }

  @Override
  public int level(Bytes command) {
    return command.equals(NEWER) ? ClusterLevel.TEST : ClusterLevel.FIRST;
  }

  @Override
  public @Nullable FrozenState freeze() {
    List<String> frozen = applied();
    return out -> {
      DataOutputStream data = new DataOutputStream(out);
      data.writeInt(frozen.size());
      for (String command : frozen) {
        data.writeUTF(command);
      }
      data.flush();
    };
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    DataInputStream data = new DataInputStream(snapshot);
    List<String> restored = new ArrayList<>();
    for (int left = data.readInt(); left > 0; left--) {
      restored.add(data.readUTF());
    }
    synchronized (applied) {
      applied.clear();
      applied.addAll(restored);
    }
  }

  /** Returns the commands applied so far. */
  public List<String> applied() {
    synchronized (applied) {
      return List.copyOf(applied);
    }
  }
}
