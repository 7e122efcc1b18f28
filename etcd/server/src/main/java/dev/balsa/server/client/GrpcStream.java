package dev.balsa.server.client;

import com.google.protobuf.Message;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One call of a {@link GrpcClient}. It reads only a few answers ahead of its caller, so a caller
 * that stops reading holds the server back. One thread may send while another one reads.
 *
 * @param <A> the answers
 */
public final class GrpcStream<A> implements AutoCloseable {
  private static final int ANSWERS_AHEAD = 8;

  private final ClientCall<Message, A> call;

  /** An empty element is the end. */
  private final BlockingQueue<Optional<A>> answers = new LinkedBlockingQueue<>();

  private volatile Status status = Status.OK;
  private volatile Metadata lastTrailers = new Metadata();
  private volatile boolean ended;

  GrpcStream(ClientCall<Message, A> call, Metadata headers) {
    this.call = call;
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(A answer) {
            answers.add(Optional.of(answer));
          }

          @Override
          public void onClose(Status last, Metadata trailers) {
            lastTrailers = trailers;
            status = last;
            answers.add(Optional.empty());
          }
        },
        headers);
    call.request(ANSWERS_AHEAD);
  }

  /** Sends a request without waiting. {@link #next} reports a failure. */
  public void send(Message request) {
    call.sendMessage(request);
  }

  /** Tells the server that no more requests follow. */
  public void halfClose() {
    call.halfClose();
  }

  /**
   * Waits for the next answer.
   *
   * @return null if none came in time, or the stream {@linkplain #hasEnded has ended} without an
   *     error
   * @throws StatusRuntimeException if the stream has failed, or this thread is interrupted
   */
  public @Nullable A next(Duration timeout) {
    if (!ended) {
      Optional<A> answer;
      try {
        answer = answers.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw Status.CANCELLED.withDescription("interrupted").withCause(e).asRuntimeException();
      }
      if (answer == null) {
        return null;
      }
      if (answer.isPresent()) {
        call.request(1);
        return answer.get();
      }
      ended = true;
    }
    if (!status.isOk()) {
      throw status.asRuntimeException(lastTrailers);
    }
    return null;
  }

  /** Whether {@link #next} has reached the end. */
  public boolean hasEnded() {
    return ended;
  }

  /** Cancels the call unless it has ended. For the thread that sends. */
  @Override
  public void close() {
    if (!ended) {
      call.cancel("the client has closed the stream", null);
    }
  }
}
