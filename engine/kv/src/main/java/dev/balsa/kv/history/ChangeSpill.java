package dev.balsa.kv.history;

import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.TableName;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.kv.table.TableWriter;
import dev.balsa.log.statefiles.NewFiles;
import dev.balsa.node.FileJob;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Writes the needed versions that are only in memory to change tables. */
final class ChangeSpill implements FileJob {
  private final History history;
  private final long lastRevision;
  private final Iterable<KeyValue> pairsInMemory;
  private final TableSettings settings;

  private @Nullable List<Change> versions;
  private int position;
  private long remainingBytes;

  private @Nullable TableWriter table;
  private int tableEnd;
  private long coveredRevision;

  ChangeSpill(
      History history,
      long lastRevision,
      Iterable<KeyValue> pairsInMemory,
      TableSettings settings) {
    this.history = history;
    this.lastRevision = lastRevision;
    this.pairsInMemory = pairsInMemory;
    this.settings = settings;
    this.coveredRevision = history.tablesRevision();
    this.remainingBytes = settings.spillBytes();
  }

  @Override
  public boolean step(NewFiles out) throws IOException {
    List<Change> all = versions != null ? versions : collect();
    versions = all;
    for (long bytes = 0; bytes < settings.stepBytes() && position < all.size(); ) {
      TableWriter writer = table != null ? table : startTable(all, out);
      table = writer;
      Change change = all.get(position++);
      ChangeCodec.write(change, writer);
      bytes += entryBytes(change);
      remainingBytes -= entryBytes(change);
      if (position == tableEnd) {
        writer.finish(history.compactRevision());
        table = null;
      }
    }
    return position < all.size();
  }

  private List<Change> collect() {
    List<Change> all = versionsInMemory(history, pairsInMemory);
    remainingBytes = all.stream().mapToLong(ChangeSpill::entryBytes).sum();
    return all;
  }

  /** Returns the needed versions that are in no table, in the order of their addresses. */
  static List<Change> versionsInMemory(History history, Iterable<KeyValue> pairsInMemory) {
    List<Change> retained = history.stream(history.tablesRevision() + 1).toList();
    List<Change> all = new ArrayList<>();
    if (history.compactRevision() > history.tablesRevision() + 1) {
      pairsInMemory.forEach(pair -> addIfCompacted(history, pair, all));
      retained.forEach(change -> addIfCompacted(history, change.before(), all));
      all.sort(Comparator.comparingLong(Change::revision).thenComparingInt(Change::sub));
    }
    all.addAll(retained);
    return all;
  }

  private static void addIfCompacted(History history, @Nullable KeyValue pair, List<Change> all) {
    if (pair != null
        && pair.modRevision() > history.tablesRevision()
        && pair.modRevision() < history.compactRevision()) {
      all.add(new Change(pair.modRevision(), pair.sub(), pair.key(), null, pair));
    }
  }

  /** The tables leave no gaps, for which {@link ChangeTables#choose} would fetch others. */
  private TableWriter startTable(List<Change> all, NewFiles out) throws IOException {
    long bytes = 0;
    long last;
    do {
      last = all.get(tableEnd).revision();
      bytes += entryBytes(all.get(tableEnd++));
    } while (tableEnd < all.size()
        && (bytes < settings.tableBytes() || all.get(tableEnd).revision() == last));
    long first = coveredRevision + 1;
    coveredRevision = tableEnd == all.size() ? lastRevision : last;
    return new TableWriter(
        out, settings.newName(TableName.Kind.CHANGES, first, coveredRevision), settings);
  }

  private static long entryBytes(Change change) {
    KeyValue pair = change.after();
    return ChangeCodec.entryBytes(change.key(), pair == null ? 0 : pair.valueLength());
  }

  @Override
  public long remainingBytes() {
    return remainingBytes;
  }
}
