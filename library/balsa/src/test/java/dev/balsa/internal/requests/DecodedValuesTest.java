package dev.balsa.internal.requests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DecodedValuesTest {
  private final DecodedValues<String> values = new DecodedValues<>(Codec.utf8());

  private String read(int key) {
    return values.of(new KeyValue(Bytes.utf8("m/" + key), Bytes.utf8("value"), 2, 2, 1, 0));
  }

  @Test
  void cachesAtMostTenThousandValues() {
    String first = read(0);
    IntStream.range(1, 10_000).forEach(this::read);
    assertThat(read(0)).isSameAs(first);
    read(10_000);
    assertThat(read(0)).isNotSameAs(first);
  }
}
