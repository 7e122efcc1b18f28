package dev.balsa.node.driver;

import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import dev.balsa.core.Settings;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.DiskFullException;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.Counter;
import dev.balsa.node.NanoClock;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.Transport;
import dev.balsa.node.agents.Agent;
import dev.balsa.node.agents.ConsensusMessage;
import dev.balsa.node.agents.Lifecycle;
import dev.balsa.node.agents.Mailbox;
import dev.balsa.node.agents.NodeContext;
import dev.balsa.node.agents.Observers;
import dev.balsa.node.agents.ReadFailures;
import dev.balsa.node.agents.UnsyncedEntries;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Writes to the log with group commit: all entries that arrive during one sync are written together
 * with the next. Batches grow as the disk slows down, so there is no timer to tune.
 */
final class LogWriter implements Agent {
  /*
   * Messages that acknowledge a durable write are sent from here directly after the sync, bypassing
   * the consensus loop.
   *
   * A disk error stops the node (rule D5). After a failed sync the disk's content is unknown, so no
   * later write may be acknowledged, and a retry would only hide the error. A full disk is
   * recoverable if it is detected before a sync: writes that do not fit stay here unacknowledged
   * and are retried periodically. The core is notified early, while there is still space for terms,
   * votes and in-flight entries, and then accepts only entries that fit.
   *
   * Log reads run after the writes of their batch, so the result may contain newer entries than the
   * log had at the time of the request. The core always checks the term before the first entry.
   */
  /** The number of election timeouts between write attempts while the disk is full. */
  private static final long PAUSE_TIMEOUTS = 2;

  /**
   * Entries may use 1/SPARE_PART of the remaining space. The rest is reserved for terms, votes and
   * frames.
   */
  private static final int SPARE_PART = 4;

  private static final System.Logger LOGGER = AsyncLogger.of(LogWriter.class);

  private final SegmentedLog log;
  private final Mailbox<Effect.ToLog> inbox;
  private final Mailbox<ConsensusMessage> consensus;
  private final Transport transport;
  private final Observers observers;
  private final NanoClock clock;
  private final Lifecycle lifecycle;
  private final UnsyncedEntries unsyncedEntries;
  private final long pauseNanos;
  private final Consumer<List<Entry>> beforeAppend;
  private final List<Effect.ToLog> batch = new ArrayList<>();
  private final List<Effect.Persist> unsynced = new ArrayList<>();
  private final ReadFailures readFailures = new ReadFailures();
  private boolean full;
  private boolean stuck;
  private boolean compacted;
  private long retryAtNanos;

  /**
   * Creates a writer for the given log.
   *
   * @param pauseNanos the retry interval while the disk is full
   * @param beforeAppend called with the entries of each write, which it can prevent by throwing
   */
  LogWriter(
      SegmentedLog log, NodeContext context, long pauseNanos, Consumer<List<Entry>> beforeAppend) {
    this.beforeAppend = beforeAppend;
    this.log = log;
    this.inbox = context.mailboxes().logWriter();
    this.consensus = context.mailboxes().consensus();
    this.transport = context.transport();
    this.observers = context.observers();
    this.clock = context.clock();
    this.lifecycle = context.lifecycle();
    this.unsyncedEntries = context.unsynced();
    this.pauseNanos = pauseNanos;
    reportDiskSpace(log.isFull());
  }

  /** Returns the retry interval for a full disk. */
  public static long pauseNanos(Settings settings) {
    return PAUSE_TIMEOUTS * settings.electionTimeoutMillis() * 1_000_000L;
  }

  /**
   * Writes the queued entries.
   *
   * @throws UncheckedIOException if the disk fails, in which case no write in the batch is
   *     acknowledged
   */
  @Override
  public int doWork() {
    int done = inbox.drain(batch);
    boolean again = full && clock.nanos() >= retryAtNanos;
    if (done == 0 && !again) {
      return 0;
    }
    try {
      append();
      if (again) {
        retryAtNanos = clock.nanos() + pauseNanos;
        log.tryAllocate();
        stuck &= log.appendableBytes() == 0;
      }
      if (!stuck) {
        write();
      }
      read();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write or read the log: " + e.getMessage(), e);
    }
    batch.clear();
    return Math.max(done, 1);
  }

