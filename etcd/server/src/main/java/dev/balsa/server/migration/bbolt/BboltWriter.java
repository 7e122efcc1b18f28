package dev.balsa.server.migration.bbolt;

import static dev.balsa.server.migration.bbolt.BboltFormat.ELEMENT_BYTES;
import static dev.balsa.server.migration.bbolt.BboltFormat.HEAD_BYTES;

import dev.balsa.core.Bytes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;

/**
 * Generates a bbolt file incrementally. Keeps one node in memory, plus about 70 bytes for each node
 * in the file. Not thread-safe.
 */
public final class BboltWriter {
  /*
   * The first page refers to the root, so the constructor lays out all nodes in advance, using only
   * the lengths. Children precede their parents.
   */
  private static final int PAGE_BYTES = 4096;
  private static final int FREE_LIST_PAGE = 2;
  private static final int LAYOUT_BYTES_PER_NODE = 72;

  /** bbolt cannot rebalance a branch with one child. */
  private static final int ELEMENTS_MIN = 2;

  private sealed interface Node {
    long page();

    Bytes firstKey();
  }

  private record Leaf(long page, int pages, Bucket bucket, int from, int to, int flags)
      implements Node {
    @Override
    public Bytes firstKey() {
      return bucket.key(from);
    }
  }

  private record Branch(long page, int pages, List<Node> children) implements Node {
    @Override
    public Bytes firstKey() {
      return children.getFirst().firstKey();
    }
  }

  private interface NodeFactory {
    Node make(long page, int pages, int from, int to);
  }

  private final Deque<Node> unwritten = new ArrayDeque<>();
  private long pageCount = FREE_LIST_PAGE + 1;
  private int nodePagesMax;
  private ByteBuffer current;

  /** Lays out a file with the given buckets, in time proportional to the number of pairs. */
  public BboltWriter(Map<String, Bucket> buckets) {
    Map<Bytes, Bytes> roots = new TreeMap<>();
    for (Map.Entry<String, Bucket> each : new TreeMap<>(buckets).entrySet()) {
      ByteBuffer root = ByteBuffer.allocate(BboltFormat.BUCKET_BYTES);
      root.order(ByteOrder.LITTLE_ENDIAN).putLong(plan(each.getValue(), 0));
      roots.put(Bytes.utf8(each.getKey()), Bytes.wrap(root.array()));
    }
    current = firstPages(plan(Bucket.of(roots), BboltFormat.IS_BUCKET));
  }

  /** Returns the size of the file. */
  public long sizeBytes() {
    return pageCount * PAGE_BYTES;
  }

  /** Returns the memory of the layout and of the largest node, in bytes. */
  public long heapBytes() {
    return (long) unwritten.size() * LAYOUT_BYTES_PER_NODE + (long) nodePagesMax * PAGE_BYTES;
  }

  /**
   * Writes the next bytes of the file to a buffer, until the buffer is full or the file is
   * complete.
   */
  public void fill(ByteBuffer into) {
    while (into.hasRemaining() && (current.hasRemaining() || !unwritten.isEmpty())) {
      if (!current.hasRemaining()) {
        current =
            switch (unwritten.removeFirst()) {
              case Leaf leaf -> encode(leaf);
              case Branch branch -> encode(branch);
            };
      }
      int length = Math.min(into.remaining(), current.remaining());
      into.put(current.slice(current.position(), length));
      current.position(current.position() + length);
    }
  }

  /** Lays out a bucket's tree and returns its root page. */
  private long plan(Bucket bucket, int flags) {
    List<Node> level =
        planLevel(
            bucket.size(),
            position -> bucket.key(position).length() + bucket.valueBytes(position),
            (page, pages, from, to) -> new Leaf(page, pages, bucket, from, to, flags));
    while (level.size() > 1) {
      List<Node> below = level;
      level =
          planLevel(
              below.size(),
              position -> below.get(position).firstKey().length(),
              (page, pages, from, to) -> new Branch(page, pages, below.subList(from, to)));
    }
    return level.getFirst().page();
  }

  /**
   * Splits elements into nodes. A new node starts when the next element would need another page.
   */
  private List<Node> planLevel(int count, IntUnaryOperator dataBytes, NodeFactory maker) {
    List<Node> level = new ArrayList<>();
    int to = 0;
    do {
      int from = to;
      int bytes = HEAD_BYTES;
      for (; to < count; to++) {
        int longer = bytes + ELEMENT_BYTES + dataBytes.applyAsInt(to);
        boolean mayEnd = to - from >= ELEMENTS_MIN && count - to >= ELEMENTS_MIN;
        if (mayEnd && pages(longer) > pages(bytes)) {
          break;
        }
        bytes = longer;
      }
      level.add(maker.make(pageCount, pages(bytes), from, to));
      pageCount += pages(bytes);
      nodePagesMax = Math.max(nodePagesMax, pages(bytes));
    } while (to < count);
    unwritten.addAll(level);
    return level;
  }

  private static int pages(int bytes) {
    return Math.ceilDiv(bytes, PAGE_BYTES);
  }

  /** Returns both meta pages and an empty free list. */
  private ByteBuffer firstPages(long root) {
    ByteBuffer first = BboltFormat.allocate((FREE_LIST_PAGE + 1) * PAGE_BYTES);
    for (int page = 0; page < FREE_LIST_PAGE; page++) {
      ByteBuffer meta = head(page, 1, BboltFormat.META, 0);
      meta.putInt(BboltFormat.MAGIC).putInt(BboltFormat.VERSION).putInt(PAGE_BYTES).putInt(0);
      meta.putLong(root).putLong(0).putLong(FREE_LIST_PAGE).putLong(pageCount).putLong(page);
      first.put(meta.putLong(BboltFormat.checksum(meta)).clear());
    }
    return first.put(head(FREE_LIST_PAGE, 1, BboltFormat.FREE_LIST, 0).clear()).clear();
  }

  private static ByteBuffer encode(Leaf leaf) {
    int count = leaf.to() - leaf.from();
    ByteBuffer node = head(leaf.page(), leaf.pages(), BboltFormat.LEAF, count);
    int data = HEAD_BYTES + count * ELEMENT_BYTES;
    for (int position = leaf.from(); position < leaf.to(); position++) {
      Bytes key = leaf.bucket().key(position);
      Bytes value = leaf.bucket().value(position);
      int offset = data - node.position();
      node.putInt(leaf.flags()).putInt(offset).putInt(key.length()).putInt(value.length());
      data = put(node, put(node, data, key), value);
    }
    return node.clear();
  }

  private static ByteBuffer encode(Branch branch) {
    int count = branch.children().size();
    ByteBuffer node = head(branch.page(), branch.pages(), BboltFormat.BRANCH, count);
    int data = HEAD_BYTES + count * ELEMENT_BYTES;
    for (Node child : branch.children()) {
      Bytes key = child.firstKey();
      node.putInt(data - node.position()).putInt(key.length()).putLong(child.page());
      data = put(node, data, key);
    }
    return node.clear();
  }

  private static ByteBuffer head(long page, int pages, short flags, int count) {
    ByteBuffer node = BboltFormat.allocate(pages * PAGE_BYTES);
    return node.putLong(page).putShort(flags).putShort((short) count).putInt(pages - 1);
  }

  private static int put(ByteBuffer node, int at, Bytes bytes) {
    node.put(at, bytes.sharedArray(), bytes.sharedOffset(), bytes.length());
    return at + bytes.length();
  }
}
