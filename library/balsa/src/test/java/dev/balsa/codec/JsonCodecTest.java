package dev.balsa.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;
import dev.balsa.testing.FaultsTest;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

class JsonCodecTest {
  record Price(BigDecimal amount, String currency) {
    Price {
      if (amount.signum() < 0) {
        throw new IllegalArgumentException("a price below zero: " + amount);
      }
    }
  }

  record Item(String name, int count, Price price, List<String> tags, Optional<String> note) {}

  record Order(
      long id, List<Item> items, Map<String, Double> weights, TimeUnit unit, boolean paid) {}

  record Tree(String name, List<Tree> children) {}

  private static final Order ORDER =
      new Order(
          7,
          List.of(
              new Item(
                  "tea",
                  2,
                  new Price(new BigDecimal("3.50"), "EUR"),
                  List.of("a", "b"),
                  Optional.empty()),
              new Item(
                  "ç\"\n", -1, new Price(BigDecimal.ZERO, "USD"), List.of(), Optional.of("hi"))),
          Map.of("tea", 0.25),
          TimeUnit.DAYS,
          true);

  private static <T> String text(Class<T> type, T value) {
    return new String(Codec.json(type).encode(value), UTF_8);
  }

  private static <T> T read(Class<T> type, String json) {
    return Codec.json(type).decode(json.getBytes(UTF_8));
  }

  @Test
  void writesPlainJson() {
    assertThat(text(String.class, "hello")).isEqualTo("\"hello\"");
    assertThat(text(Integer.class, -3)).isEqualTo("-3");
    assertThat(text(int.class, 3)).isEqualTo("3");
    assertThat(text(Boolean.class, true)).isEqualTo("true");
    assertThat(text(List.class, List.of(1, "x", List.of()))).isEqualTo("[1,\"x\",[]]");
    assertThat(text(Map.class, Map.of("k", Map.of()))).isEqualTo("{\"k\":{}}");
    assertThat(text(Order.class, ORDER))
        .isEqualTo(
            "{\"id\":7,\"items\":[{\"name\":\"tea\",\"count\":2,\"price\":{\"amount\":3.50,\"currency\":\"EUR\"},"
                + "\"tags\":[\"a\",\"b\"]},{\"name\":\"ç\\\"\\n\",\"count\":-1,"
                + "\"price\":{\"amount\":0,\"currency\":\"USD\"},\"tags\":[],\"note\":\"hi\"}],"
                + "\"weights\":{\"tea\":0.25},\"unit\":\"DAYS\",\"paid\":true}");
  }

  @Test
  void readsWhatItWrote() {
    roundTrip(String.class, "€ and \u0000");
    roundTrip(Byte.class, (byte) -128);
    roundTrip(Short.class, Short.MAX_VALUE);
    roundTrip(Integer.class, Integer.MIN_VALUE);
    roundTrip(Long.class, Long.MIN_VALUE);
    roundTrip(Double.class, Math.PI);
    roundTrip(Float.class, 0.1f);
    roundTrip(BigInteger.class, BigInteger.TEN.pow(40));
    roundTrip(BigDecimal.class, new BigDecimal("1.00"));
    roundTrip(TimeUnit.class, TimeUnit.SECONDS);
    roundTrip(Order.class, ORDER);
    roundTrip(Tree.class, new Tree("a", List.of(new Tree("b", List.of()))));
    roundTrip(List.class, List.of(1L, 2.5, "x", true, Map.of("y", List.of())));
    roundTrip(List.class, List.of(BigInteger.ONE.shiftLeft(80)));
  }

  private static <T> void roundTrip(Class<T> type, T value) {
    Codec<T> codec = Codec.json(type);
    assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
  }

