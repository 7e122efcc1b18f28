package dev.balsa.bench.etcd;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * Parses responses without copying their keys and values. The load generator shares the CPUs with
 * the members, and would otherwise spend as much time on a large response as they do.
 */
final class AliasingResponses implements ClientInterceptor {
  private record Parser<R>(Marshaller<R> original) implements Marshaller<R> {
    @Override
    public InputStream stream(R response) {
      return original.stream(response);
    }

    @Override
    @SuppressWarnings("unchecked") // A message's parser returns messages of its class.
    public R parse(InputStream in) {
      try {
        byte[] bytes =
            new byte[in.available()]; // gRPC knows the length of an uncompressed message.
        CodedInputStream input =
            UnsafeByteOperations.unsafeWrap(bytes, 0, in.readNBytes(bytes, 0, bytes.length))
                .newCodedInput();
        input.enableAliasing(true);
        Message empty = (Message) original.parse(InputStream.nullInputStream());
        return (R) empty.getParserForType().parseFrom(input);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    Marshaller<R> parser = new Parser<>(method.getResponseMarshaller());
    return next.newCall(method.toBuilder(method.getRequestMarshaller(), parser).build(), options);
  }
}
