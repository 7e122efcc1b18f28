package dev.balsa.lab.nodefiles;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.kv.requests.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node event that affects the mirrors. */
sealed interface MirrorUpdate {
  /**
   * A write that has become durable. Its entries replace any existing ones from the same index on.
   *
   * @param start the new start of the log, or null if unchanged
   */
  record Durable(@Nullable HardState hardState, @Nullable LogId start, List<Entry> entries)
      implements MirrorUpdate {}

  /** An applied entry and its result. */
  record Applied(Entry entry, Bytes result) implements MirrorUpdate {}

  /**
   * A snapshot that replaced the state.
   *
   * @param index the index of its last entry
   * @param pairs its entire content
   */
  record Restored(long index, List<KeyValue> pairs) implements MirrorUpdate {}
}
