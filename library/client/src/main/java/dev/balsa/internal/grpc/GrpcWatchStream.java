package dev.balsa.internal.grpc;

import dev.balsa.etcd.client.AsyncStream;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.WatchCancelRequest;
import dev.balsa.etcd.rpc.WatchCreateRequest;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.etcd.rpc.WatchResponse;
import dev.balsa.internal.remote.ClientTransport;
import dev.balsa.internal.remote.TransportException;
import dev.balsa.internal.remote.WatchReceiver;
import dev.balsa.kv.requests.KvError;
import io.grpc.SynchronizationContext;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One {@code Watch} call. It reads the next message only when the previous one is delivered. */
final class GrpcWatchStream implements ClientTransport.WatchStream {
  private final EtcdClient client;
  private final WatchReceiver receiver;
  private final Consumer<WatchResponse> checkCluster;
  private final Runnable onProxy;
  private final Executor background;
  private final AsyncStream<WatchRequest> stream;
  private final Queue<WatchCreateRequest> unanswered = new ConcurrentLinkedQueue<>();

  /** Serializes the calls of the receiver without a lock, and guards {@link #ended}. */
  private final SynchronizationContext deliveries =
      new SynchronizationContext((thread, failure) -> end(failure));

  private boolean ended;

  /**
   * Opens the stream.
   *
   * @param checkCluster throws if a message comes from another cluster
   * @param onProxy runs if the server ignores the requested ID of a watcher, as etcd's proxy does
   * @param background reports the end of the stream, because gRPC may do so within {@link #close}
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The callback reports the failure.
  GrpcWatchStream(
      EtcdClient client,
      WatchReceiver receiver,
      Consumer<WatchResponse> checkCluster,
      Runnable onProxy,
      Executor background) {
    this.client = client;
    this.receiver = receiver;
    this.checkCluster = checkCluster;
    this.onProxy = onProxy;
    this.background = background;
    stream = client.streamAsync(Rpc.WATCH, response -> deliver(() -> onResponse(response)));
    stream
        .completion()
        .whenComplete((done, failure) ->
            end(failure == null ? ClientException.unavailable("the watch stream ended") : failure));
    stream.request(1);
  }

  @Override
  public void create(dev.balsa.kv.watch.WatchRequest request) {
    WatchCreateRequest create = EtcdRequests.watch(request);
    synchronized (stream) {
      unanswered.add(create);
      stream.send(WatchRequest.newBuilder().setCreateRequest(create).build());
    }
  }

  @Override
  public void cancel(long watchId) {
    var cancel = WatchCancelRequest.newBuilder().setWatchId(watchId);
    stream.send(WatchRequest.newBuilder().setCancelRequest(cancel).build());
  }

  @Override
  public void close() {
    stream.close();
  }

  /** Ends the stream with a failure, unless it has ended. No further message is delivered. */
  void end(Throwable failure) {
    background.execute(() ->
        deliver(() -> {
          ended = true;
          stream.close();
          receiver.onClosed(CallFailures.convert(failure));
        }));
  }

  private void deliver(Runnable delivery) {
    deliveries.execute(() -> {
      if (!ended) {
        delivery.run();
      }
    });
  }

  private void onResponse(WatchResponse response) {
    checkCluster.accept(response);
    long id = response.getWatchId();
    long revision = response.getHeader().getRevision();
    if (response.getCreated()) {
      WatchCreateRequest request = unanswered.remove();
      if (!response.getCanceled() && id != request.getWatchId()) {
        onProxy.run();
        return;
      } else if (!response.getCanceled()) {
        receiver.onCreated(id, revision);
      } else if (mayBeCausedByToken(response.getCancelReason())) {
        checkPermission(request, response.getCancelReason());
        return;
      } else {
        receiver.onRejected(response.getCancelReason());
      }
    } else if (response.getCanceled()) {
      receiver.onCanceled(id, response.getCompactRevision(), response.getCancelReason());
    } else if (response.getEventsCount() == 0) {
      receiver.onProgress(id, revision);
    } else {
      receiver.onChanges(
          id, EtcdResponses.changes(response.getEventsList()), response.getFragment());
    }
    stream.request(1);
  }

  private static boolean mayBeCausedByToken(String reason) {
    return Stream.of(
            KvError.PERMISSION_DENIED,
            KvError.INVALID_AUTH_TOKEN,
            KvError.AUTH_OLD_REVISION,
            KvError.USER_EMPTY)
        .anyMatch(error -> reason.endsWith(error.text()));
  }

  /**
   * Finds out why a watcher was rejected, by reading its range. A stream keeps the token with which
   * it was opened, and etcd 3.4 reports an expired one as "permission denied". A unary call renews
   * the token, so if the read is allowed, a new stream will be too.
   */
  @SuppressWarnings("FutureReturnValueIgnored") // The callback handles the failure.
  private void checkPermission(WatchCreateRequest request, String reason) {
    RangeRequest read =
        RangeRequest.newBuilder()
            .setKey(request.getKey())
            .setRangeEnd(request.getRangeEnd())
            .setSerializable(true)
            .setCountOnly(true)
            .build();
    client
        .callAsync(Rpc.RANGE, read)
        .whenComplete((allowed, failure) -> {
          if (failure instanceof ClientException.Rejected rejected
              && !rejected.reason().equals(KvError.AUTH_FAILED.text())) {
            deliver(() -> {
              receiver.onRejected(reason);
              stream.request(1);
            });
          } else {
            end(
                new TransportException(
                    TransportException.Kind.NOT_SENT, "the stream's token has expired", failure));
          }
        });
  }
}
