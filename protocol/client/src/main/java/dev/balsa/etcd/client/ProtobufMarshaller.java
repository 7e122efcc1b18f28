package dev.balsa.etcd.client;

import com.google.protobuf.Message;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;

/** Writes any message, and parses messages of the prototype's type. */
record ProtobufMarshaller<M extends Message>(M prototype)
    implements MethodDescriptor.Marshaller<M> {
  @Override
  public InputStream stream(M message) {
    return new ByteArrayInputStream(message.toByteArray());
  }

  @Override
  @SuppressWarnings("unchecked") // A message's parser returns messages of its class.
  public M parse(InputStream in) {
    try {
      byte[] bytes = in instanceof KnownLength ? in.readNBytes(in.available()) : in.readAllBytes();
      return (M) prototype.getParserForType().parseFrom(bytes);
    } catch (IOException e) {
      throw Status.INTERNAL.withDescription("malformed response").withCause(e).asRuntimeException();
    }
  }
}
