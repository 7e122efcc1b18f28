package dev.balsa.server.encoding;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.IntFunction;

/** A part of an encoded message. The parts form a tree that is created as it is traversed. */
sealed interface Part {
  /** Messages up to this size are encoded in one step; larger ones are split into their fields. */
  int WHOLE_BYTES_MAX = 16 << 10;

  /** Encoded bytes. */
  record Data(ByteString bytes) implements Part {}

  /** The concatenation of the parts that a function returns for 0 to {@code size - 1}. */
  record Sequence(int size, IntFunction<Part> at) implements Part {}

  static Part of(Part... parts) {
    return of(List.of(parts));
  }

  static Part of(List<Part> parts) {
    return new Sequence(parts.size(), parts::get);
  }
}
