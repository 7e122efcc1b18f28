package dev.balsa.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.balsa.exception.CodecException;
import org.junit.jupiter.api.Test;

/** Tests the two ways in which an application with Jackson 2 encodes its classes. */
class Jackson2Test {
  static final class Order {
    @JsonProperty("item_name")
    final String item;

    @JsonCreator
    Order(@JsonProperty("item_name") String item) {
      this.item = item;
    }
  }

  private final ObjectMapper mapper = new ObjectMapper();
  private final Codec<Order> own =
      Codec.of(mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, Order.class));

  @Test
  void bothCodecsFollowTheSameAnnotations() {
    Codec<Order> json = Codec.json(Order.class);

    assertThat(json.decode(own.encode(new Order("tea"))).item).isEqualTo("tea");
    assertThat(own.decode(json.encode(new Order("tea"))).item).isEqualTo("tea");
  }

  @Test
  void aCheckedExceptionIsWrapped() {
    assertThatThrownBy(() -> own.decode("{".getBytes(UTF_8)))
        .isInstanceOf(CodecException.class)
        .hasCauseInstanceOf(JsonProcessingException.class);
  }
}
