package dev.balsa.node.snapshots;

import dev.balsa.log.snapshots.SnapshotWriter;
import dev.balsa.log.snapshots.Snapshots;
import dev.balsa.node.turns.SnapshotMail;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes one snapshot of this member's own state (§7), on a thread of its own or within a turn. The
 * snapshotter starts it, reads its result, and may cancel it. One of the {@code write…} methods is
 * called, once, by any thread.
 */
final class SnapshotWriting {
  /*
   * The method that cancels the writing waits until it has ended. After that, the data directory
   * may have a new owner, which may write a draft with the same name.
   *
   * The file is synced at intervals while it is written. Otherwise the sync at the end would write
   * everything at once, and on some file systems a sync of the log waits for all of it.
   */
  private enum Progress {
    WAITS,
    GOES_ON,
    OVER
  }

  private final SnapshotMail.Take take;
  private final Snapshots snapshots;
  private final long bytesPerSecond;
  private final Runnable whenOver;
  private final AtomicReference<Progress> progress = new AtomicReference<>(Progress.WAITS);
  private final CountDownLatch over = new CountDownLatch(1);
  private final CountDownLatch givenUp = new CountDownLatch(1);
  private @Nullable Throwable failure;

  /**
   * Creates it without writing yet.
   *
   * @param bytesPerSecond rate of the slow way
   * @param whenOver called at the end of the slow way, by the writing thread
   */
  SnapshotWriting(
      SnapshotMail.Take take, Snapshots snapshots, long bytesPerSecond, Runnable whenOver) {
    this.take = take;
    this.snapshots = snapshots;
    this.bytesPerSecond = bytesPerSecond;
    this.whenOver = whenOver;
  }

  /** The frozen state to write. */
  SnapshotMail.Take take() {
    return take;
  }

  /** Writes without pauses. */
  void writeAtOnce() {
    write(writer -> writer);
  }

  /**
   * Writes and syncs one piece after the other with pauses, so that disk and processors stay free
   * for other work.
   */
  void writeSlowly() {
    write(writer ->
        new ThrottledOutputStream(
            writer,
            bytesPerSecond,
            System::nanoTime,
            untilNanos -> {
              writer.sync();
              pause(untilNanos - System.nanoTime());
            }));
    whenOver.run();
  }

  private void write(Function<SnapshotWriter, OutputStream> way) {
    if (!progress.compareAndSet(Progress.WAITS, Progress.GOES_ON)) {
      return;
    }
    try (SnapshotWriter writer = snapshots.create(take.meta())) {
      take.state().writeTo(way.apply(writer));
      writer.commit();
    } catch (Throwable thrown) {
      failure = thrown;
    } finally {
      progress.set(Progress.OVER);
      over.countDown();
    }
  }

  /** Waits until the next piece. Throws if the writing was cancelled. */
  private void pause(long nanos) throws IOException {
    try {
      if (givenUp.await(nanos, TimeUnit.NANOSECONDS)) {
        throw new IOException("the snapshot was cancelled, because the node stops");
      }
    } catch (InterruptedException fromState) {
      // Only the state machine's own code can interrupt this thread; a shorter pause does no harm.
    }
  }

  /** Whether the writing has ended, with or without success. */
  boolean isOver() {
    return over.getCount() == 0;
  }

  /**
   * Returns if the snapshot was written.
   *
   * @throws IOException if the disk or the state threw one; other exceptions of the state are
   *     thrown unchanged
   */
  void result() throws IOException {
    Throwable thrown = failure;
    switch (thrown) {
      case null -> {}
      case IOException failed -> throw failed;
      case RuntimeException failed -> throw failed;
      case Error failed -> throw failed;
      default -> throw new IllegalStateException("the state cannot be written", thrown);
    }
  }

  /** Cancels the writing, and waits until it has ended. */
  void giveUp() {
    givenUp.countDown();
    if (progress.compareAndSet(Progress.WAITS, Progress.OVER)) {
      over.countDown();
    }
    boolean interrupted = false;
    while (true) {
      try {
        over.await();
        break;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
