package dev.balsa.net.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FragmentAssemblerTest {
  private static ByteBuffer part(int total, int position, byte[] bytes) {
    return ByteBuffer.allocate(8 + bytes.length).putInt(total).putInt(position).put(bytes).flip();
  }

  @Test
  void reassemblesFragmentsOfAnySize() throws WireFormatException {
    Random random = new Random(3);
    FragmentAssembler assembler = new FragmentAssembler(3_000_000);
    for (int round = 0; round < 30; round++) {
      byte[] message = new byte[1 + random.nextInt(3_000_000)];
      random.nextBytes(message);
      byte[] whole = null;
      for (int at = 0; at < message.length; ) {
        assertThat(whole).isNull();
        int end = Math.min(message.length, at + 1 + random.nextInt(300_000));
        whole = assembler.add(part(message.length, at, Arrays.copyOfRange(message, at, end)));
        at = end;
      }
      assertThat(whole).isEqualTo(message);
    }
  }

  @Test
  void rejectsInvalidFragments() throws WireFormatException {
    FragmentAssembler assembler = new FragmentAssembler(100);
    assertThatThrownBy(() -> assembler.add(part(101, 0, new byte[1])))
        .hasMessage("a fragmented message declares 101 bytes; at most 100 are accepted");
    assertThat(assembler.add(part(10, 0, new byte[4]))).isNull();
    String expected = "expected length 1 to 6, offset 4, total size 10";
    assertThatThrownBy(() -> assembler.add(part(10, 5, new byte[1])))
        .hasMessage("invalid fragment: length 1, offset 5, total size 10; " + expected);
    assertThatThrownBy(() -> assembler.add(part(11, 4, new byte[1])))
        .hasMessageContaining(expected);
    assertThatThrownBy(() -> assembler.add(part(10, 4, new byte[7])))
        .hasMessageContaining(expected);
    assertThatThrownBy(() -> assembler.add(part(10, 4, new byte[0])))
        .hasMessageContaining(expected);
    assertThatThrownBy(() -> assembler.add(ByteBuffer.allocate(7)))
        .isInstanceOf(WireFormatException.class);
    assertThat(assembler.add(part(10, 4, new byte[6]))).hasSize(10);
  }
}
