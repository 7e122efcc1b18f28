package dev.balsa.etcd.client;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.balsa.etcd.rpc.PutResponse;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A gRPC server that handles its calls with a list of steps, and repeats the last one. */
final class ScriptedServer implements AutoCloseable {
  interface Step {
    void handle(ServerCall<Message, Message> call);
  }

  static final Step OK = ofCluster(1);
  static final Step SILENCE = call -> {};

  /** The headers of each call whose request has arrived. */
  final List<Metadata> calls = new CopyOnWriteArrayList<>();

  private final List<Step> steps;
  private final Server server;

  ScriptedServer(Step... steps) throws IOException {
    this(0, steps);
  }

  ScriptedServer(int port, Step... steps) throws IOException {
    this.steps = List.of(steps);
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
            .fallbackHandlerRegistry(new AllMethods())
            .build()
            .start();
  }

  /** Every response type of the KV service has its header in the same field. */
  static Step ofCluster(long id) {
    PutResponse.Builder response = PutResponse.newBuilder();
    response.getHeaderBuilder().setClusterId(id);
    return respond(response.build());
  }

  static Step respond(Message response, String... trailers) {
    return call -> {
      call.sendHeaders(new Metadata());
      call.sendMessage(response);
      call.close(Status.OK, metadata(trailers));
    };
  }

  static Step fail(Status status, String message, String... trailers) {
    return call -> call.close(status.withDescription(message), metadata(trailers));
  }

  private static Metadata metadata(String... entries) {
    Metadata metadata = new Metadata();
    for (String entry : entries) {
      String[] parts = entry.split("=", 2);
      metadata.put(Headers.key(parts[0]), parts[1]);
    }
    return metadata;
  }

  InetSocketAddress address() {
    return (InetSocketAddress) server.getListenSockets().getFirst();
  }

  /** Sends GOAWAY, and lets the current calls continue. */
  void goAway() {
    server.shutdown();
  }

  /** Drops all connections, and returns when the port is closed. */
  void stop() {
    server.shutdownNow();
    try {
      server.awaitTermination();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    stop();
  }

  private final class AllMethods extends HandlerRegistry {
    @Override
    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String ca) {
      var marshaller = new ProtobufMarshaller<Message>(Empty.getDefaultInstance());
      return ServerMethodDefinition.create(
          MethodDescriptor.newBuilder(marshaller, marshaller)
              .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
              .setFullMethodName(name)
              .build(),
          (call, headers) -> {
            call.request(1);
            return new ServerCall.Listener<>() {
              @Override
              public void onMessage(Message request) {
                calls.add(headers);
                steps.get(Math.min(calls.size(), steps.size()) - 1).handle(call);
              }
            };
          });
    }
  }
}
