package dev.balsa.lab.nodefiles;

import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.server.events.CommandText;
import dev.balsa.server.events.PythonJson;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Holds the rendered content of the mirrors and tracks which of them changed. Guarded by the
 * owner's lock.
 */
final class MirrorState {
  /**
   * The new content of each file, or null if it is unchanged.
   *
   * @param appliedIndex the index of the last entry that the state includes
   */
  record Changes(
      @Nullable ByteBuffer storage,
      @Nullable ByteBuffer log,
      @Nullable ByteBuffer state,
      long appliedIndex) {}

  private final LongFunction<String> addressOf;
  private final LogLines lines;
  private final StateFields state;
  private HardState hardState;
  private long appliedIndex;
  private boolean storageChanged = true;
  private boolean logChanged = true;
  private boolean stateChanged;

  MirrorState(MirrorSettings settings, HardState hardState, LongFunction<String> addressOf) {
    this.addressOf = addressOf;
    this.hardState = hardState;
    this.lines = new LogLines(settings.logLinesMax(), settings.fileBytesMax());
    this.state = new StateFields(settings.fileBytesMax());
  }

  void fold(MirrorUpdate update) {
    switch (update) {
      case MirrorUpdate.Durable(HardState newHardState, LogId start, List<Entry> entries) -> {
        if (newHardState != null) {
          hardState = newHardState;
          storageChanged = true;
        }
        if (start != null) {
          lines.compactThrough(start.index(), start.term());
          logChanged = true;
        }
        if (!entries.isEmpty()) {
          append(entries);
        }
      }
      case MirrorUpdate.Applied(Entry entry, var result) -> {
        // The snapshot that was read may be newer than the announced one.
        if (entry.index() > appliedIndex) {
          appliedIndex = entry.index();
          if (entry.kind() == EntryKind.COMMAND) {
            StateChanges.apply(entry.payload(), result, state);
            state.endCommand();
          }
          stateChanged = true;
        }
      }
      case MirrorUpdate.Restored(long index, List<KeyValue> pairs) -> {
        appliedIndex = index;
        state.replace(pairs);
        stateChanged = true;
      }
    }
  }

  private void append(List<Entry> entries) {
    lines.truncateFrom(entries.getFirst().index());
    for (Entry entry : entries) {
      if (entry.kind() == EntryKind.COMMAND && CommandText.isRequest(entry.payload())) {
        lines.add(entry.index(), entry.term(), CommandText.json(entry.payload()));
      } else {
        lines.addHidden(entry.index(), entry.term());
      }
    }
    logChanged = true;
  }

  /**
   * Returns the changes since the last call. Omits the state if it is older than {@code
   * shownIndex}.
   */
  Changes changes(long shownIndex) {
    Changes changes =
        new Changes(
            storageChanged ? storage() : null,
            logChanged ? lines.content() : null,
            stateChanged && appliedIndex >= shownIndex ? state.content() : null,
            appliedIndex);
    storageChanged = false;
    logChanged = false;
    stateChanged = false;
    return changes;
  }

  /** Marks all files as changed, so that a failed write is retried. */
  void allChanged() {
    storageChanged = true;
    logChanged = true;
    stateChanged = true;
  }

  ByteBuffer state() {
    return state.content();
  }

  private ByteBuffer storage() {
    String vote =
        hardState.votedFor() == HardState.NONE
            ? "null"
            : PythonJson.quote(addressOf.apply(hardState.votedFor()));
    String line = "{\"term\": " + hardState.term() + ", \"voted_for\": " + vote + "}\n";
    return ByteBuffer.wrap(line.getBytes(StandardCharsets.UTF_8));
  }
}
