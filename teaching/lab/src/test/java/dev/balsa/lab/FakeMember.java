package dev.balsa.lab;

import com.google.protobuf.Message;
import dev.balsa.etcd.client.Rpc;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A gRPC server with a fixed response per method. Trailers are given as {@code name=value}. */
public final class FakeMember implements AutoCloseable {
  private final Map<String, Consumer<ServerCall<byte[], byte[]>>> handlers =
      new ConcurrentHashMap<>();
  private final Server server;
  private volatile byte[] lastRequest = new byte[0];

  public FakeMember() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .fallbackHandlerRegistry(new Methods())
            .build()
            .start();
  }

  public <R extends Message> FakeMember respond(Rpc<?, R> rpc, R response, String... trailers) {
    handlers.put(
        rpc.toString(),
        call -> {
          call.sendHeaders(new Metadata());
          call.sendMessage(response.toByteArray());
          call.close(Status.OK, metadata(trailers));
        });
    return this;
  }

  public void fail(Rpc<?, ?> rpc, Status status, String... trailers) {
    handlers.put(rpc.toString(), call -> call.close(status, metadata(trailers)));
  }

  public InetSocketAddress address() {
    return (InetSocketAddress) server.getListenSockets().getFirst();
  }

  public byte[] lastRequest() {
    return lastRequest;
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  private static Metadata metadata(String... entries) {
    Metadata metadata = new Metadata();
    for (String entry : entries) {
      String[] parts = entry.split("=", 2);
      metadata.put(Metadata.Key.of(parts[0], Metadata.ASCII_STRING_MARSHALLER), parts[1]);
    }
    return metadata;
  }

  private final class Methods extends HandlerRegistry
      implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String ca) {
      var handler = handlers.get(name);
      if (handler == null) {
        return null;
      }
      return ServerMethodDefinition.create(
          MethodDescriptor.newBuilder(this, this)
              .setType(MethodDescriptor.MethodType.UNARY)
              .setFullMethodName(name)
              .build(),
          (call, headers) -> {
            call.request(1);
            return new ServerCall.Listener<>() {
              @Override
              public void onMessage(byte[] request) {
                lastRequest = request;
                handler.accept(call);
              }
            };
          });
    }

    @Override
    public InputStream stream(byte[] bytes) {
      return new ByteArrayInputStream(bytes);
    }

    @Override
    public byte[] parse(InputStream in) {
      try {
        return in.readAllBytes();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