  private void append() throws IOException {
    for (int i = 0; i < batch.size(); i++) {
      if (batch.get(i) instanceof Effect.Persist write) {
        if (write.hardState() != null || write.start() != null || !write.entries().isEmpty()) {
          beforeAppend.accept(write.entries());
          log.append(write.hardState(), write.start(), write.entries());
        }
        unsynced.add(write);
        compacted |= write.start() != null;
      }
    }
  }

  private void write() throws IOException {
    if (!unsynced.isEmpty()) {
      try {
        long startNanos = clock.nanos();
        log.sync();
        long syncNanos = clock.nanos() - startNanos;
        observers.timings().logSyncs().record(syncNanos);
        long earlierBytes = observers.count(Counter.LOG_BYTES);
        acknowledge();
        long bytes = observers.count(Counter.LOG_BYTES) - earlierBytes;
        observers.timings().syncLatency().record(bytes, syncNanos);
      } catch (DiskFullException noSpace) {
        stuck = true;
      }
    }
    if (compacted && full) {
      log.tryAllocate();
    }
    compacted = false;
    reportDiskSpace(stuck || log.isFull());
  }

  private void acknowledge() {
    for (int i = 0; i < unsynced.size(); i++) {
      Effect.Persist write = unsynced.get(i);
      observers.persisted(write);
      for (Message message : write.thenSend()) {
        transport.send(message.to(), new PeerMessage.Consensus(message));
      }
    }
    consensus.add(new ConsensusMessage.Done(new Event.Persisted(unsynced.getLast().sequence())));
    unsynced.clear();
  }

  private void reportDiskSpace(boolean fullNow) {
    if (fullNow) {
      long spareBytes = stuck ? 0 : log.appendableBytes() / SPARE_PART;
      consensus.add(new ConsensusMessage.Done(new Event.DiskFull(spareBytes)));
    } else if (full) {
      consensus.add(new ConsensusMessage.Done(new Event.DiskHasRoom()));
    }
    if (fullNow == full) {
      return;
    }
    full = fullNow;
    retryAtNanos = clock.nanos() + pauseNanos;
    observers.diskFull(full);
  }

  private void read() throws IOException {
    for (int i = 0; i < batch.size(); i++) {
      if (batch.get(i) instanceof Effect.ReadLog read) {
        List<Entry> entries = List.of();
        try {
          entries = log.read(read.fromIndex(), read.bytesMax());
        } catch (IOException e) {
          // After an empty result, the core asks again in a later round of heartbeats.
          readFailures.tolerate("the log for a follower", e, clock.nanos());
        }
        consensus.add(
            new ConsensusMessage.Done(new Event.LogRead(read.to(), read.fromIndex(), entries)));
      }
    }
  }

  @Override
  public boolean hasWork() {
    return inbox.hasMessages();
  }

  @Override
  public long deadlineNanos() {
    return full ? retryAtNanos : Long.MAX_VALUE;
  }

  /**
   * Discards the queued writes, none of which this member has acknowledged. A leader that has
   * applied some of them and stops normally writes them first, so that a backup of its directory
   * has all that it applied.
   */
  @Override
  public void close() {
    batch.clear();
    batch.addAll(inbox.close());
    if (lifecycle.phase() == NodeStatus.Phase.STOPPED && unsyncedEntries.anyApplied()) {
      try {
        append();
        log.sync();
      } catch (IOException | UncheckedIOException e) {
        LOGGER.log(
            System.Logger.Level.WARNING,
            "cannot write the last applied entries, which a majority has: " + e.getMessage());
      }
    }
  }
}
