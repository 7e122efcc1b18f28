package dev.balsa.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.LeaseGrantRequest;
import dev.balsa.internal.remote.TransportException;
import dev.balsa.testing.Await;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.netty.NettyServerBuilder;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CallFailuresTest {
  /** Accepts every call, and never responds. */
  private static final class Silence extends HandlerRegistry
      implements MethodDescriptor.Marshaller<InputStream> {
    final CompletableFuture<Boolean> called = new CompletableFuture<>();

    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
      return ServerMethodDefinition.create(
          MethodDescriptor.newBuilder(this, this)
              .setType(MethodDescriptor.MethodType.UNARY)
              .setFullMethodName(name)
              .build(),
          (_, _) -> {
            called.complete(true);
            return new ServerCall.Listener<>() {};
          });
    }

    @Override
    public InputStream stream(InputStream message) {
      return message;
    }

    @Override
    public InputStream parse(InputStream message) {
      return message;
    }
  }

  /** The message becomes that of a {@code RejectedException} if the call only prepared a write. */
  @Test
  void messageOfALostResponseNamesTheEndpointButNoOutcome() throws Exception {
    Silence silence = new Silence();
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .fallbackHandlerRegistry(silence)
            .build()
            .start();
    try (var client = new EtcdClient((InetSocketAddress) server.getListenSockets().getFirst())) {
      int port = server.getPort();
      var grant =
          client.callAsync(
              Rpc.LEASE_GRANT, LeaseGrantRequest.getDefaultInstance(), Await.LONG_TIMEOUT);
      Await.result(silence.called);
      server.shutdownNow();

      assertThat(CallFailures.convert(Await.failure(grant)))
          .hasMessageContaining(":" + port)
          .hasMessageNotContainingAny("applied", "was sent")
          .isInstanceOfSatisfying(
              TransportException.class,
              failure -> assertThat(failure.kind()).isEqualTo(TransportException.Kind.UNKNOWN));
    } finally {
      server.shutdownNow();
    }
  }
}
