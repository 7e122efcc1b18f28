package dev.balsa.kv.keys;

import dev.balsa.kv.history.Change;
import dev.balsa.kv.history.History;
import dev.balsa.kv.table.TableName;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.kv.table.TableWriter;
import dev.balsa.log.statefiles.NewFiles;
import dev.balsa.node.FileJob;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the retained changes that are only in memory to a version table. */
public final class VersionSpill implements FileJob {
  private final History history;
  private final TableName name;
  private final TableSettings settings;
  private @Nullable List<Change> changes;
  private @Nullable TableWriter writer;
  private int position;

  /** Creates the job for a history whose last change is at or before the given revision. */
  public VersionSpill(History history, long lastRevision, TableSettings settings) {
    // No read needs to undo the changes of the compaction revision.
    long after = Math.max(history.tablesRevision(), history.compactRevision());
    this.history = history;
    this.name = settings.newName(TableName.Kind.VERSIONS, after + 1, lastRevision);
    this.settings = settings;
  }

  @Override
  public boolean step(NewFiles out) throws IOException {
    if (changes == null) {
      // The sort is stable, so the changes of a key stay in order.
      changes = history.stream(name.first()).sorted(Comparator.comparing(Change::key)).toList();
    }
    if (changes.isEmpty()) {
      return false;
    }
    if (writer == null) {
      writer = new TableWriter(out, name, settings);
    }
    long end = writer.sizeBytes() + settings.stepBytes();
    while (position < changes.size()) {
      if (writer.sizeBytes() >= end) {
        return true;
      }
      VersionTables.write(changes.get(position++), writer);
    }
    writer.finish();
    return false;
  }

  @Override
  public long remainingBytes() {
    return changes == null
        ? 0
        : (long) (changes.size() - position) * KeySpill.ESTIMATED_ENTRY_BYTES;
  }
}
