package dev.balsa.server.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Passes messages through as bytes, so that a call can count, reject or share them. */
final class BytesMarshaller implements MethodDescriptor.Marshaller<ByteString> {
  /** Messages up to this size are copied in one step; larger ones are copied through a buffer. */
  private static final int COPIED_BYTES_MAX = 16 << 10;

  @Override
  public InputStream stream(ByteString message) {
    return new Outgoing(message);
  }

  @Override
  public ByteString parse(InputStream in) {
    try {
      // Compression is disabled, so the length is known.
      byte[] bytes = new byte[in.available()];
      return UnsafeByteOperations.unsafeWrap(bytes, 0, in.readNBytes(bytes, 0, bytes.length));
    } catch (IOException e) {
      throw Status.INTERNAL
          .withDescription("balsa: cannot read the request")
          .withCause(e)
          .asRuntimeException();
    }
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
