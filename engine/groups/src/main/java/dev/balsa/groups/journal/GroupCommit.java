package dev.balsa.groups.journal;

import dev.balsa.log.DiskFullException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Batches the commits of many threads. Threads that arrive during a commit wait, and one of them
 * then commits for all. Thread-safe.
 */
final class GroupCommit {
  /** The request of one thread. */
  static final class Ticket {
    private final JournaledFile file;
    private final List<byte[]> records;
    private boolean done;
    private @Nullable IOException failure;

    /**
     * Creates a request.
     *
     * @param records the records to write atomically
     */
    Ticket(JournaledFile file, List<byte[]> records) {
      this.file = file;
      this.records = records;
    }

    JournaledFile file() {
      return file;
    }

    List<byte[]> records() {
      return records;
    }
  }

  /** Commits a batch of requests. Called by one thread at a time. */
  @FunctionalInterface
  interface Work {
    /** Makes all the requests durable. */
    void commit(List<Ticket> tickets) throws IOException;
  }

  /** Work that must not run during a commit. */
  @FunctionalInterface
  interface ExclusiveTask {
    void run() throws IOException;
  }

  private final Work work;
  private final Object lock = new Object();
  private List<Ticket> waiting = new ArrayList<>();
  private boolean busy;

  GroupCommit(Work work) {
    this.work = work;
  }

  /**
   * Blocks until the request is durable.
   *
   * @throws IOException if the commit fails
   */
  void commit(Ticket ticket) throws IOException {
    List<Ticket> all;
    synchronized (lock) {
      waiting.add(ticket);
      while (busy && !ticket.done) {
        await();
      }
      if (ticket.done) {
        throwIfFailed(ticket);
        return;
      }
      busy = true;
      all = waiting;
      waiting = new ArrayList<>();
    }
    IOException failure = new IOException("journal commit was aborted");
    boolean done = false;
    try {
      work.commit(all);
      done = true;
    } catch (IOException e) {
      failure = e;
      throw e;
    } finally {
      end(all, done ? null : failure);
    }
  }

  /** Runs a task while no commit is in progress. */
  void runExclusively(ExclusiveTask task) throws IOException {
    synchronized (lock) {
      while (busy) {
        await();
      }
      busy = true;
    }
    try {
      task.run();
    } finally {
      end(List.of(), null);
    }
  }

  private void end(List<Ticket> all, @Nullable IOException failure) {
    synchronized (lock) {
      busy = false;
      for (Ticket each : all) {
        each.done = true;
        each.failure = failure;
      }
      lock.notifyAll();
    }
  }

  /** Defers interrupts, because an interrupted thread must not use files. */
  private void await() {
    boolean interrupted = false;
    while (true) {
      try {
        lock.wait();
        break;
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static void throwIfFailed(Ticket ticket) throws IOException {
    IOException failure = ticket.failure;
    if (failure instanceof DiskFullException full) {
      throw new DiskFullException(String.valueOf(full.getMessage()), full);
    }
    if (failure != null) {
      throw new IOException(failure.getMessage(), failure);
    }
  }
}
