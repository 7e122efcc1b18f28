package dev.balsa.internal.grpc;

import dev.balsa.internal.remote.TransportException;
import dev.balsa.internal.remote.WatchReceiver;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.testing.Await;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/** Records the messages of a watch stream as text. */
final class WatchEvents implements WatchReceiver {
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  String next() {
    Await.until("the stream delivers a message", () -> !events.isEmpty());
    return events.remove();
  }

  @Override
  public void onCreated(long watchId, long revision) {
    events.add("created " + watchId);
  }

  @Override
  public void onRejected(String reason) {
    events.add("rejected " + reason);
  }

  @Override
  public void onChanges(long watchId, List<Change> changes, boolean fragment) {
    for (Change each : changes) {
      events.add(each.key().utf8() + ": " + text(each.before()) + " to " + text(each.after()));
    }
  }

  private static String text(@Nullable KeyValue pair) {
    return pair == null ? "none" : pair.value().utf8();
  }

  @Override
  public void onProgress(long watchId, long revision) {
    events.add("progress " + watchId);
  }

  @Override
  public void onCanceled(long watchId, long compactRevision, String reason) {
    events.add("canceled " + watchId);
  }

  @Override
  public void onClosed(RuntimeException failure) {
    events.add("closed " + (failure instanceof TransportException e ? e.kind() : failure));
  }
}
