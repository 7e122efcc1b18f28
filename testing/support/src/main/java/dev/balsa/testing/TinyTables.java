package dev.balsa.testing;

/**
 * The system property {@code balsa.tables} makes the fixtures start members whose stores move to
 * tables immediately and spill after a few changes. The root POM passes the equivalent flags to
 * child processes in the environment.
 */
public final class TinyTables {
  /** Whether the property is set. */
  public static final boolean ENABLED = Boolean.getBoolean("balsa.tables");

  /** A cache that holds only a few blocks. */
  public static final int CACHE_BYTES = 16 << 10;

  /** The size of the changes between two spills. */
  public static final int SPILL_BYTES = 4 << 10;

  private TinyTables() {}
}
