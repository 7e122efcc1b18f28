package dev.balsa.lab.nodefiles;

import dev.balsa.core.Bytes;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.node.NodeEvent;
import dev.balsa.testing.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** Mirrors without a node. Tests persist and apply entries manually. */
final class Lab implements AutoCloseable {

  final Layout layout;
  final List<String> warnings = new CopyOnWriteArrayList<>();
  private final Store store = new Store();
  private final Mirrors mirrors;
  private long sequence;

  Lab(Path directory, MirrorSettings settings, HardState hardState, List<Entry> recovered)
      throws IOException {
    layout = new Layout(directory, 3, 8000);
    Files.createDirectories(layout.hidden("."));
    mirrors =
        Mirrors.start(
            layout.mirrors(1), settings, hardState, recovered, layout::address, warnings::add);
  }

  static Lab fresh(Path directory) throws IOException {
    return new Lab(directory, MirrorSettings.DEFAULT, HardState.INITIAL, List.of());
  }

  String awaitWarning() {
    Await.until("the mirrors report a problem", () -> !warnings.isEmpty());
    return warnings.getFirst();
  }

  static Entry put(long index, long term, String key, String value) {
    return command(index, term, PutRequest.of(Bytes.utf8(key), Bytes.utf8(value)));
  }

  static Entry command(long index, long term, Request request) {
    return new Entry(index, term, EntryKind.COMMAND, Commands.encode(request, StoreLimits.DEFAULT));
  }

  static Entry noOp(long index, long term) {
    return new Entry(index, term, EntryKind.NO_OP, Bytes.EMPTY);
  }

  void vote(long term, long votedFor) {
    persist(new HardState(term, votedFor), List.of());
  }

  void persist(Entry... entries) {
    persist(null, List.of(entries));
  }

  private void persisted(Effect.Persist write) {
    mirrors.on(new NodeEvent.Persisted(write));
  }

  private void persist(@Nullable HardState hardState, List<Entry> entries) {
    persisted(new Effect.Persist(++sequence, hardState, entries, List.of()));
  }

  /** Compacts the log through the given entry. */
  void begin(long index, long term) {
    LogId start = new LogId(index, term);
    persisted(new Effect.Persist(++sequence, null, start, List.of(), List.of()));
  }

  /** Restores a snapshot of the state that the given commands produce. */
  void restore(Entry... commands) {
    Store other = new Store();
    for (Entry command : commands) {
      other.apply(command);
    }
    List<KeyValue> pairs = other.range(RangeRequest.range(KeyRange.NO_END, KeyRange.NO_END)).kvs();
    mirrors.restored(commands[commands.length - 1].index(), pairs);
  }

  void apply(Entry entry) {
    Bytes result = entry.kind() == EntryKind.COMMAND ? store.apply(entry) : Bytes.EMPTY;
    mirrors.on(new NodeEvent.Applied(entry, result));
  }

  void both(Entry entry) {
    persist(entry);
    apply(entry);
  }

  Lab flush() throws InterruptedException {
    if (!mirrors.flush(Await.TIMEOUT.toMillis())) {
      throw new AssertionError("the mirrors did not catch up: " + warnings);
    }
    return this;
  }

  String log() throws IOException {
    return Files.readString(layout.mirrors(1).log());
  }

  String storage() throws IOException {
    return Files.readString(layout.mirrors(1).storage());
  }

  String state() throws IOException {
    return Files.readString(layout.mirrors(1).state());
  }

  @Override
  public void close() {
    mirrors.close();
  }
}
