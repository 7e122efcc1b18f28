package dev.balsa.core;

import java.util.List;

/**
 * An entry in the replicated log (Figure 2, State: log[]).
 *
 * @param index the position in the log, starting at 1
 * @param term the term of the leader that created the entry, starting at 1
 * @param kind the type of the entry
 * @param payload the command, or the configuration as encoded by {@link ConfigurationCodec}; empty
 *     for a no-op
 */
public record Entry(long index, long term, EntryKind kind, Bytes payload) {
  /** The number of bytes added to an entry's payload size when applying window and batch limits. */
  public static final int OVERHEAD_BYTES = 32;

  /**
   * Validates the payload of a configuration entry.
   *
   * @throws IllegalArgumentException if the configuration is invalid
   */
  public Entry {
    if (kind == EntryKind.CONFIGURATION && ConfigurationCodec.decode(payload).isNone()) {
      throw new IllegalArgumentException("the configuration in entry " + index + " has no voters");
    }
  }

  /** Creates a configuration entry. */
  public static Entry of(long index, long term, Configuration configuration) {
    return new Entry(
        index, term, EntryKind.CONFIGURATION, ConfigurationCodec.encode(configuration));
  }

  /**
   * Returns the configuration in this entry.
   *
   * @throws IllegalStateException if this is not a configuration entry
   */
  public Configuration configuration() {
    Check.that(kind == EntryKind.CONFIGURATION, "not a configuration entry");
    return ConfigurationCodec.decode(payload);
  }

  /** Returns the size in bytes that counts toward window, batch and other limits. */
  public int sizeBytes() {
    return OVERHEAD_BYTES + payload.length();
  }

  /** Returns the total {@link #sizeBytes()} of the entries. */
  public static long sizeBytes(List<Entry> entries) {
    long sum = 0;
    for (int i = 0; i < entries.size(); i++) {
      sum += entries.get(i).sizeBytes();
    }
    return sum;
  }
}
