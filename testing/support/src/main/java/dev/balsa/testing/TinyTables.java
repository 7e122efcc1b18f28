package dev.balsa.testing;

/** The sizes with which a store moves to tables immediately and spills after a few changes. */
public final class TinyTables {
  /** Whether the {@linkplain TestConfiguration#CURRENT current configuration} has tables. */
  public static final boolean ENABLED = TestConfiguration.CURRENT.tables();

  /** A cache that holds only a few blocks. */
  public static final int CACHE_BYTES = 16 << 10;

  /** The size of the changes between two spills. */
  public static final int SPILL_BYTES = 4 << 10;

  private TinyTables() {}
}
