package dev.balsa.kv.history;

import dev.balsa.core.Bytes;
import dev.balsa.kv.table.TableName;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.kv.table.TableWriter;
import dev.balsa.kv.table.TolerantScan;
import dev.balsa.kv.table.TolerantScan.Gap;
import dev.balsa.kv.table.TolerantScan.Row;
import dev.balsa.log.statefiles.NewFiles;
import dev.balsa.node.FileJob;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Replaces a damaged change table: copies what it can read, and fetches the rest from other
 * members.
 */
final class TableRebuild implements FileJob {
  private final TableSpan span;
  private final long compactRevision;
  private final TableSettings settings;
  private final Bytes start;
  private final TolerantScan scan;
  private List<Row> fetched = List.of();
  private @Nullable ChangeRange missing;
  private @Nullable Row withoutValue;
  private @Nullable TableWriter writer;
  private long fetchedCompactRevision;

  /** Whether nothing is known from the damaged table, perhaps not even its footer. */
  private boolean isAllFetched;

  TableRebuild(TableSpan span, long compactRevision, TableSettings settings) {
    this.span = span;
    this.compactRevision = compactRevision;
    this.settings = settings;
    this.start = ChangeCodec.address(span.first(), 0);
    this.scan = new TolerantScan(span.table(), start);
  }

  @Override
  public boolean step(NewFiles out) throws IOException {
    if (writer == null) {
      writer =
          new TableWriter(
              out, settings.newName(TableName.Kind.CHANGES, span.first(), span.last()), settings);
    }
    for (Row row : fetched) {
      writer.add(row);
    }
    fetched = List.of();
    for (long bytes = 0; missing == null && bytes < settings.stepBytes(); ) {
      switch (scan.next()) {
        case null -> {
          writer.finish(
              isAllFetched
                  ? fetchedCompactRevision
                  : Math.max(fetchedCompactRevision, span.compactRevision()));
          return false;
        }
        case Row row -> {
          writer.add(row);
          bytes += ChangeCodec.entryBytes(row.payload(), row.value().length());
        }
        case Gap gap -> {
          withoutValue = gap.withoutValue();
          isAllFetched = gap.from().length() == 0 && gap.to() == null;
          lacks(
              gap.from().compareTo(start) < 0 ? start : gap.from(),
              Objects.requireNonNullElse(gap.to(), ChangeCodec.address(span.last() + 1, 0)));
        }
      }
    }
    return true;
  }

  private void lacks(Bytes from, Bytes to) {
    missing = from.compareTo(to) < 0 ? new ChangeRange(from, to, compactRevision) : null;
  }

  @Override
  public @Nullable Bytes query() {
    return missing == null ? null : missing.encode();
  }

  @Override
  public boolean accept(Bytes answer) {
    ChangeRange range = Objects.requireNonNull(missing);
    ChangeRange.Part part = range.verify(answer);
    if (part != null) {
      fetched = part.rows().stream().map(this::completed).toList();
      if (withoutValue == null || fetched.isEmpty()) {
        fetchedCompactRevision = Math.max(fetchedCompactRevision, part.compactRevision());
      }
      lacks(part.end(), range.to());
    }
    return part != null;
  }

  /**
   * Takes only the value if the rest is known. The other member may have applied a later
   * compaction, which removes the previous pair of a change and thereby affects the state hash.
   */
  private Row completed(Row row) {
    return withoutValue == null
        ? row
        : new Row(withoutValue.key(), withoutValue.weight(), withoutValue.payload(), row.value());
  }

  @Override
  public List<String> replaced() {
    return List.of(span.table().fileName());
  }

  /** Ranks before all maintenance, because commands may be waiting for the table. */
  @Override
  public long remainingBytes() {
    return 0;
  }
}
