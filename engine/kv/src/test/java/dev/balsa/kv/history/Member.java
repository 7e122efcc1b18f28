package dev.balsa.kv.history;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.MemoryFiles;
import dev.balsa.kv.table.TableSet;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.statefiles.StateFiles;
import dev.balsa.node.FileJob;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A history with its files. A map stands in for the key tables. */
final class Member {
  /** A state, whose pairs are never modified. */
  record State(History history, NavigableMap<Bytes, KeyValue> pairs, long revision) {
    long pairBytes() {
      return pairs.values().stream().mapToLong(KeyValue::heapBytes).sum();
    }
  }

  final MemoryFiles files = new MemoryFiles();
  final TableSettings settings;
  Cleaner cleaner;
  History history = History.EMPTY;
  NavigableMap<Bytes, KeyValue> pairs = new TreeMap<>();
  long revision = 1;
  State durable = freeze();

  Member(TableSettings settings) {
    this.settings = settings;
    this.cleaner = new Cleaner(settings);
  }

  /** Puts a value in the current revision, or deletes the key if the value is null. */
  void write(int sub, Bytes key, @Nullable Bytes value) {
    KeyValue old = pairs.remove(key);
    KeyValue pair = null;
    if (value != null) {
      long created = old == null ? revision : old.createRevision();
      long version = old == null ? 1 : old.version() + 1;
      pair = new KeyValue(key, value, created, revision, version, -value.length(), sub);
      pairs.put(key, pair);
    }
    history = history.with(new Change(revision, sub, key, old, pair));
  }

  void put(String key, String value) {
    revision++;
    write(0, Bytes.utf8(key), Bytes.utf8(value));
  }

  State freeze() {
    return new State(history, new TreeMap<>(pairs), revision);
  }

  void spill(State frozen) {
    TableSet tables =
        open(files.run(frozen.history.spill(frozen.revision, frozen.pairs.values(), settings)));
    history = history.spilled(frozen.revision, tables);
    pairs.replaceAll((key, pair) -> pair.modRevision() > frozen.revision ? pair : pair.unloaded());
    durable =
        new State(frozen.history.spilled(frozen.revision, tables), frozen.pairs, frozen.revision);
  }

  @Nullable FileJob nextJob() {
    return cleaner.next(durable.history, durable.pairBytes(), durable.pairs.values(), List.of());
  }

  void run(FileJob job) {
    TableSet tables = open(files.run(job));
    files.deleteUnlisted();
    history = history.withTables(tables);
    durable = new State(durable.history.withTables(tables), durable.pairs, durable.revision);
  }

  /** Runs jobs until none is due, and returns their number. */
  int clean() {
    int jobs = 0;
    for (FileJob job = nextJob(); job != null; job = nextJob()) {
      run(job);
      jobs++;
    }
    return jobs;
  }

  /** Restores a member's snapshot, which may be this member's, using the given own files. */
  void restore(Member source, List<String> own) {
    State state = source.durable;
    List<String> names = ChangeTables.choose(own, source.files.list().names());
    TableSet tables = open(files.install(names, source.files));
    files.deleteUnlisted();
    History from = state.history;
    history =
        History.of(tables, state.revision, from.compactRevision(), from.size(), from.sizeBytes());
    pairs = new TreeMap<>(state.pairs);
    pairs.replaceAll((key, pair) -> pair.unloaded());
    revision = state.revision;
    durable = freeze();
    cleaner = new Cleaner(settings);
  }

  long diskBytes() {
    StateFiles list = files.list();
    return list.names().stream().mapToLong(list::sizeBytes).sum();
  }

  private TableSet open(StateFiles list) {
    return TableSet.NONE.with(list, settings.cache());
  }
}
