package dev.balsa.node.divergence;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Entry;
import dev.balsa.node.CommandClass;
import dev.balsa.node.FileBackedState;
import dev.balsa.node.FrozenState;
import dev.balsa.node.StateHash;
import dev.balsa.node.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a state machine and maintains a chained hash of all commands and results, so that
 * divergence can be detected. Confined to the applier's thread.
 */
public final class HashedMachine implements StateMachine {
  /*
   * The hash at an index covers all commands up to that index. This class sees only commands, not
   * other entries, so the hash at a multiple of the hash interval becomes final when the first
   * later command
   * arrives; the index of the last command (lastIndex) is used to detect this. A snapshot stores
   * the hash and that index before the wrapped state, so that the chain survives a restart.
   */
  private static final long MAGIC = 0x42414c5341485348L;
  private static final long SPREAD = 0x9e3779b97f4a7c15L;
  private static final long STIR = 0xd6e8feb86659fd93L;
  private static final VarHandle LONGS =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

  private final StateMachine machine;
  private final int every;
  private final StateHashes hashes;
  private long hash;
  private long lastIndex;

  /**
   * Wraps a state machine.
   *
   * @param every the number of entries between stored hashes
   * @param hashes receives the hashes
   */
  public HashedMachine(StateMachine machine, int every, StateHashes hashes) {
    this.machine = machine;
    this.every = every;
    this.hashes = hashes;
  }

  @Override
  public Bytes apply(Entry entry) {
    Bytes result = Objects.requireNonNullElse(machine.apply(entry), Bytes.EMPTY);
    long boundary = (entry.index() - 1) / every * every;
    if (boundary > 0 && lastIndex <= boundary) {
      hashes.add(new StateHash(boundary, hash));
    }

    hash = mixed(mixed(mixed(hash, entry.index()), entry.payload()), result);
    lastIndex = entry.index();
    return result;
  }

  private static long mixed(long before, Bytes bytes) {
    byte[] array = bytes.sharedArray();
    int at = bytes.sharedOffset();
    int end = at + bytes.length();
    long mixed = mixed(before, bytes.length());
    for (; at + Long.BYTES <= end; at += Long.BYTES) {
      mixed = mixed(mixed, (long) LONGS.get(array, at));
    }
    long rest = 0;
    for (; at < end; at++) {
      rest = rest << Byte.SIZE | (array[at] & 0xff);
    }
    return mixed(mixed, rest);
  }

  private static long mixed(long before, long value) {
    long both = (before ^ value * SPREAD) * STIR;
    return both ^ both >>> 32;
  }

  @Override
  public @Nullable String rejection(Bytes command) {
    return machine.rejection(command);
  }

  @Override
  public CommandClass classify(Bytes command) {
    return machine.classify(command);
  }

  @Override
  public int level(Bytes command) {
    return machine.level(command);
  }

  @Override
  public @Nullable FrozenState freeze() {
    return freeze(ClusterLevel.FIRST);
  }

  @Override
  public @Nullable FrozenState freeze(int level) {
    FrozenState state = machine.freeze(level);
    return state == null ? null : withHash(state, lastIndex, hash);
  }

  /**
   * Returns a state prefixed with the index of its last command and the hash at that index. Both
   * are initially 0.
   */
  public static FrozenState withHash(FrozenState state, long frozenIndex, long frozenHash) {
    return out -> {
      DataOutputStream head = new DataOutputStream(out);
      head.writeLong(MAGIC);
      head.writeLong(frozenIndex);
      head.writeLong(frozenHash);
      head.flush();
      state.writeTo(out);
    };
  }

  @Override
  public @Nullable FileBackedState fileBackedState() {
    return machine.fileBackedState();
  }

  @Override
  public void prefetch(Bytes command) {
    machine.prefetch(command);
  }

  @Override
  public void termStarted(Entry entry) {
    machine.termStarted(entry);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    DataInputStream head = new DataInputStream(snapshot);
    if (head.readLong() != MAGIC) {
      throw new IOException("the snapshot does not begin with a state hash");
    }
    long restoredIndex = head.readLong();
    long restoredHash = head.readLong();
    machine.restore(snapshot);
    lastIndex = restoredIndex;
    hash = restoredHash;
    hashes.clear();
  }
}
