package dev.balsa.server.cluster;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.ConfigurationCodec;
import dev.balsa.server.error.ApiError;
import java.io.IOException;

/**
 * The leader's response to a {@link ClusterChange}. If there is no response, the outcome is
 * unknown.
 */
sealed interface ChangeOutcome {
  /** The change was committed and resulted in the given members. */
  record Done(Configuration members) implements ChangeOutcome {}

  /** The change was rejected and will not be applied. */
  record Rejected(ApiError error) implements ChangeOutcome {}

  /** The change was not applied, and may be retried with the next leader. */
  record Retry() implements ChangeOutcome {}

  default Bytes encode() {
    ByteWriter out = new ByteWriter(64);
    return switch (this) {
      case Done done -> out.octet(0).raw(ConfigurationCodec.encode(done.members())).written();
      case Rejected(ApiError error) ->
          out.octet(error.code()).raw(Bytes.utf8(error.message())).written();
      case Retry retry -> Bytes.EMPTY;
    };
  }

  static ChangeOutcome decode(Bytes bytes) throws IOException {
    if (bytes.length() == 0) {
      return new Retry();
    }
    ByteReader in = new ByteReader("a membership change response", bytes);
    int code = in.octet("code");
    try {
      return code == 0
          ? new Done(ConfigurationCodec.decode(in.rest()))
          : new Rejected(ApiError.of(code, in.rest().utf8()));
    } catch (IllegalArgumentException malformed) {
      throw new IOException(malformed.getMessage(), malformed);
    }
  }
}