  /** Each case replaces one part of a valid order. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          "id":7,          | ~~                         | 'id'
          "id":7           | "id":"7"                   | at $.id, line 1 column 7:
          "id":7           | "id":7.5                   | at $.id, line 1 column 7:
          "id":7           | "id":9223372036854775808   | at $.id, line 1
          "id":7           | "id":null                  | at $.id, line 1 column 7:
          "id":7           | "id":7,"id":7              | Duplicate
          "id":7           | "id":7,"idd":7             | "idd"
          "id":7           | "id":07                    | invalid JSON
          "id":7           | id:7                       | invalid JSON
          "name":"tea",    | ~~                         | 'name'
          "b"              | 5                          | at $.items[0].tags[1], line 1
          0.25             | "heavy"                    | at $.weights.tea,
          0.25             | "0.25"                     | at $.weights.tea,
          0.25             | 1e999                      | the number 1e999 is out of range
          "DAYS"           | "WEEKS"                    | NANOSECONDS
          "DAYS"           | 1                          | at $.unit,
          true             | 1                          | at $.paid,
          true}            | true                       | end-of-input
          3.50             | 1E+2147483648              | at $.items[0].price.amount
          3.50             | -1                         | a price below zero: -1
          """)
  void rejectsInvalidInputAndReportsWhere(String valid, String invalid, String message) {
    String json = text(Order.class, ORDER).replace(valid, invalid);
    assertThatThrownBy(() -> read(Order.class, json))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining(message);
  }

  @Test
  void rejectsAnythingButOneValueOfTheType() {
    for (String json : List.of("1 2", " ", "", "null", "128", "-129", "[1]")) {
      assertThatThrownBy(() -> read(Byte.class, json), json).isInstanceOf(CodecException.class);
    }
    for (Class<?> type : List.of(Order.class, Optional.class, Object.class)) {
      assertThatThrownBy(() -> read(type, "null")).hasMessageContaining("must not be null");
    }
    assertThatThrownBy(() -> read(Order.class, "7")).hasMessageContaining("at $, line 1 column 1");
    assertThatThrownBy(() -> read(BigDecimal.class, "1E+9999999999"))
        .isInstanceOf(CodecException.class);
    assertThatThrownBy(() -> Codec.json(String.class).decode(new byte[] {'"', (byte) 0xff, '"'}))
        .isInstanceOf(CodecException.class);
  }

  @Test
  void rejectsDeeplyNestedInput() {
    assertThatThrownBy(() -> read(List.class, "[".repeat(100_000)))
        .isInstanceOf(CodecException.class);
  }

  static class Node {
    Set<Node> next = new HashSet<>();
  }

  static final class Leaf extends Node {}

  @Test
  void rejectsValuesThatItCouldNotReadBack() {
    assertNotWritten(Double.class, Double.NaN, "NaN");
    assertNotWritten(List.class, List.of(Double.NaN), "NaN");
    assertNotWritten(String.class, null, "must not be null");
    assertNotWritten(Optional.class, Optional.empty(), "must not be null");
    assertNotWritten(List.class, List.of(new Thread()), "java.lang.Thread");
    assertNotWritten(List.class, List.of(1, ORDER), "$[1] as JSON: " + Order.class.getName());
    assertNotWritten(Set.class, Set.of(1, ORDER), "Order is not a declared type");
    assertNotWritten(Map.class, Map.of(1, 2), "Integer is not a declared type");
    assertNotWritten(Node.class, new Leaf(), "Leaf is not a declared type");
  }

  @Test
  void rejectsValuesThatContainThemselves() {
    List<Object> list = new ArrayList<>();
    list.add(list);
    assertNotWritten(List.class, list, "nesting depth");
    Node node = new Node();
    node.next.add(node);
    assertNotWritten(Node.class, node, "Infinite recursion");
  }

  private static <T> void assertNotWritten(Class<T> type, T value, String message) {
    assertThatThrownBy(() -> text(type, value))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining(message);
  }

  /** An unreadable value would fail every reader of its list or map. */
  @Test
  @FaultsTest
  void everyEncodedValueCanBeDecoded() {
    List<Object> values = new ArrayList<>();
    for (int length : List.of(999, 1000, 1001, 1100, 5000)) {
      BigInteger digits = BigInteger.TEN.pow(length).subtract(BigInteger.ONE);
      values.add(digits);
      values.add(digits.negate());
      values.add(new BigDecimal(digits));
      values.add(new BigDecimal(digits, length / 2));
      values.add(new BigDecimal(digits, -length));
      values.add(new BigDecimal(digits, length + 7));
    }
    for (int scale : List.of(Integer.MIN_VALUE, Integer.MAX_VALUE, -1_000_000, 1_000_000)) {
      values.add(new BigDecimal(BigInteger.ONE, scale));
      values.add(new BigDecimal(BigInteger.valueOf(123), scale));
    }
    for (int length : List.of(49_999, 50_000, 50_001, 70_000)) {
      values.add(Map.of("n".repeat(length), 1L));
      values.add(Map.of("é".repeat(length), 1L));
      values.add(Map.of("\n".repeat(length), 1L));
    }
    for (String text : List.of("\ud800", "\udc00x", "a\ud800", "\ud83d\ude00", "\udc00\ud800")) {
      values.add(text);
      values.add(Map.of(text, 1L));
      values.add(Map.of("x".repeat(7990) + text, 1L));
      values.add("x".repeat(7990) + text);
    }
    for (int depth = 490; depth < 510; depth++) {
      Object lists = 1L;
      Object maps = 1L;
      for (int i = 0; i < depth; i++) {
        lists = List.of(lists);
        maps = Map.of("m", maps);
      }
      values.add(lists);
      values.add(maps);
    }
    int rejected = 0;
    for (Object value : values) {
      for (Class<?> type : List.of(value.getClass(), Object.class)) {
        rejected += writtenAndRead(value, type) ? 0 : 1;
      }
    }
    assertThat(rejected).isBetween(1, 2 * values.size() - 1);
  }

  /** Returns whether the codec accepted the value. */
  private static boolean writtenAndRead(Object value, Class<?> declared) {
    Class<?> type =
        value instanceof Map<?, ?> ? Map.class : value instanceof List<?> ? List.class : declared;
    @SuppressWarnings("unchecked")
    Codec<Object> codec = (Codec<Object>) Codec.json(type);
    byte[] written;
    try {
      written = codec.encode(value);
    } catch (CodecException rejected) {
      return false;
    }
    Object read = codec.decode(written);
    if (!(value instanceof BigDecimal && type == Object.class)) {
      assertThat(read.equals(value)).as(new String(written, UTF_8)).isTrue();
    }
    return true;
  }

