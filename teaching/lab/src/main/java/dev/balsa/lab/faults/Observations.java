package dev.balsa.lab.faults;

import dev.balsa.simulator.history.Operation;
import dev.balsa.simulator.history.Register;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * What the clients of one run saw. Times are nanoseconds of one monotonic clock. For many threads.
 */
final class Observations {
  /** A put, or a deletion if the value is empty. No two writes of a run have the same value. */
  record KeyEvent(long revision, String key, String value) {}

  /**
   * A put or a transaction that writes one value to some keys.
   *
   * @param revision the one in its answer, {@link #UNANSWERED} or {@link #REFUSED}
   */
  record Write(List<String> keys, String value, long revision) {
    static final long UNANSWERED = 0;
    static final long REFUSED = -1;
  }

  /**
   * One answer to a watcher of all keys.
   *
   * @param upToRevision the answer claims that the watcher has got all events up to this revision
   */
  record WatchAnswer(List<KeyEvent> events, long upToRevision) {}

  /** A time in which a client had the lock, and its lease could not have ended. */
  record LockHold(String key, long fromNanos, long toNanos) {}

  final Queue<Operation<Register.Action>> operations = new ConcurrentLinkedQueue<>();
  final Queue<Write> writes = new ConcurrentLinkedQueue<>();
  final Map<Integer, Queue<WatchAnswer>> watchers = new ConcurrentHashMap<>();
  final Queue<LockHold> holds = new ConcurrentLinkedQueue<>();

  /**
   * By the key of a lease: when its last answered grant or renewal was sent, plus its time to live.
   */
  final Map<String, Long> promisedNanos = new ConcurrentHashMap<>();

  /** By key: when a client first learned that the key, or its lease, was gone. */
  final Map<String, Long> goneNanos = new ConcurrentHashMap<>();

  /** Failures that no fault explains. */
  final Queue<String> unexpectedErrors = new ConcurrentLinkedQueue<>();

  /** By member: all events in its store after the run. */
  final Map<Integer, List<KeyEvent>> histories = new ConcurrentSkipListMap<>();

  /** By member: its HashKV after the run. */
  final Map<Integer, Integer> hashes = new ConcurrentSkipListMap<>();

  void gone(String key, long nanos) {
    goneNanos.merge(key, nanos, Math::min);
  }

  /** The history of the first member. */
  List<KeyEvent> history() {
    return histories.getOrDefault(1, List.of());
  }

  /** Writes everything as text, one observation a line. */
  void save(Path file) throws IOException {
    List<Object> lines = new ArrayList<>(operations);
    lines.addAll(writes);
    lines.addAll(holds);
    watchers.forEach(
        (watcher, all) -> all.forEach(each -> lines.add("watcher " + watcher + " " + each)));
    histories.forEach(
        (member, all) -> all.forEach(each -> lines.add("member " + member + " " + each)));
    promisedNanos.forEach(
        (key, nanos) -> lines.add(key + " promised " + nanos + " gone " + goneNanos.get(key)));
    Files.write(file, lines.stream().map(String::valueOf).toList());
  }
}
