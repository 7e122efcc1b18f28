package dev.balsa.etcd.client;

import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A streaming call that passes responses to a callback, but only as many as were {@linkplain
 * #request requested}. It stays with one endpoint. Thread-safe.
 *
 * @param <Q> the request type
 */
public final class AsyncStream<Q extends Message> implements AutoCloseable {
  private final ClientCall<Q, ?> call;
  private final CompletableFuture<Void> completion = new CompletableFuture<>();
  private volatile boolean closed;

  <R extends Message> AsyncStream(EtcdClient client, Rpc<Q, R> rpc, Consumer<R> receiver) {
    Endpoint endpoint = client.endpoints.inOrder().getFirst();
    CallAttempt attempt = new CallAttempt(endpoint, rpc, false);
    Metadata headers = client.headers(rpc);
    String token = headers.get(Headers.TOKEN);
    ClientCall.Listener<R> listener =
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(R response) {
            receiver.accept(response);
          }

          @Override
          public void onClose(Status status, Metadata trailers) {
            if (status.isOk()) {
              completion.complete(null);
              return;
            }
            ClientException failure = attempt.failure(status, trailers);
            if (failure instanceof ClientException.NotDone && !closed) {
              client.endpoints.callFailed(endpoint, failure);
            }
            if (client.settings.singleConnection() && client.needsLogin(rpc, failure)) {
              failAfter(client.renewToken(token, client.settings.requestTimeout()));
            } else {
              completion.completeExceptionally(failure);
            }
          }
        };
    // The caller needs a started call, so this cannot wait. At worst, it gets the previous error.
    endpoint.endBackoff(() -> {});
    // The caller may be serving a gRPC request, whose end or deadline would cancel the stream.
    Context previous = Context.ROOT.attach();
    try {
      call = endpoint.start(rpc.descriptor(), attempt.options(), headers, listener);
    } finally {
      Context.ROOT.detach(previous);
    }
    endpoint.add(this);
  }

  /** A stream cannot change its token, but the next one will have a valid one. */
  @SuppressWarnings("FutureReturnValueIgnored") // The callback completes the stream either way.
  private void failAfter(CompletableFuture<?> login) {
    login.whenComplete((done, failure) ->
        completion.completeExceptionally(
            failure == null ? ClientException.unavailable("the token has expired") : failure));
  }

  /** Allows this many more responses to reach the callback. */
  public void request(int responses) {
    call.request(responses);
  }

  /** Sends a request without waiting, unless the stream is closed. */
  public synchronized void send(Q request) {
    if (!closed) {
      call.sendMessage(request);
    }
  }

  /** Notifies the server that no more requests follow. */
  public synchronized void halfClose() {
    if (!closed) {
      call.halfClose();
    }
  }

  /** Returns a future that completes with the stream, or fails with a {@link ClientException}. */
  public CompletableFuture<Void> completion() {
    return completion;
  }

  /** Cancels the call unless it has completed. */
  @Override
  public void close() {
    cancel("the client closed the stream");
  }

  synchronized void cancel(String reason) {
    closed = true;
    if (!completion.isDone()) {
      call.cancel(reason, null);
    }
  }
}
