package dev.balsa.lab.mirror;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.kv.requests.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An event of a node for its mirrors. */
sealed interface MirrorUpdate {
  /**
   * A write is on disk; the first entry may lie inside the log, which then ended before it.
   *
   * @param start where the log begins from now on, if that changed
   */
  record Durable(@Nullable HardState hardState, @Nullable LogId start, List<Entry> entries)
      implements MirrorUpdate {}

  /** An entry was applied. */
  record Applied(Entry entry, Bytes result) implements MirrorUpdate {}

  /**
   * A snapshot replaced the state.
   *
   * @param index the last entry in it
   * @param pairs its whole content
   */
  record Restored(long index, List<KeyValue> pairs) implements MirrorUpdate {}
}
