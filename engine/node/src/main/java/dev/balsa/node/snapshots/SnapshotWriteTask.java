package dev.balsa.node.snapshots;

import dev.balsa.log.Uninterruptibly;
import dev.balsa.log.snapshots.SnapshotWriter;
import dev.balsa.log.snapshots.Snapshots;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.node.agents.SnapshotterMessage;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Writes one snapshot of this member's state (§7), either on a separate thread or within a turn.
 * The snapshotter starts it, collects its result, and may cancel it. Exactly one of the {@code
 * write…} methods is called, once, on any thread.
 */
final class SnapshotWriteTask {
  /*
   * Cancellation waits until the write has stopped, because the data directory may afterward have a
   * new owner that writes a temporary file with the same name.
   *
   * The file is synced periodically during the write. Otherwise the final sync would flush
   * everything at once, and on some file systems a log sync would have to wait for all of it.
   */
  private enum Progress {
    PENDING,
    RUNNING,
    DONE
  }

  private final SnapshotterMessage.Take take;
  private final @Nullable FileList files;
  private final Snapshots snapshots;
  private final long bytesPerSecond;
  private final Runnable onDone;
  private final AtomicReference<Progress> progress = new AtomicReference<>(Progress.PENDING);
  private final CountDownLatch done = new CountDownLatch(1);
  private final CountDownLatch canceled = new CountDownLatch(1);
  private @Nullable Throwable failure;

  /**
   * Creates the task without starting it.
   *
   * @param files the durable files of the snapshot, or null if it has none
   * @param bytesPerSecond the rate of a throttled write
   * @param onDone called on the writing thread when a throttled write finishes
   */
  SnapshotWriteTask(
      SnapshotterMessage.Take take,
      @Nullable FileList files,
      Snapshots snapshots,
      long bytesPerSecond,
      Runnable onDone) {
    this.take = take;
    this.files = files;
    this.snapshots = snapshots;
    this.bytesPerSecond = bytesPerSecond;
    this.onDone = onDone;
  }

  /** Returns the frozen state to write. */
  SnapshotterMessage.Take take() {
    return take;
  }

  /** Writes the snapshot without throttling. */
  void writeUnthrottled() {
    write(writer -> writer);
  }

  /**
   * Writes and syncs the snapshot in throttled chunks, leaving disk and CPU capacity for other
   * work.
   */
  void writeThrottled() {
    write(writer ->
        new ThrottledOutputStream(
            writer,
            bytesPerSecond,
            System::nanoTime,
            untilNanos -> {
              writer.sync();
              pause(untilNanos - System.nanoTime());
            }));
    onDone.run();
  }

  private void write(Function<SnapshotWriter, OutputStream> way) {
    if (!progress.compareAndSet(Progress.PENDING, Progress.RUNNING)) {
      return;
    }
    try (SnapshotWriter writer = snapshots.create(take.meta(), take.mayUseReserve(), files)) {
      take.state().writeTo(way.apply(writer));
      writer.commit();
    } catch (Throwable thrown) {
      failure = thrown;
    } finally {
      progress.set(Progress.DONE);
      done.countDown();
    }
  }

  /** Waits until the next chunk is due. Throws if the write was canceled. */
  private void pause(long nanos) throws IOException {
    try {
      if (canceled.await(nanos, TimeUnit.NANOSECONDS)) {
        throw new IOException("the snapshot was canceled because the node is stopping");
      }
    } catch (InterruptedException fromState) {
      // Only the state machine can interrupt this thread, and a shorter pause is harmless.
    }
  }

  /** Returns whether the write has finished, successfully or not. */
  boolean isDone() {
    return done.getCount() == 0;
  }

  /**
   * Returns normally if the snapshot was written.
   *
   * @throws IOException if the disk or the state threw it; other exceptions from the state are
   *     rethrown unchanged
   */
  void result() throws IOException {
    Throwable thrown = failure;
    switch (thrown) {
      case null -> {}
      case IOException failed -> throw failed;
      case RuntimeException failed -> throw failed;
      case Error failed -> throw failed;
      default -> throw new IllegalStateException("cannot write the state", thrown);
    }
  }

  /** Cancels the write and waits for it to stop. */
  void cancel() {
    canceled.countDown();
    if (progress.compareAndSet(Progress.PENDING, Progress.DONE)) {
      done.countDown();
    }
    Uninterruptibly.await(() -> {
      done.await();
      return true;
    });
  }
}
