package dev.balsa.node.statefiles;

import dev.balsa.core.Bytes;
import dev.balsa.node.FileJob;
import dev.balsa.node.PeerMessage;
import dev.balsa.node.Transport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the queries of a job to the other members. It stays with a member for as long as that
 * member has answers, and gives up when none has. Confined to the snapshotter's thread.
 */
final class PartFetch {
  /** Each member is asked twice, because a message may be lost. */
  private static final int ROUNDS = 2;

  private final FileJob job;
  private final List<Long> others;
  private final Transport transport;
  private final long timeoutNanos;
  private @Nullable Bytes query;
  private int position;
  private int refusals;
  private long deadlineNanos = Long.MAX_VALUE;

  PartFetch(FileJob job, List<Long> others, Transport transport, long timeoutNanos) {
    this.job = job;
    this.others = others;
    this.transport = transport;
    this.timeoutNanos = timeoutNanos;
  }

  /** Called after each step of the job. */
  void stepped(long nowNanos) {
    query = job.query();
    refusals = 0;
    send(nowNanos);
  }

  boolean isWaiting() {
    return query != null && !hasFailed();
  }

  boolean hasFailed() {
    return query != null && refusals >= ROUNDS * others.size();
  }

  void answered(long from, PeerMessage.RepairResponse response, long nowNanos) {
    if (query == null || hasFailed() || !response.query().equals(query)) {
      return;
    }
    if (response.part().length() > 0 && job.accept(response.part())) {
      query = null;
    } else if (from == others.get(position)) {
      askNext(nowNanos);
    }
  }

  void expire(long nowNanos) {
    if (nowNanos >= deadlineNanos()) {
      askNext(nowNanos);
    }
  }

  long deadlineNanos() {
    return isWaiting() ? deadlineNanos : Long.MAX_VALUE;
  }

  private void askNext(long nowNanos) {
    refusals++;
    position = (position + 1) % others.size();
    send(nowNanos);
  }

  private void send(long nowNanos) {
    if (query != null && !hasFailed()) {
      transport.send(others.get(position), new PeerMessage.RepairRequest(0, query));
      deadlineNanos = nowNanos + timeoutNanos;
    }
  }
}
