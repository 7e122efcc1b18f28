package dev.balsa.etcd.client;

import com.google.protobuf.Message;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A streaming call whose responses are pulled. It buffers only a few of them, so a caller that
 * stops reading applies backpressure. It stays with one endpoint. Any thread may send, but only one
 * may read.
 *
 * @param <Q> the request type
 * @param <R> the response type
 */
public final class BlockingStream<Q extends Message, R extends Message> implements AutoCloseable {
  private static final int BUFFERED_RESPONSES = 8;

  /** An empty element marks the end. */
  private final BlockingQueue<Optional<R>> responses = new LinkedBlockingQueue<>();

  private final AsyncStream<Q> stream;
  private volatile boolean ended;

  @SuppressWarnings("FutureReturnValueIgnored") // next() reports the failure.
  BlockingStream(EtcdClient client, Rpc<Q, R> rpc) {
    stream = new AsyncStream<>(client, rpc, response -> responses.add(Optional.of(response)));
    stream.completion().whenComplete((done, failure) -> responses.add(Optional.empty()));
    stream.request(BUFFERED_RESPONSES);
  }

  /** Sends a request without waiting. If that fails, {@link #next} throws. */
  public void send(Q request) {
    stream.send(request);
  }

  /** Notifies the server that no more requests follow. */
  public void halfClose() {
    stream.halfClose();
  }

  /**
   * Waits for the next response.
   *
   * @return null if the timeout elapses or the stream {@linkplain #hasEnded has ended} normally
   * @throws ClientException if the stream has failed or this thread is interrupted
   */
  public @Nullable R next(Duration timeout) {
    if (!ended) {
      Optional<R> response;
      try {
        response = responses.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new ClientException.NotDone(
            "interrupted",
            Status.CANCELLED.withDescription("interrupted").asRuntimeException(),
            false);
      }
      if (response == null) {
        return null;
      }
      if (response.isPresent()) {
        stream.request(1);
        return response.get();
      }
      ended = true;
    }
    if (stream.completion().isCompletedExceptionally()) {
      throw (ClientException) stream.completion().exceptionNow();
    }
    return null;
  }

  /** Returns whether {@link #next} has reached the end of the stream. */
  public boolean hasEnded() {
    return ended;
  }

  /** Cancels the call unless it has completed. */
  @Override
  public void close() {
    stream.close();
  }
}
