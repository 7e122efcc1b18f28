package dev.balsa.server.lock;

import dev.balsa.kv.Change;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.watch.WatchRequest;
import dev.balsa.kv.watch.WatchResponse;
import dev.balsa.kv.watch.WatchSink;
import dev.balsa.kv.watch.WatchStream;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.RpcMethod;
import dev.balsa.server.watch.WatchLoop;
import dev.balsa.server.watch.WatchService;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Watches keys on behalf of a call, until a change or a compaction requires it to read them again.
 */
final class CallWatch implements WatchSink {
  private final Call call;
  private final Predicate<Change> until;
  private final Runnable reread;
  private final WatchLoop loop;
  private final WatchStream stream;
  private final List<Long> watchIds = new ArrayList<>();

  /**
   * Opens a stream that is closed with the call.
   *
   * @param until receives the changes in order, and returns true to stop the watch
   * @param reread runs after the watch has stopped, and may restart it
   */
  CallWatch(Call call, WatchService watches, Predicate<Change> until, Runnable reread) {
    this.call = call;
    this.until = until;
    this.reread = reread;
    loop = watches.loopOf(call);
    stream = loop.open(call, this);
    call.onReady(() -> {
      loop.refresh();
      stream.onReady();
    });
  }

  void start(long revision, KeyRange... ranges) {
    loop.refresh();
    for (KeyRange range : ranges) {
      watchIds.add(stream.create(WatchRequest.of(range, revision)));
    }
  }

  @Override
  public boolean isReady() {
    return call.method().type() == RpcMethod.Type.UNARY || call.isReady();
  }

  @Override
  public void send(WatchResponse response) {
    call.run(() -> {
      switch (response) {
        case WatchResponse.Events events when events.changes().stream().anyMatch(until) -> end();
        case WatchResponse.Compacted _ -> end();
        case WatchResponse.Rejected rejected ->
            call.reject(ApiError.of(ApiError.RESOURCE_EXHAUSTED, rejected.reason()));
        default -> {}
      }
    });
  }

  private void end() {
    watchIds.forEach(stream::cancel);
    watchIds.clear();
    call.executor().execute(() -> call.run(reread));
  }
}