  sealed interface Shape {}

  record Circle(double radius) implements Shape {}

  record Group(String name, List<Shape> shapes) implements Shape {}

  enum Special implements Shape {
    EMPTY,
    FULL {
      @Override
      public String toString() {
        return "not its name";
      }
    }
  }

  sealed interface Round extends Shape {}

  record Ball() implements Round {}

  @Test
  void sealedValueIsWrappedInClassName() {
    Group all = new Group("all", List.of(new Circle(1.5), Special.EMPTY, Special.FULL, new Ball()));
    assertThat(text(Shape.class, all))
        .isEqualTo(
            "{\"Group\":{\"name\":\"all\",\"shapes\":[{\"Circle\":{\"radius\":1.5}},"
                + "{\"Special\":\"EMPTY\"},{\"Special\":\"FULL\"},{\"Ball\":{}}]}}");
    roundTrip(Shape.class, all);
    assertThat(text(Circle.class, new Circle(2))).isEqualTo("{\"radius\":2.0}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      value = {
        "{\"Square\":{}}|[Ball, Circle, Group, Special]",
        "{\"java.lang.Thread\":{}}|[Ball, Circle, Group, Special]",
        "{}|at $,",
        "7|at $,",
        "{\"Ball\":{},\"Circle\":{}}|at $,",
        "{\"Group\":{\"shapes\":[{\"Circle\":{\"radius\":\"x\"}}]}}|at $.shapes[0].radius",
      })
  void rejectsInvalidSealedValue(String json, String message) {
    assertThatThrownBy(() -> read(Shape.class, json))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining(message);
  }

  sealed interface Twice {}

  static final class One {
    record Same() implements Twice {}
  }

  static final class Two {
    record Same() implements Twice {}
  }

  sealed interface Open {}

  non-sealed interface Anyone extends Open {}

  @Test
  void rejectsSealedInterfaceWithAmbiguousClasses() {
    assertThatThrownBy(() -> Codec.json(Twice.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("have the same name")
        .hasMessageContaining("One$Same and ");
    assertThatThrownBy(() -> Codec.json(Open.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("cannot encode " + Anyone.class.getName());
  }

  @Test
  void timesAreText() {
    Instant time = Instant.parse("2026-01-31T12:00:00.5Z");
    assertThat(text(Instant.class, time)).isEqualTo("\"2026-01-31T12:00:00.500Z\"");
    roundTrip(Instant.class, time);
    roundTrip(Duration.class, Duration.ofMillis(90_001));
    roundTrip(UUID.class, new UUID(1, 2));
    assertThatThrownBy(() -> read(Instant.class, "\"noon\""))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("noon");
  }

  record Keyed(Map<Price, String> map) {}

  record Odd(List<Thread> threads) {}

  @Test
  void rejectsUnsupportedTypesWhenTheCodecIsCreated() {
    for (Class<?> type : List.of(Thread.class, Class.class, InetAddress.class, Bytes.class)) {
      assertThatThrownBy(() -> Codec.json(type))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("cannot encode " + type.getName());
    }
    assertThatThrownBy(() -> Codec.json(Keyed.class)).hasMessageContaining("a map key must be");
    assertThatThrownBy(() -> Codec.json(Odd.class))
        .hasMessageContaining("cannot encode java.lang.Thread");
  }

  record Envelope(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) Object content) {}

  @Test
  void inputNeverSelectsAClassByItsName() {
    assertThat(read(Envelope.class, "{\"content\":{\"@class\":\"java.lang.Thread\"}}").content())
        .isEqualTo(Map.of("@class", "java.lang.Thread"));
  }

  record User(String firstName) {}

  @Test
  void usesTheMapperOfTheApplication() {
    JsonMapper mapper =
        JsonMapper.builder().propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE).build();
    Codec<User> codec =
        Codec.of(mapper::writeValueAsBytes, bytes -> mapper.readValue(bytes, User.class));
    assertThat(codec.encode(new User("Ann"))).asString(UTF_8).isEqualTo("{\"first_name\":\"Ann\"}");
    assertThat(codec.decode("{\"first_name\":\"Ann\",\"age\":7}".getBytes(UTF_8)))
        .isEqualTo(new User("Ann"));
    assertThatThrownBy(() -> codec.decode("{".getBytes(UTF_8))).isInstanceOf(CodecException.class);
    assertThatThrownBy(() -> codec.decode("null".getBytes(UTF_8)))
        .isInstanceOf(CodecException.class);
  }

  @Test
  void typeTokenKeepsTypeArguments() {
    record Line(int count) {}
    Codec<List<Line>> codec = Codec.json(new TypeToken<List<Line>>() {});
    assertThat(codec.decode(codec.encode(List.of(new Line(3))))).containsExactly(new Line(3));
    assertThatThrownBy(() -> Codec.json(TypeToken.of(List.class.getTypeParameters()[0])))
        .hasMessageContaining("type variable");
  }
}
