package dev.balsa.kv.keys;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.TableName;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.kv.table.TableWriter;
import dev.balsa.kv.tree.Tree;
import dev.balsa.log.statefiles.NewFiles;
import dev.balsa.node.FileJob;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Writes the part of a {@link KeyIndex} that is in memory as a table. */
final class KeySpill implements FileJob {
  static final int ESTIMATED_ENTRY_BYTES = 64;

  private final Tree written;
  private final Tree hidden;
  private final TableName name;
  private final TableSettings settings;
  private @Nullable TableWriter writer;
  private int writtenRank;
  private int hiddenRank;

  KeySpill(Tree written, Tree hidden, TableName name, TableSettings settings) {
    this.written = written;
    this.hidden = hidden;
    this.name = name;
    this.settings = settings;
  }

  @Override
  public boolean step(NewFiles out) throws IOException {
    if (remainingBytes() == 0) {
      return false;
    }
    if (writer == null) {
      writer = new TableWriter(out, name, settings);
    }
    long end = writer.sizeBytes() + settings.stepBytes();
    while (remainingBytes() > 0) {
      if (writer.sizeBytes() >= end) {
        return true;
      }
      writeNext(writer);
    }
    writer.finish();
    return false;
  }

  private void writeNext(TableWriter table) throws IOException {
    int order =
        writtenRank == written.size() || hiddenRank == hidden.size()
            ? (writtenRank == written.size() ? 1 : -1)
            : written.at(writtenRank).key().compareTo(hidden.at(hiddenRank).key());
    if (order > 0) {
      table.add(hidden.at(hiddenRank++).key(), -1, Bytes.EMPTY, Bytes.EMPTY);
    } else {
      KeyValue pair = written.at(writtenRank++);
      hiddenRank += order == 0 ? 1 : 0;
      table.add(pair.key(), order == 0 ? 0 : 1, KeyTables.encode(pair), Bytes.EMPTY);
    }
  }

  @Override
  public long remainingBytes() {
    long entries = (long) written.size() - writtenRank + hidden.size() - hiddenRank;
    return entries * ESTIMATED_ENTRY_BYTES;
  }
}
