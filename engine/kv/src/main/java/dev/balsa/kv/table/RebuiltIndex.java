package dev.balsa.kv.table;

import dev.balsa.core.ByteReader;
import dev.balsa.core.Bytes;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the branches and the footer of a damaged table with one branch in memory. That points to
 * every intact leaf, which it finds by its {@link BlockMark}. Immutable after its construction.
 */
final class RebuiltIndex {
  /** Stands for the branch in memory. */
  static final Pointer ROOT = new Pointer(-1, 0, 0);

  /** Stands for lost leaves. Its checksum is wrong, so every access to their keys fails. */
  private static final Pointer LOST = new Pointer(0, 0, 1);

  private record Value(int length, int crc) {}

  private final BlockMark.Source file;
  private final Block.Builder children = new Block.Builder();
  private final Map<Value, Pointer> orphans = new HashMap<>();
  private final Map<Value, Pointer> valuesOfNextLeaf = new HashMap<>();
  private Bytes nextKey = Bytes.EMPTY;
  private long count;
  private boolean hasLastLeaf;

  final byte[] root;

  RebuiltIndex(BlockMark.Source file, long sizeBytes, long fileId) {
    this.file = file;
    BlockMark.scan(file, sizeBytes, fileId, this::add);
    if (!hasLastLeaf) {
      addLost(count, children.weight());
    }
    this.root = children.build(1).toArray();
  }

  private void add(BlockMark mark) {
    if (mark.label().isEmpty()) {
      valuesOfNextLeaf.put(new Value(mark.block().length(), mark.block().crc()), mark.block());
      return;
    }
    byte[] bytes = mark.read(file);
    if (bytes == null) {
      return;
    }
    Block leaf = new Block(bytes);
    ByteReader label = new ByteReader("the label of a leaf", mark.label());
    long countBefore = label.varint("count");
    long weightBefore = label.varint("weight");
    hasLastLeaf = label.bool("is last");
    if (countBefore > count) {
      addLost(countBefore, weightBefore);
      nextKey = leaf.key(0);
    }
    valuesOfNextLeaf.clear();
    addChild(
        countBefore + leaf.count(), weightBefore + leaf.weightBefore(leaf.count()), mark.block());
    if (!hasLastLeaf) {
      byte[] last = leaf.key(leaf.count() - 1).toArray();
      nextKey = Bytes.wrap(Arrays.copyOf(last, last.length + 1));
    }
  }

  private void addLost(long countThrough, long weightThrough) {
    orphans.putAll(valuesOfNextLeaf);
    addChild(countThrough, weightThrough, LOST);
  }

  private void addChild(long countThrough, long weightThrough, Pointer pointer) {
    count = countThrough;
    children.add(
        nextKey,
        weightThrough - children.weight(),
        TableWriter.branchEntry(count, /* newestRevision= */ Long.MAX_VALUE, pointer));
  }

  /** Returns the totals, or null if they are unknown because the last leaf is lost. */
  @Nullable Footer footer() {
    // A compaction revision that is too high only keeps the table from serving a repair.
    return hasLastLeaf ? new Footer(ROOT, count, children.weight(), Long.MAX_VALUE) : null;
  }

  /** Returns the location of a value whose leaf is lost, or null. */
  @Nullable Pointer orphan(int length, int crc) {
    return orphans.get(new Value(length, crc));
  }
}
