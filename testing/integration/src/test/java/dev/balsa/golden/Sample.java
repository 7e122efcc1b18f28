package dev.balsa.golden;

import dev.balsa.core.Bytes;

/** A value that is transmitted, its encoding by this build, and the decoder of that encoding. */
public record Sample(String name, Object value, Bytes encoded, Decoder decoder) {
  /** Decodes the bytes of a sample. */
  public interface Decoder {
    Object decode(Bytes bytes) throws Exception;
  }
}
