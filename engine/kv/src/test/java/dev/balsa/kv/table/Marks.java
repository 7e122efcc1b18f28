package dev.balsa.kv.table;

import java.util.BitSet;

/** Locates the marks of a table, which only a salvage reads. */
public final class Marks {
  private Marks() {}

  /** Returns the positions of all bytes that belong to marks. */
  public static BitSet positions(String name, byte[] file) {
    BitSet positions = new BitSet();
    BlockMark.scan(
        (at, into) -> into.put(file, (int) at, Math.min(into.remaining(), file.length - (int) at)),
        file.length,
        TableName.parse(name).id(),
        mark -> {
          int end = (int) mark.block().offset();
          positions.set(
              end - mark.label().length() - Long.BYTES - BlockMark.LENGTH_OFFSET - 1, end);
        });
    return positions;
  }
}
