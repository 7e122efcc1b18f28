package dev.balsa.server.client;

import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One plain gRPC connection with many calls under way, for load. Futures complete and receivers run
 * on a network thread. Safe for use by many threads.
 */
public final class AsyncGrpcClient implements AutoCloseable {
  private static final long TIMEOUT_SECONDS = 120;

  /**
   * A call that delivers only as many answers as {@link #request} has asked for. One thread sends.
   */
  public static final class OpenCall {
    private final ClientCall<Message, ?> call;
    private final CompletableFuture<Status> end = new CompletableFuture<>();

    private <A> OpenCall(ClientCall<Message, A> call, Consumer<A> receiver) {
      this.call = call;
      call.start(
          new ClientCall.Listener<>() {
            @Override
            public void onMessage(A answer) {
              receiver.accept(answer);
            }

            @Override
            public void onClose(Status status, Metadata trailers) {
              if (status.isOk()) {
                end.complete(status);
              } else {
                end.completeExceptionally(status.asRuntimeException());
              }
            }
          },
          new Metadata());
    }

    /** Lets so many more answers reach the receiver. */
    public void request(int answers) {
      call.request(answers);
    }

    /** Sends a request without waiting. */
    public void send(Message request) {
      call.sendMessage(request);
    }

    /** Tells the server that no more requests follow. */
    public void halfClose() {
      call.halfClose();
    }

    /** Completes with the call. {@link GrpcFailure} describes its exception. */
    public CompletableFuture<?> end() {
      return end;
    }
  }

  private final ManagedChannel channel;

  /** Connects at the first call. */
  public AsyncGrpcClient(InetSocketAddress address) {
    channel =
        NettyChannelBuilder.forAddress(address)
            .usePlaintext()
            .directExecutor()
            .disableRetry()
            .flowControlWindow(1 << 20)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
  }

  /**
   * Opens a stream.
   *
   * @param method such as {@code Watch/Watch}
   * @param answer the default instance of the answer's type
   */
  public <A extends Message> OpenCall open(String method, A answer, Consumer<A> receiver) {
    return new OpenCall(
        channel.newCall(GrpcClient.describe("etcdserverpb." + method, answer), CallOptions.DEFAULT),
        receiver);
  }

  /** Makes a unary call, whose future fails after two minutes. */
  public <A extends Message> CompletableFuture<A> call(
      String method, Message.Builder request, A answer) {
    return call(method, request, answer, null).orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
  }

  /**
   * Makes a unary call, which leaves in one write.
   *
   * @param timeout becomes the deadline of the call; null saves the timers on both sides
   */
  public <A extends Message> CompletableFuture<A> call(
      String method, Message.Builder request, A answer, @Nullable Duration timeout) {
    MethodDescriptor<Message, A> unary =
        GrpcClient.describe("etcdserverpb." + method, answer).toBuilder()
            .setType(MethodDescriptor.MethodType.UNARY)
            .build();
    CallOptions options =
        timeout == null ? CallOptions.DEFAULT : CallOptions.DEFAULT.withDeadlineAfter(timeout);
    CompletableFuture<A> result = new CompletableFuture<>();
    OpenCall open = new OpenCall(channel.newCall(unary, options), result::complete);
    open.request(1);
    open.send(request.build());
    open.halfClose();
    return open.end.thenCompose(_ -> result);
  }

  /** Cancels all calls and closes the connection. */
  @Override
  public void close() {
    channel.shutdownNow();
  }
}
