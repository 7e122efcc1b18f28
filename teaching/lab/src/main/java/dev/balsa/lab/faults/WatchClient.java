package dev.balsa.lab.faults;

import dev.balsa.core.Bytes;
import dev.balsa.etcd.kv.Event;
import dev.balsa.etcd.rpc.WatchProgressRequest;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.etcd.rpc.WatchResponse;
import dev.balsa.lab.faults.Observations.KeyEvent;
import dev.balsa.lab.faults.Observations.WatchAnswer;
import dev.balsa.server.client.GrpcClient;
import dev.balsa.server.client.GrpcStream;
import dev.balsa.server.rpc.Protos;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Watches all keys from the first revision on, and resumes on any member. For one thread. */
final class WatchClient {
  private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(100);

  private final Observations seen;
  private final Queue<WatchAnswer> answers = new ConcurrentLinkedQueue<>();
  private long revision = 1;

  WatchClient(Observations seen) {
    this.seen = seen;
  }

  Queue<WatchAnswer> answers() {
    return answers;
  }

  /**
   * Watches on one member for some time, or up to a revision. Asks for progress as Kubernetes does.
   */
  void watch(GrpcClient member, Duration time, long lastRevision) {
    long end = System.nanoTime() + time.toNanos();
    try (GrpcStream<WatchResponse> stream =
        member.open("etcdserverpb.Watch/Watch", WatchResponse.getDefaultInstance())) {
      WatchRequest.Builder create = WatchRequest.newBuilder();
      var zero = Protos.bytes(Bytes.wrap(new byte[1]));
      create
          .getCreateRequestBuilder()
          .setKey(zero)
          .setRangeEnd(zero)
          .setStartRevision(revision + 1);
      stream.send(create.build());
      long nextProgress = System.nanoTime();
      while (revision < lastRevision && System.nanoTime() < end && !stream.hasEnded()) {
        if (System.nanoTime() >= nextProgress) {
          stream.send(
              WatchRequest.newBuilder()
                  .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                  .build());
          nextProgress = System.nanoTime() + PROGRESS_INTERVAL.toNanos();
        }
        WatchResponse answer = stream.next(PROGRESS_INTERVAL);
        if (answer != null && answer.getCanceled()) {
          throw new IllegalStateException(
              "a member has canceled a watch: "
                  + answer.getCancelReason()
                  + ", compacted at "
                  + answer.getCompactRevision());
        }
        if (answer != null && !answer.getCreated()) {
          record(answer);
        }
      }
    }
  }

  private void record(WatchResponse answer) {
    List<KeyEvent> events = new ArrayList<>();
    for (Event event : answer.getEventsList()) {
      String key = event.getKv().getKey().toStringUtf8();
      events.add(
          new KeyEvent(
              event.getKv().getModRevision(), key, event.getKv().getValue().toStringUtf8()));
      if (event.getType() == Event.EventType.DELETE) {
        seen.gone(key, System.nanoTime());
      }
    }
    revision = events.isEmpty() ? answer.getHeader().getRevision() : events.getLast().revision();
    answers.add(new WatchAnswer(events, revision));
  }
}
