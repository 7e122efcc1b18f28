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
 * Writes the transcript of one node, on a thread of its own. Safe for use by many threads; callers
 * never wait for the disk.
 *
 * <p>A transcript has no gaps: when the file is full, or there are too many events to write, it
 * ends with a line that says so.
 */
public final class Recorder implements AutoCloseable {
  /** Turns that may wait for the disk. */
  static final int WAITING_TURNS_MAX = 50_000;

  /** Bytes of entries that may wait for the disk. */
  static final long WAITING_BYTES_MAX = 32L << 20;

  private record Piece(long nanos, Line line, List<Effect> effects, long bytes) {}

  private final TranscriptFile file;
  private final Consumer<String> complaints;
  private final LinkedBlockingQueue<Piece> waiting = new LinkedBlockingQueue<>();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final Thread thread;
  private final long origin;
  private long latestNanos;
  private boolean ended;

  /**
   * Begins another incarnation of the node in its transcript.
   *
   * @param complaints gets one line, on any thread, when the transcript ends early
   * @throws IOException if the file cannot be written
   */
  public Recorder(Path path, long bytesMax, Line.Start start, Consumer<String> complaints)
      throws IOException {
    this.complaints = complaints;
    this.file = TranscriptFile.open(path, bytesMax);
    this.latestNanos = start.nanos();
    this.origin = start.origin();
    this.ended = file.isFull();
    waiting.add(new Piece(start.nanos(), start, List.of(), 0));
    this.thread = Thread.ofPlatform().name("transcript").daemon().start(this::run);
  }

  /**
   * Writes down a turn of the core.
   *
   * @param nowNanos never less than before
   */
  public synchronized void turned(long nowNanos, List<Event> events, List<Effect> effects) {
    if (ended) {
      return;
    }
    long bytes = bytes(events);
    if (waiting.size() >= WAITING_TURNS_MAX || waitingBytes.get() + bytes > WAITING_BYTES_MAX) {
      end(nowNanos, Line.End.TOO_FAST);
      complaints.accept("The transcript of this node ends here: more happens than can be written.");
      return;
    }
    add(nowNanos, new Line.Turn(nowNanos - latestNanos, events), effects, bytes);
  }

  private void add(long nanos, Line line, List<Effect> effects, long bytes) {
    latestNanos = nanos;
    waitingBytes.addAndGet(bytes);
    waiting.add(new Piece(nanos, line, effects, bytes));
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
    List<Piece> pieces = new ArrayList<>();
    try (file) {
      boolean going = !file.isFull();
      while (going) {
        pieces.add(waiting.take());
        waiting.drainTo(pieces);
        for (int i = 0; i < pieces.size() && going; i++) {
          Piece piece = pieces.get(i);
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
      complaints.accept("The transcript of this node ends here, the node goes on: " + failed);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    }
  }

  private void full() {
    synchronized (this) {
      ended = true;
    }
    waiting.clear();
    complaints.accept(file.isFullMessage());
  }

  /** Writes the waiting lines and ends the transcript. Idempotent. */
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
