package dev.balsa.kv.keys;

import dev.balsa.core.Bytes;
import dev.balsa.kv.table.Table;
import dev.balsa.kv.table.TableName;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.kv.table.TableWriter;
import dev.balsa.log.statefiles.NewFiles;
import dev.balsa.node.FileJob;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Merges adjacent tables of a {@link KeyIndex}, or adjacent version tables, into one, so that a
 * lookup reads few tables. It omits the entries that no read needs any longer.
 */
public final class KeyMerge implements FileJob {
  /** The number of tables in an index at which commands wait for merges. */
  public static final int TABLES_MAX = 12;

  /** A table joins a merge unless it is this many times larger than the newer ones together. */
  private static final int SIZE_RATIO = 4;

  private final List<Table> newestFirst;
  private final TableName name;
  private final TableSettings settings;
  private @Nullable MergingCursor cursor;
  private @Nullable TableWriter writer;
  private long remainingBytes;

  private KeyMerge(List<Table> newestFirst, long revisionMin, TableSettings settings) {
    TableName oldest = newestFirst.getLast().name();
    long first = Math.max(oldest.first(), revisionMin);
    this.newestFirst = newestFirst;
    this.name = settings.newName(oldest.kind(), first, newestFirst.getFirst().name().last());
    this.settings = settings;
    this.remainingBytes = newestFirst.stream().mapToLong(Table::sizeBytes).sum();
  }

  /**
   * Returns a merge that is due, or null. It avoids the tables of running jobs, and damaged tables
   * that it would read, which would make it fail until the newer tables reach {@link #TABLES_MAX}.
   *
   * @param oldestFirst all tables of one kind
   * @param revisionMin the oldest revision whose versions are needed, or 0 for tables of current
   *     keys
   */
  public static @Nullable KeyMerge next(
      List<Table> oldestFirst, long revisionMin, List<FileJob> running, TableSettings settings) {
    List<Table> tables = oldestFirst.reversed();
    List<String> busy = new ArrayList<>();
    for (FileJob job : running) {
      if (job instanceof KeyMerge merge) {
        busy.addAll(merge.replaced());
      }
    }
    for (int first = 0; first < tables.size(); first++) {
      int end = first;
      long bytes = 0;
      while (end < tables.size()
          && !busy.contains(tables.get(end).fileName())
          && (!tables.get(end).isReported() || tables.get(end).name().last() < revisionMin)
          && (end == first || tables.get(end).sizeBytes() < SIZE_RATIO * bytes)) {
        bytes += tables.get(end++).sizeBytes();
      }
      if (end - first > 1
          || (end > first && isMostlyBefore(tables.get(first).name(), revisionMin))) {
        return new KeyMerge(tables.subList(first, end), revisionMin, settings);
      }
    }
    boolean isStuck = tables.size() >= TABLES_MAX && busy.isEmpty();
    for (int first = 0; isStuck && first + 2 <= tables.size(); first++) {
      List<Table> pair = tables.subList(first, first + 2);
      if (pair.stream().noneMatch(Table::isReported)) {
        return new KeyMerge(pair, revisionMin, settings);
      }
    }
    return null;
  }

  private static boolean isMostlyBefore(TableName name, long revision) {
    return revision > name.first() + (name.last() - name.first()) / 2;
  }

  @Override
  public boolean step(NewFiles out) throws IOException {
    if (cursor == null) {
      List<Table> needed =
          newestFirst.stream()
              .filter(table -> !hasVersions() || table.name().last() >= name.first())
              .toList();
      cursor = new MergingCursor(needed, Bytes.EMPTY);
    }
    for (long left = settings.stepBytes(); left > 0; ) {
      MergingCursor.Entry entry = cursor.next();
      if (entry == null) {
        if (writer != null) {
          writer.finish();
        }
        return false;
      }
      long revision = hasVersions() ? VersionTables.revision(entry.key()) : 0;
      // A deletion with weight 0 deletes a key that no older table has.
      if (hasVersions() ? revision >= name.first() : !entry.isDeletion() || entry.weight() != 0) {
        if (writer == null) {
          writer = new TableWriter(out, name, settings);
        }
        writer.add(entry.key(), entry.weight(), entry.payload(), Bytes.EMPTY, revision);
      }
      int bytes = entry.key().length() + entry.payload().length();
      left -= bytes;
      remainingBytes = Math.max(0, remainingBytes - bytes);
    }
    return true;
  }

  private boolean hasVersions() {
    return name.kind() == TableName.Kind.VERSIONS;
  }

  @Override
  public List<String> replaced() {
    return newestFirst.stream().map(Table::fileName).toList();
  }

  @Override
  public long remainingBytes() {
    return remainingBytes;
  }
}
