package dev.balsa.server.rpc;

import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The methods that a server serves. It is filled before the server listens; then many threads may
 * read it.
 */
public final class MethodTable {
  private final List<RpcMethod> methods = new ArrayList<>();
  private final List<Interceptor> interceptors = new ArrayList<>();
  private final LongAdder receivedBytes = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();

  /**
   * Adds a method with one request, and one answer or a stream of them.
   *
   * @param name such as {@code KV/Put}
   * @param prototype the empty request
   * @param handler runs on the event loop of the call, as by {@link Call#run}
   */
  @SuppressWarnings("unchecked") // The parser of the prototype makes all requests.
  public <Q extends Message> void add(String name, Q prototype, BiConsumer<Call, Q> handler) {
    methods.add(
        new RpcMethod(
            RpcMethod.describe(name, prototype), prototype, (BiConsumer<Call, Message>) handler));
  }

  /** As {@link #add}, for a method with a stream of requests. */
  @SuppressWarnings("unchecked") // As above.
  public <Q extends Message> void addBidirectional(
      String name, Q prototype, Function<Call, RequestListener<Q>> open) {
    add(name, prototype, (call, empty) -> call.listen((RequestListener<Message>) open.apply(call)));
  }

  /** Adds an interceptor behind those that are there. */
  public void intercept(Interceptor interceptor) {
    interceptors.add(interceptor);
  }

  public List<RpcMethod> methods() {
    return List.copyOf(methods);
  }

  /** Bytes of all messages from gRPC clients. */
  public LongAdder receivedBytes() {
    return receivedBytes;
  }

  /** Bytes of all messages to gRPC clients. */
  public LongAdder sentBytes() {
    return sentBytes;
  }

  /** Gives a call to the interceptors and then to its service; on the event loop of the call. */
  public void start(Call call, Message request) {
    proceed(call, request, 0);
  }

  private void proceed(Call call, Message request, int next) {
    call.run(() -> {
      if (next == interceptors.size()) {
        call.method().handler.accept(call, request);
      } else {
        interceptors.get(next).intercept(call, request, () -> proceed(call, request, next + 1));
      }
    });
  }
}
