package dev.balsa.internal.backend;

/** The required freshness of a read. */
public sealed interface ReadMode {
  /** The read sees every write that was acknowledged before it began. */
  ReadMode LINEARIZABLE = new Linearizable();

  /** See {@link #LINEARIZABLE}. */
  record Linearizable() implements ReadMode {}

  /**
   * The read sees the given revision or a later one. It needs no quorum if the member that serves
   * it has applied that revision.
   */
  record AtLeast(long revision) implements ReadMode {}
}
