package dev.balsa.net.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

class FrameTest {
  private final CRC32C crc = new CRC32C();

  private byte[] frame(FrameType type, String body) {
    ByteBuf out = Unpooled.directBuffer();
    out.writeByte(99);
    int start = Frame.open(out, type);
    out.writeCharSequence(body, java.nio.charset.StandardCharsets.UTF_8);
    Frame.seal(out, start, crc);
    byte[] bytes = new byte[out.readableBytes() - 1];
    out.getBytes(1, bytes);
    out.release();
    return bytes;
  }

  private Frame read(byte[] bytes, int most) throws WireFormatException {
    return Frame.read(Unpooled.wrappedBuffer(bytes), most, crc);
  }

  @Test
  void frameRoundTrips() throws WireFormatException {
    for (FrameType type : FrameType.values()) {
      Frame frame = read(frame(type, "body"), 100);
      assertThat(frame.type()).isEqualTo(type);
      assertThat(frame.body()).isEqualTo(new byte[] {'b', 'o', 'd', 'y'});
    }
  }

  @Test
  void frameSplitAcrossBuffersRoundTrips() throws WireFormatException {
    ByteBuf header = Unpooled.directBuffer();
    ByteBuf rest = Unpooled.directBuffer();
    int start = Frame.open(header, FrameType.FRAGMENT);
    header.writeInt(1);
    rest.writeInt(2);
    Frame.seal(header, start, rest, crc);
    Frame frame = Frame.read(Unpooled.wrappedBuffer(header, rest), 8, crc);
    assertThat(frame.body()).isEqualTo(new byte[] {0, 0, 0, 1, 0, 0, 0, 2});
    header.release();
    rest.release();
  }

  @Test
  void incompleteFrameIsNotConsumed() throws WireFormatException {
    byte[] whole = frame(FrameType.MESSAGE, "body");
    for (int length = 0; length < whole.length; length++) {
      ByteBuf part = Unpooled.wrappedBuffer(whole, 0, length);
      assertThat(Frame.read(part, 4, crc)).isNull();
      assertThat(part.readerIndex()).isZero();
    }
  }

  @Test
  void detectsEveryBitFlip() {
    byte[] good = frame(FrameType.MESSAGE, "some body");
    for (int bit = 0; bit < good.length * 8; bit++) {
      byte[] bad = good.clone();
      bad[bit / 8] ^= (byte) (1 << bit % 8);
      Frame frame = null;
      try {
        frame = read(bad, 1000);
      } catch (WireFormatException expected) {
        assertThat(expected).hasMessageNotContaining("null");
      }
      // A corrupt length may instead make the frame appear incomplete.
      assertThat(frame).as("bit %d", bit).isNull();
    }
  }

  @Test
  void errorsIncludeExpectedAndActualValues() {
    byte[] good = frame(FrameType.MESSAGE, "some body");
    rejected(
        "GET / HTTP".getBytes(java.nio.charset.StandardCharsets.UTF_8),
        "byte 0 of a frame is 47, not 42");
    rejected(with(good, 4, 9), "frame version 9; this member supports version 1");
    rejected(with(good, 5, 10), "frame type 10 is unknown; this version supports 1 to 9");
    rejected(with(good, 5, 0), "frame type 0 is unknown");
    rejected(with(good, 7, 1), "frame flags are 1; this version supports only 0");
    rejected(with(good, 18, 0), "the CRC32C of a MESSAGE frame of 9 bytes is ");
  }

  @Test
  void rejectsWrongMagicEarly() {
    rejected(new byte[] {0x42, 0x4d}, "byte 1 of a frame is 4d, not 4c");
  }

  @Test
  void rejectsOversizedFrameFromHeader() {
    byte[] header = Arrays.copyOf(frame(FrameType.MESSAGE, "123456789"), Frame.HEADER_BYTES);
    assertThatThrownBy(() -> read(header, 8))
        .isInstanceOf(WireFormatException.class)
        .hasMessage("a MESSAGE frame declares 9 bytes; at most 8 are accepted");
    assertThatThrownBy(() -> read(with(header, 8, 0xff), 8))
        .isInstanceOf(WireFormatException.class)
        .hasMessage("a MESSAGE frame declares 4278190089 bytes; at most 8 are accepted");
  }

  private static byte[] with(byte[] bytes, int at, int value) {
    byte[] changed = bytes.clone();
    changed[at] = (byte) value;
    return changed;
  }

  private void rejected(byte[] bytes, String text) {
    assertThatThrownBy(() -> read(bytes, 1000))
        .isInstanceOf(WireFormatException.class)
        .hasMessageStartingWith(text);
  }
}
