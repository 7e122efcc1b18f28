package dev.balsa.kv.table;

import dev.balsa.core.ByteReader;
import dev.balsa.core.Bytes;
import java.util.function.IntPredicate;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A position in a {@link Table}: an entry, or the end. The methods that describe an entry must not
 * be called at the end, and a cursor must not be used after a method has thrown an exception. Not
 * thread-safe.
 */
public final class TableCursor {
  /** A cursor stops filling the cache after this many reads, so that a scan does not flush it. */
  private static final int CACHED_READS_MAX = 64;

  private final Table table;

  /** The path from the leaf, at index 0, to the root. */
  private final Block[] blocks;

  private final int[] indexes;
  private long reads;

  /** See {@link Table#cursor(Bytes, long)}. */
  long revisionMin;

  TableCursor(Table table) {
    this.table = table;
    Block root = new Block(read(table.root()));
    this.blocks = new Block[root.level() + 1];
    this.indexes = new int[blocks.length];
    blocks[root.level()] = root;
  }

  /** Returns whether the cursor is past the last entry. */
  public boolean isAtEnd() {
    return indexes[0] == blocks[0].count();
  }

  /** Moves to the next entry, or from the last entry to the end. */
  public void next() {
    indexes[0]++;
    leaveEndOfLeaf();
  }

  /** Returns the entry's key, in an array that nothing else shares. */
  public Bytes key() {
    return blocks[0].key(indexes[0]);
  }

  /** Returns the entry's weight. */
  public long weight() {
    return blocks[0].weightBefore(indexes[0] + 1) - blocks[0].weightBefore(indexes[0]);
  }

  /** Returns the entry's payload, which shares its array with the block. */
  public Bytes payload() {
    return blocks[0].body(indexes[0]).bytes("payload");
  }

  /** Returns the entry's value, which may share its array with the block. May read the file. */
  public Bytes value() {
    ByteReader body = blocks[0].body(indexes[0]);
    body.bytes("payload");
    return body.bool("is separate") ? Bytes.wrap(read(Pointer.read(body))) : body.rest();
  }

  /**
   * Returns a reader that fills an array from an offset within the entry's value, or null if the
   * value is in its block. The reader bypasses the cache, and the caller must verify the bytes.
   */
  public @Nullable ObjIntConsumer<byte[]> valueReader() {
    ByteReader body = blocks[0].body(indexes[0]);
    body.bytes("payload");
    Pointer value = body.bool("is separate") ? Pointer.read(body) : null;
    return value == null ? null : (into, offset) -> table.readFile(value.offset() + offset, into);
  }

  /** Returns the number of entries before the cursor. */
  public long position() {
    long position = indexes[0];
    for (int level = 1; level < blocks.length; level++) {
      position += countBefore(blocks[level], indexes[level]);
    }
    return position;
  }

  /** Returns the sum of the weights before the cursor. */
  public long weightBefore() {
    long weight = 0;
    for (int level = 0; level < blocks.length; level++) {
      weight += blocks[level].weightBefore(indexes[level]);
    }
    return weight;
  }

  /** Returns whether the key exists. If it does not, the cursor may be at the end of any leaf. */
  boolean descendTo(Bytes key) {
    for (int level = blocks.length - 1; level > 0; level--) {
      int found = blocks[level].search(key);
      indexes[level] = found >= 0 ? found : Math.max(0, -found - 2);
      enterChild(level);
    }
    int found = blocks[0].search(key);
    indexes[0] = found >= 0 ? found : -found - 1;
    return found >= 0;
  }

  void descendToPosition(long position) {
    long left = position;
    for (int level = blocks.length - 1; level > 0; level--) {
      Block branch = blocks[level];
      long wanted = left;
      indexes[level] = first(branch.count() - 1, index -> countBefore(branch, index + 1) > wanted);
      left -= countBefore(branch, indexes[level]);
      enterChild(level);
    }
    indexes[0] = (int) Math.min(left, blocks[0].count());
  }

  void descendToWeight(long weight) {
    long left = weight;
    for (int level = blocks.length - 1; level >= 0; level--) {
      Block block = blocks[level];
      long wanted = left;
      int end = level > 0 ? block.count() - 1 : block.count();
      indexes[level] = first(end, index -> block.weightBefore(index + 1) > wanted);
      left -= block.weightBefore(indexes[level]);
      if (level > 0) {
        enterChild(level);
      }
    }
  }

  void leaveEndOfLeaf() {
    for (int level = 1; isAtEnd() && level < blocks.length; level++) {
      int child = wantedChild(level, indexes[level] + 1);
      if (child < blocks[level].count()) {
        indexes[level] = child;
        for (int parent = level; parent > 0; parent--) {
          enterChild(parent);
          indexes[parent - 1] = parent > 1 ? wantedChild(parent - 1, 0) : 0;
        }
      }
    }
  }

  /** Returns the first child from an index on that is not too old, or the number of children. */
  private int wantedChild(int level, int from) {
    int child = from;
    for (; revisionMin > 0 && child < blocks[level].count(); child++) {
      ByteReader body = blocks[level].body(child);
      body.varint("count");
      if (body.varint("newest revision") >= revisionMin) {
        break;
      }
    }
    return child;
  }

  private void enterChild(int level) {
    blocks[level - 1] = new Block(read(childPointer(blocks[level], indexes[level])));
  }

  static Pointer childPointer(Block branch, int index) {
    ByteReader body = branch.body(index);
    body.varint("count");
    body.varint("newest revision");
    return Pointer.read(body);
  }

  private byte[] read(Pointer pointer) {
    return table.read(pointer, reads++ < CACHED_READS_MAX);
  }

  private static long countBefore(Block branch, int index) {
    return index == 0 ? 0 : branch.body(index - 1).varint("count");
  }

  /** Returns the first index below {@code end} at which a monotonic test holds, or {@code end}. */
  private static int first(int end, IntPredicate test) {
    int low = 0;
    int high = end;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (test.test(middle)) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }
}
