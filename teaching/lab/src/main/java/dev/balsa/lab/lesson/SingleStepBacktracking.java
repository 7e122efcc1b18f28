package dev.balsa.lab.lesson;

import dev.balsa.core.Configuration;
import dev.balsa.core.Message;
import dev.balsa.node.Build;
import dev.balsa.node.NanoClock;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.Transport;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A transport decorator that makes a leader repair logs as in Figure 2: each rejected AppendEntries
 * decrements nextIndex by one. Thread-safe.
 */
public final class SingleStepBacktracking implements Transport {
  /*
   * A rejection carries a conflict hint that lets the leader skip entries (end of §5.3). This class
   * removes the hint. During the pause after a step, it rewrites rejections as responses to an
   * older request, which the leader treats only as proof that the follower is alive. The leader
   * then retries with its next heartbeat.
   */
  private static final long ANY_TERM = Long.MAX_VALUE;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final Transport transport;
  private final NanoClock clock;
  private final long pauseNanos;
  private final Map<Long, Long> steppedNanos = new ConcurrentHashMap<>();

  /**
   * Wraps a transport.
   *
   * @param pauseMillis the pause after each step, 0 to 60,000
   */
  public SingleStepBacktracking(Transport transport, long pauseMillis, NanoClock clock) {
    this.transport = transport;
    this.clock = clock;
    this.pauseNanos = pauseMillis * NANOS_PER_MILLI;
  }

  @Override
  public void start(Receiver receiver) {
    transport.start(
        new Receiver() {
          @Override
          public void received(long from, PeerMessage message) {
            receiver.received(from, changed(from, message));
          }

          @Override
          public void disconnected(long member) {
            receiver.disconnected(member);
          }

          @Override
          public void levelUnsupported(int level) {
            receiver.levelUnsupported(level);
          }
        });
  }

  @Override
  public void members(Configuration configuration) {
    transport.members(configuration);
  }

  private PeerMessage changed(long from, PeerMessage message) {
    return message instanceof PeerMessage.Consensus(Message.AppendEntriesResponse response)
            && !response.success()
        ? new PeerMessage.Consensus(changed(from, response))
        : message;
  }

  private Message changed(long from, Message.AppendEntriesResponse response) {
    long nowNanos = clock.nanos();
    Long before = steppedNanos.get(from);
    boolean steps = before == null || nowNanos - before >= pauseNanos;
    if (steps) {
      steppedNanos.put(from, nowNanos);
    }
    long prevLogIndex = steps ? response.prevLogIndex() : 0;
    return new Message.AppendEntriesResponse(
        response.from(),
        response.to(),
        response.term(),
        response.round(),
        false,
        prevLogIndex,
        0,
        ANY_TERM,
        Math.max(0, prevLogIndex - 1));
  }

  @Override
  public void send(long to, PeerMessage message) {
    transport.send(to, message);
  }

  @Override
  public boolean isConnected(long member) {
    return transport.isConnected(member);
  }

  @Override
  public @Nullable Build build(long member) {
    return transport.build(member);
  }

  @Override
  public void level(int level) {
    transport.level(level);
  }

  @Override
  public void close() {
    transport.close();
  }
}
