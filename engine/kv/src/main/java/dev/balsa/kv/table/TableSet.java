package dev.balsa.kv.table;

import dev.balsa.log.statefiles.StateFiles;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The tables of one snapshot. Immutable. */
public final class TableSet {
  /** The set of a store that is entirely in memory. */
  public static final TableSet NONE = new TableSet(null, List.of());

  private static final Comparator<Table> BY_REVISION =
      Comparator.<Table>comparingLong(table -> table.name().first())
          .thenComparingLong(table -> table.name().last());

  private final @Nullable StateFiles files;
  private final Map<TableName.Kind, List<Table>> tables;

  private TableSet(@Nullable StateFiles files, List<Table> tables) {
    this.files = files;
    this.tables =
        tables.stream()
            .collect(
                Collectors.groupingBy(
                    table -> table.name().kind(), Collectors.toUnmodifiableList()));
  }

  /**
   * Returns the tables of a list without I/O, retaining what this set has read about them.
   *
   * @throws IllegalArgumentException if a file's name is not a {@link TableName}
   */
  public TableSet with(StateFiles newFiles, BlockCache cache) {
    Map<String, Table> known = new HashMap<>();
    tables.values().forEach(ofKind -> ofKind.forEach(table -> known.put(table.fileName(), table)));
    List<Table> listed = new ArrayList<>();
    for (String name : newFiles.names()) {
      Table table = known.get(name);
      listed.add(table == null ? new Table(name, newFiles, cache) : new Table(table, newFiles));
    }
    listed.sort(BY_REVISION);
    return new TableSet(newFiles, listed);
  }

  /**
   * Selects, from all the tables in a directory, those of a snapshot whose list is lost. The others
   * are incomplete, belong to a later snapshot, or have been merged or replaced.
   */
  public TableSet through(long revision) {
    List<Table> selected = new ArrayList<>();
    for (TableName.Kind kind : TableName.Kind.values()) {
      List<Table> candidates =
          of(kind).stream()
              .filter(table -> table.name().last() <= revision && table.rebuildIndexIfDamaged())
              .toList();
      selected.addAll(
          kind == TableName.Kind.CHANGES
              ? TableName.withoutRedundant(candidates, Table::name)
              : newestDisjoint(candidates));
    }
    return new TableSet(files, selected);
  }

  /**
   * The tables of one index never overlap. One that overlaps a newer table is left from before a
   * received snapshot, and may have keys whose deletion no other table records. Of equally new
   * tables, the one is kept that covers the most revisions together with its predecessors.
   */
  private static List<Table> newestDisjoint(List<Table> candidates) {
    NavigableMap<Long, List<Table>> chainsByLast = new TreeMap<>(Map.of(-1L, List.of()));
    // In the order of first revisions, all possible predecessors of a table come before it.
    for (Table table : candidates) {
      List<Table> chain = new ArrayList<>(chainsByLast.lowerEntry(table.name().first()).getValue());
      chain.add(table);
      chainsByLast.merge(
          table.name().last(),
          chain,
          (best, other) -> revisionCount(other) > revisionCount(best) ? other : best);
    }
    return chainsByLast.lastEntry().getValue();
  }

  private static long revisionCount(List<Table> chain) {
    return chain.stream().map(Table::name).mapToLong(name -> name.last() - name.first() + 1).sum();
  }

  /** Returns whether this is {@link #NONE}. Another set may also be empty. */
  public boolean isNone() {
    return files == null;
  }

  /** Returns the tables of a kind, ordered by their first and last revisions. */
  public List<Table> of(TableName.Kind kind) {
    return tables.getOrDefault(kind, List.of());
  }

  /** Prevents the deletion of the tables, as specified by {@link StateFiles#pin}. */
  public StateFiles.Pin pin() {
    return files == null ? () -> {} : files.pin();
  }
}
