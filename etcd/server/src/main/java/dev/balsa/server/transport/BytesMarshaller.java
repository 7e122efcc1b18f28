package dev.balsa.server.transport;

import com.google.protobuf.ByteString;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Passes responses through as bytes, so that calls can count or share them. */
final class BytesMarshaller implements MethodDescriptor.Marshaller<ByteString> {
  /** Messages up to this size are copied in one step; larger ones are copied through a buffer. */
  private static final int COPIED_BYTES_MAX = 16 << 10;

  @Override
  public InputStream stream(ByteString message) {
    return new Outgoing(message);
  }

  @Override
  public ByteString parse(InputStream in) {
    throw new UnsupportedOperationException("GrpcStream reads all requests");
  }

  private static final class Outgoing extends java.io.FilterInputStream
      implements KnownLength, Drainable {
    private final ByteString message;

    Outgoing(ByteString message) {
      super(message.newInput());
      this.message = message;
    }

    @Override
    public int drainTo(OutputStream out) throws IOException {
      int length = in.available();
      if (length > COPIED_BYTES_MAX || length < message.size()) {
        return (int) in.transferTo(out);
      }
      message.writeTo(out);
      in.skipNBytes(length);
      return length;
    }
  }
}
