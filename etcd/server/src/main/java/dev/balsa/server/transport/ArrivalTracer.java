package dev.balsa.server.transport;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import java.util.function.LongConsumer;

/**
 * Reports the bytes of a request as they arrive, so that incomplete requests also count against the
 * quota.
 */
final class ArrivalTracer extends ServerStreamTracer {
  static final Context.Key<ArrivalTracer> CURRENT = Context.key("arrivals");

  static final Factory FACTORY =
      new Factory() {
        @Override
        public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
          return new ArrivalTracer();
        }
      };

  private LongConsumer listener = bytes -> {};

  void reportTo(LongConsumer newListener) {
    listener = newListener;
  }

  @Override
  public Context filterContext(Context context) {
    return context.withValue(CURRENT, this);
  }

  @Override
  public void inboundWireSize(long bytes) {
    listener.accept(bytes);
  }
}
