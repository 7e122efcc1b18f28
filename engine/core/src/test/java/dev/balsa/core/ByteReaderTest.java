package dev.balsa.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ByteReaderTest {
  private static void rejected(Bytes bytes, Consumer<ByteReader> read, String text) {
    assertThatExceptionOfType(MalformedBytesException.class)
        .isThrownBy(() -> read.accept(new ByteReader("a thing", bytes)))
        .withMessage(text);
  }

  private static Bytes bytes(int... octets) {
    ByteWriter out = new ByteWriter(0);
    for (int octet : octets) {
      out.octet(octet);
    }
    return out.written();
  }

  @Test
  void roundTripsValues() {
    long[] numbers = {0, 1, 127, 128, Integer.MAX_VALUE, Long.MAX_VALUE, -1, Long.MIN_VALUE};
    ByteWriter out = new ByteWriter(0).octet(255).unsignedShort(0xfedc);
    for (long number : numbers) {
      int before = out.length();
      out.varint(number);
      assertThat(out.length() - before).isEqualTo(ByteWriter.varintBytes(number));
      out.anyLong(number).bytes(Bytes.utf8("n" + number));
    }
    Bytes written = out.raw(Bytes.utf8("rest")).written();
    ByteReader in = new ByteReader("a thing", written);
    assertThat(in.octet("octet")).isEqualTo(255);
    assertThat(in.unsignedShort("short")).isEqualTo(0xfedc);
    for (long number : numbers) {
      assertThat(in.varint("varint")).isEqualTo(number);
      assertThat(in.anyLong("long")).isEqualTo(number);
      assertThat(in.bytes("text")).isEqualTo(Bytes.utf8("n" + number));
    }
    assertThat(in.rest()).isEqualTo(Bytes.utf8("rest"));
    in.end();
  }

  @Test
  void readsOnlyWithinSlice() {
    ByteReader in = new ByteReader("a thing", bytes(9, 0, 0, 0, 7, 9).slice(1, 5));
    assertThat(in.size("size")).isEqualTo(7);
    in.end();
    rejected(
        bytes(9, 1, 9).slice(1, 2),
        part -> part.unsignedShort("port"),
        "a thing of 1 bytes is truncated in port, at byte 0");
  }

  @Test
  void rejectsOutOfRangeValues() {
    rejected(bytes(2), in -> in.bool("flag"), "flag is 2; it must be 0 or 1");
    rejected(
        bytes(255, 255, 255, 255),
        in -> in.size("size"),
        "size is 4294967295; the maximum is 2147483647");
    rejected(
        bytes(255, 255, 255, 255, 255, 255, 255, 255, 255, 2),
        in -> in.varint("term"),
        "a thing of 10 bytes has more than 64 bits for term, at byte 10");
    rejected(
        bytes(3, 0, 0),
        in -> in.bytes("key"),
        "a thing of 3 bytes declares 3 for key, which exceeds the remaining bytes, at " + "byte 1");
    rejected(
        bytes(0, 0, 0, 2, 0),
        in -> in.elements("pairs", 1),
        "pairs declares 2 elements of at least 1 bytes; 1 bytes remain");
    rejected(bytes(0, 0), ByteReader::end, "a thing of 2 bytes has 2 trailing bytes, at byte 0");
  }
}
