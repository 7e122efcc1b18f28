package dev.balsa.net.wire;

import dev.balsa.core.ByteReader;
import dev.balsa.node.Build;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/**
 * Encodes the build with which every handshake and call begins: its highest level (1 byte), the
 * length of its version (1 byte), and the version in ASCII. This layout must never change.
 */
final class BuildCodec {
  static final int BYTES_MAX = 2 + Build.VERSION_BYTES_MAX;

  private BuildCodec() {}

  static void encode(Build build, ByteBuf out) {
    out.writeByte(build.highestLevel()).writeByte(build.version().length());
    out.writeCharSequence(build.version(), StandardCharsets.US_ASCII);
  }

  static Build read(ByteReader in) {
    int highestLevel = in.octet("highest level");
    return new Build(in.text("version", in.octet("length of the version")), highestLevel);
  }
}
