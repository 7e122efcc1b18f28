package dev.balsa.server.cluster;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.ConfigurationCodec;
import dev.balsa.server.error.ApiError;

/** The leader's answer to a {@link ClusterChange}. Without an answer the outcome is unknown. */
sealed interface ChangeOutcome {
  /** The change is committed, and these are the members. */
  record Done(Configuration members) implements ChangeOutcome {}

  /** The change has not happened, and will not. */
  record Refused(ApiError error) implements ChangeOutcome {}

  /** The change has not happened; the next leader may do it. */
  record Retry() implements ChangeOutcome {}

  default Bytes encode() {
    ByteWriter out = new ByteWriter(64);
    return switch (this) {
      case Done done -> out.octet(0).raw(ConfigurationCodec.encode(done.members())).written();
      case Refused(ApiError error) ->
          out.octet(error.code()).raw(Bytes.utf8(error.message())).written();
      case Retry retry -> Bytes.EMPTY;
    };
  }

  static ChangeOutcome decode(Bytes bytes) {
    if (bytes.length() == 0) {
      return new Retry();
    }
    ByteReader in = new ByteReader("the outcome of a change", bytes);
    int code = in.octet("code");
    return code == 0
        ? new Done(ConfigurationCodec.decode(in.rest()))
        : new Refused(ApiError.of(code, in.rest().utf8()));
  }
}
