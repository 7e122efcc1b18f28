package dev.balsa.bench.framework;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.node.StateMachine;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A map in which a command's first eight bytes are the key and the whole command is the value. */
public final class MapStateMachine implements StateMachine {
  private final Map<Bytes, Bytes> values = new ConcurrentHashMap<>();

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

  /** Returns whether both maps have the same contents. */
  public boolean agreesWith(MapStateMachine other) {
    return values.equals(other.values);
  }
}
