package dev.balsa.lab.nodefiles;

import dev.balsa.core.Bytes;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.log.Daemons;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.NodeObserver;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Keeps the {@code .log}, {@code .storage} and {@code .state_machine} files of one node up to date
 * on a dedicated thread.
 *
 * <p>Thread-safe. {@link #on} never blocks on file I/O.
 */
public final class Mirrors implements NodeObserver, AutoCloseable {
  /*
   * Updates pass through three stages. The log writer and the applier only add references to the
   * inbox. Folding drains the inbox and renders each entry once. Writing replaces the changed files
   * and then sleeps nine times as long as the work took, which limits the cost to about a tenth of
   * a core and coalesces bursts of writes. If the inbox is full, the caller folds it, which slows
   * that caller but bounds memory without losing updates. After a restart, the commands are applied
   * again from the start. To keep the state file from moving backward, the highest index that it
   * has reflected is written to a separate file first, and older states are skipped.
   */

  private static final int SLEEP_FACTOR = 9;
  private static final long SLEEP_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final MirrorSettings settings;
  private final Consumer<String> warnings;
  private final AtomicFile logFile;
  private final AtomicFile storageFile;
  private final AtomicFile stateFile;
  private final AtomicFile shownFile;
  private final Thread thread;

  private final ReentrantLock inboxLock = new ReentrantLock();
  private final Condition arrived = inboxLock.newCondition();
  private final Condition finished = inboxLock.newCondition();
  private List<MirrorUpdate> inbox = new ArrayList<>();
  private long inboxBytes;
  private long flushesRequested;
  private long flushesCompleted;
  private boolean closing;

  private final ReentrantLock foldLock = new ReentrantLock();
  private final MirrorState mirrorState;

  private long shownIndex;
  private boolean warned;

  private Mirrors(
      MirrorFiles files,
      MirrorSettings settings,
      HardState hardState,
      LongFunction<String> addressOf,
      Consumer<String> warnings) {
    this.settings = settings;
    this.warnings = warnings;
    this.logFile = new AtomicFile(files.log());
    this.storageFile = new AtomicFile(files.storage());
    this.stateFile = new AtomicFile(files.state());
    this.shownFile = new AtomicFile(files.shown());
    this.mirrorState = new MirrorState(settings, hardState, addressOf);
    this.thread = Thread.ofPlatform().name("mirrors").daemon().unstarted(this::run);
  }

  /**
   * Writes the files from the durable store and starts keeping them up to date.
   *
   * @param recovered the entries in the store, oldest first; only the most recent are needed
   * @param addressOf maps a member ID to its address
   * @param warnings receives a warning, on the mirrors' thread, if a file was changed by another
   *     process or cannot be written
   * @throws IOException if a file cannot be written
   */
  public static Mirrors start(
      MirrorFiles files,
      MirrorSettings settings,
      HardState hardState,
      List<Entry> recovered,
      LongFunction<String> addressOf,
      Consumer<String> warnings)
      throws IOException {
    Mirrors mirrors = new Mirrors(files, settings, hardState, addressOf, warnings);
    mirrors.open(recovered);
    mirrors.thread.start();
    return mirrors;
  }

  private void open(List<Entry> recovered) throws IOException {
    logFile.open();
    storageFile.open();
    stateFile.open();
    shownFile.open();
    shownIndex = number(shownFile.path());
    if (!holdsObject(stateFile.path())) {
      shownIndex = 0;
      stateFile.replace(mirrorState.state());
    }
    mirrorState.fold(new MirrorUpdate.Durable(null, null, recovered));
    write();
  }

  @Override
  public void on(NodeEvent event) {
    switch (event) {
      case NodeEvent.Persisted persisted -> persisted(persisted.write());
      case NodeEvent.Applied(Entry entry, Bytes result) ->
          deliver(new MirrorUpdate.Applied(entry, result), entry.sizeBytes() + result.length());
      default -> {}
    }
  }

  private void persisted(Effect.Persist write) {
    if (write.hardState() != null || write.start() != null || !write.entries().isEmpty()) {
      deliver(
          new MirrorUpdate.Durable(write.hardState(), write.start(), write.entries()),
          Entry.sizeBytes(write.entries()));
    }
  }

  /**
   * Called when a snapshot has replaced the state.
   *
   * @param index the index of the snapshot's last entry
   * @param pairs the entire content of the store
   */
  public void restored(long index, List<KeyValue> pairs) {
    long bytes = 0;
    for (KeyValue pair : pairs) {
      bytes += pair.sizeBytes();
    }
    deliver(new MirrorUpdate.Restored(index, pairs), bytes);
  }

  private void deliver(MirrorUpdate update, long bytes) {
    boolean full;
    inboxLock.lock();
    try {
      inbox.add(update);
      inboxBytes += bytes;
      full = inboxBytes > settings.waitingBytesMax();
      arrived.signal();
    } finally {
      inboxLock.unlock();
    }
    if (full) {
      foldInbox();
    }
  }

  /**
   * Waits until the files reflect all updates that were reported before this call.
   *
   * @return false if the timeout elapses first
   */
  public boolean flush(long timeoutMillis) throws InterruptedException {
    long nanos = TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    inboxLock.lock();
    try {
      long ticket = ++flushesRequested;
      arrived.signal();
      while (flushesCompleted < ticket) {
        if (nanos <= 0 || !thread.isAlive()) {
          return false;
        }
        nanos = finished.awaitNanos(nanos);
      }
      return true;
    } finally {
      inboxLock.unlock();
    }
  }

  /** Writes any pending changes and stops. Idempotent. */
  @Override
  public void close() {
    inboxLock.lock();
    try {
      closing = true;
      arrived.signalAll();
      finished.signalAll();
    } finally {
      inboxLock.unlock();
    }
    Daemons.join(thread);
  }

  private void run() {
    long watchNanos = TimeUnit.MILLISECONDS.toNanos(settings.watchMillis());
    long nextLook = System.nanoTime() + watchNanos;
    boolean last = false;
    while (!last) {
      long ticket;
      inboxLock.lock();
      try {
        long wait = nextLook - System.nanoTime();
        while (inbox.isEmpty() && flushesRequested == flushesCompleted && !closing && wait > 0) {
          wait = arrived.awaitNanos(wait);
        }
        last = closing;
        ticket = flushesRequested;
      } catch (InterruptedException stop) {
        return;
      } finally {
        inboxLock.unlock();
      }
      long begun = System.nanoTime();
      try {
        if (begun >= nextLook) {
          checkForTampering();
          nextLook = System.nanoTime() + watchNanos;
        }
        foldInbox();
        write();
        warned = false;
        finish(ticket);
        sleep(Math.min(SLEEP_FACTOR * (System.nanoTime() - begun), SLEEP_NANOS_MAX));
      } catch (IOException failed) {
        if (!warned) {
          warnings.accept("Cannot write the mirror files (the store is not affected): " + failed);
          warned = true;
        }
        sleep(RETRY_NANOS);
      }
    }
  }

  private void finish(long ticket) {
    inboxLock.lock();
    try {
      flushesCompleted = ticket;
      finished.signalAll();
    } finally {
      inboxLock.unlock();
    }
  }

  private void sleep(long nanos) {
    inboxLock.lock();
    try {
      while (nanos > 0 && !closing) {
        nanos = finished.awaitNanos(nanos);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } finally {
      inboxLock.unlock();
    }
  }

  private void foldInbox() {
    foldLock.lock();
    try {
      List<MirrorUpdate> taken;
      inboxLock.lock();
      try {
        taken = inbox;
        inbox = new ArrayList<>();
        inboxBytes = 0;
      } finally {
        inboxLock.unlock();
      }
      for (MirrorUpdate update : taken) {
        mirrorState.fold(update);
      }
    } finally {
      foldLock.unlock();
    }
  }

  private void write() throws IOException {
    MirrorState.Changes changes;
    foldLock.lock();
    try {
      changes = mirrorState.changes(shownIndex);
    } finally {
      foldLock.unlock();
    }
    try {
      write(changes);
    } catch (IOException failed) {
      foldLock.lock();
      try {
        mirrorState.allChanged();
      } finally {
        foldLock.unlock();
      }
      throw failed;
    }
  }

  /** Writes the state last, so that no reader sees a value before its command is in the log. */
  private void write(MirrorState.Changes changes) throws IOException {
    if (changes.storage() != null) {
      storageFile.replace(changes.storage());
    }
    if (changes.log() != null) {
      logFile.replace(changes.log());
    }
    if (changes.state() != null) {
      shownFile.replace(text(changes.appliedIndex() + "\n"));
      stateFile.replace(changes.state());
      shownIndex = changes.appliedIndex();
    }
  }

  private static ByteBuffer text(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private void checkForTampering() throws IOException {
    for (AtomicFile file : List.of(logFile, storageFile, stateFile)) {
      String what = file.tampered();
      if (what != null) {
        warnings.accept(
            file.path().toAbsolutePath().normalize()
                + " was "
                + what
                + " by another process while this node was running (pid "
                + ProcessHandle.current().pid()
                + "). The file is only a view: the store is not affected, and the next "
                + "update rewrites it.");
      }
    }
  }

  /** Returns the number in a file, or 0 if the file is missing or invalid. */
  private static long number(Path path) throws IOException {
    try {
      return Files.exists(path) ? Long.parseLong(Files.readString(path).strip()) : 0;
    } catch (NumberFormatException foreign) {
      return 0;
    }
  }

  private static boolean holdsObject(Path path) throws IOException {
    try {
      if (Files.exists(path)) {
        JsonObjects.parse(Files.readString(path));
        return true;
      }
      return false;
    } catch (IllegalArgumentException | CharacterCodingException corrupt) {
      return false;
    }
  }
}
