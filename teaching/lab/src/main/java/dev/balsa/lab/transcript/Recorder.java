package dev.balsa.lab.transcript;

import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Writes the transcript of one node on a dedicated thread. Thread-safe; callers never block on disk
 * I/O.
 *
 * <p>A transcript has no gaps. If the file is full or the queue overflows, the transcript ends with
 * a line that gives the reason.
 */
public final class Recorder implements AutoCloseable {
  /** The maximum number of queued turns. */
  static final int WAITING_TURNS_MAX = 50_000;

  /** The maximum size of queued entries, in bytes. */
  static final long WAITING_BYTES_MAX = 32L << 20;

  private record QueuedLine(long nanos, Line line, List<Effect> effects, long bytes) {}

  private final TranscriptFile file;
  private final Consumer<String> warnings;
  private final LinkedBlockingQueue<QueuedLine> waiting = new LinkedBlockingQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final Thread thread;
  private final long origin;
  private long latestNanos;
  private boolean ended;

  /**
   * Starts a new incarnation in the node's transcript.
   *
   * @param warnings receives a warning, on any thread, if the transcript ends early
   * @throws IOException if the file cannot be written
   */
  public Recorder(Path path, long bytesMax, Line.Start start, Consumer<String> warnings)
      throws IOException {
    this.warnings = warnings;
    this.file = TranscriptFile.open(path, bytesMax);
    this.latestNanos = start.nanos();
    this.origin = start.origin();
    this.ended = file.isFull();
    waiting.add(new QueuedLine(start.nanos(), start, List.of(), 0));
    this.thread = Thread.ofPlatform().name("transcript").daemon().start(this::run);
  }

  /**
   * Records a turn of the core.
   *
   * @param nowNanos the time of the turn; must not decrease
   */
  public synchronized void recordTurn(long nowNanos, List<Event> events, List<Effect> effects) {
    if (ended) {
      return;
    }
    long bytes = bytes(events);
    if (waiting.size() >= WAITING_TURNS_MAX || waitingBytes.get() + bytes > WAITING_BYTES_MAX) {
      end(nowNanos, Line.End.TOO_FAST);
      warnings.accept(
          "Stopped writing the transcript: events arrive faster than they can be written.");
      return;
    }
    add(nowNanos, new Line.Turn(nowNanos - latestNanos, events), effects, bytes);
  }

  private void add(long nanos, Line line, List<Effect> effects, long bytes) {
    latestNanos = nanos;
    waitingBytes.addAndGet(bytes);
    waiting.add(new QueuedLine(nanos, line, effects, bytes));
  }

  private void end(long nowNanos, String reason) {
    if (!ended) {
      ended = true;
      add(nowNanos, new Line.End(nowNanos - latestNanos, reason), List.of(), 0);
    }
  }

  private static long bytes(List<Event> events) {
    long bytes = 0;
    for (int i = 0; i < events.size(); i++) {
      switch (events.get(i)) {
        case Event.Received(Message.AppendEntries request) ->
            bytes += Entry.sizeBytes(request.entries());
        case Event.Propose proposal ->
            bytes += proposal.commands().stream().mapToLong(each -> each.length()).sum();
        case Event.LogRead read -> bytes += Entry.sizeBytes(read.entries());
        default -> {}
      }
    }
    return bytes;
  }

  private void run() {
    List<QueuedLine> pieces = new ArrayList<>();
    try (file) {
      boolean going = !file.isFull();
      while (going) {
        pieces.add(waiting.take());
        waiting.drainTo(pieces);
        for (int i = 0; i < pieces.size() && going; i++) {
          QueuedLine piece = pieces.get(i);
          waitingBytes.addAndGet(-piece.bytes());
          going = file.add(piece.line(), piece.effects());
        }
        pieces.clear();
        file.write();
      }
      if (file.isFull()) {
        full();
      }
    } catch (IOException failed) {
      warnings.accept("Stopped writing the transcript (the node keeps running): " + failed);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  private void full() {
    synchronized (this) {
      ended = true;
    }
    waiting.clear();
    warnings.accept(file.fullMessage());
  }

  /** Writes the queued lines and closes the transcript. Idempotent. */
  @Override
  public void close() {
    synchronized (this) {
      end(Math.max(System.nanoTime() - origin, latestNanos), Line.End.STOPPED);
    }
    try {
      thread.join();
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
