package dev.balsa.internal.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CommandSchemaTest {
  enum Color {
    RED,
    @JsonProperty("green")
    GREEN
  }

  sealed interface Tree {}

  record Leaf(int size) implements Tree {}

  record Branch(List<Tree> children) implements Tree {}

  static final class Bean {
    long count;
  }

  record Box<T>(T content) {}

  record Everything(
      Optional<Color> color,
      Optional<Map<Color, Set<Instant>>> byColor,
      Optional<Map<Integer, byte[]>> byNumber,
      Optional<Tree> tree,
      Optional<Bean> bean,
      Optional<Box<short[]>> box,
      @JsonProperty("any") Optional<Object> anything) {}

  record Tag(@JsonValue Color color) {}

  record Tagged(Optional<Tag> tag) {}

  enum Shade {
    RED,
    BLUE
  }

  record OtherTag(@JsonValue Shade shade) {}

  record OtherTagged(Optional<OtherTag> tag) {}

  private static @Nullable String mismatch(Class<?> receiver, Class<?> sender, String json) {
    return CommandSchema.decode(CommandSchemas.of(receiver).encoded())
        .mismatch(Bytes.utf8(json), CommandSchemas.of(sender));
  }

  private static boolean decodes(Class<?> type, String json) {
    try {
      Codec.json(type).decode(Bytes.utf8(json).toArray());
      return true;
    } catch (CodecException e) {
      return false;
    }
  }

  @Test
  void schemaAgreesWithTheCodec() {
    String commands =
        """
        {}
        []
        7
        {"extra":1}
        {"color":"RED"}
        {"color":"green"}
        {"color":"GREEN"}
        {"color":null}
        {"color":{"RED":1}}
        {"byColor":{"RED":["2020-01-01T00:00:00Z",null]}}
        {"byColor":{"BLUE":[]}}
        {"byColor":{"RED":["tomorrow"]}}
        {"byColor":{"RED":"2020-01-01T00:00:00Z"}}
        {"byNumber":{"7":"AQI="}}
        {"byNumber":{"seven":"AQI="}}
        {"byNumber":{"3000000000":"AQI="}}
        {"byNumber":{"7":"!"}}
        {"tree":{"Branch":{"children":[{"Leaf":{"size":1}},{"Branch":{"children":[]}}]}}}
        {"tree":{"Branch":{"children":[{"Twig":{}}]}}}
        {"tree":{"Branch":{"children":[{"Leaf":{"size":1,"age":2}}]}}}
        {"tree":{"Leaf":{}}}
        {"tree":{"Leaf":{"size":null}}}
        {"tree":{"Leaf":{"size":3000000000}}}
        {"tree":{"Leaf":{"size":1e0}}}
        {"tree":{"Leaf":{"size":"1"}}}
        {"bean":{}}
        {"bean":{"count":3000000000}}
        {"bean":{"total":1}}
        {"box":{"content":[1,2]}}
        {"box":{"content":[1,70000]}}
        {"any":{"a":[1,{"b":null}]},"color":"RED"}
        {"any":{"a":[]},"color":"BLUE"}
        {"anything":1}
        """;
    assertThat(commands.lines())
        .allSatisfy(json ->
            assertThat(mismatch(Everything.class, Object.class, json) == null)
                .as(json)
                .isEqualTo(decodes(Everything.class, json)));
  }

  @Test
  void customizedTypeMustBeUnchangedIfItIsUsed() {
    assertThat(mismatch(Tagged.class, Tagged.class, "{\"tag\":\"RED\"}")).isNull();
    assertThat(mismatch(Tagged.class, OtherTagged.class, "{}")).isNull();
    assertThat(mismatch(Tagged.class, OtherTagged.class, "{\"tag\":\"BLUE\"}"))
        .isEqualTo("a changed type at /tag");
  }

  /** {@link Tree} with other Java names. The name of an interface is not inherited. */
  @JsonTypeName("Leaf")
  sealed interface Plant {}

  @JsonTypeName("Leaf")
  record Needle(int size) implements Plant {}

  static final class Nested {
    @JsonTypeName
    record Branch(List<Plant> children) implements Plant {}
  }

  @Test
  void renamedClassKeepsItsEncodingAndSchema() {
    Plant plant = new Nested.Branch(List.of(new Needle(1)));
    byte[] stored = Codec.json(Tree.class).encode(new Branch(List.of(new Leaf(1))));
    assertThat(Codec.json(Plant.class).encode(plant)).isEqualTo(stored);
    assertThat(Codec.json(Plant.class).decode(stored)).isEqualTo(plant);
    assertThat(decodes(Plant.class, "{\"Needle\":{\"size\":1}}")).isFalse();
    assertThat(CommandSchemas.of(Plant.class).encoded())
        .isEqualTo(CommandSchemas.of(Tree.class).encoded());
  }

  sealed interface Clash {
    record First() implements Clash {}

    @JsonTypeName("First")
    record Second() implements Clash {}
  }

  sealed interface Resolved {
    record Same() implements Resolved {}

    final class Inner {
      @JsonTypeName("Other")
      record Same() implements Resolved {}
    }
  }

  @Test
  void onlyStoredNamesMustBeUnique() {
    assertThatThrownBy(() -> Codec.json(Clash.class)).hasMessageContaining("have the same name");
    Codec<Resolved> codec = Codec.json(Resolved.class);
    for (Resolved value : List.of(new Resolved.Same(), new Resolved.Inner.Same())) {
      assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
    }
  }

  @Test
  void forgedSchemaIsAMismatch() {
    CommandSchema own = CommandSchemas.of(Long.class);
    for (Shape forged : List.of(new Shape.Sequence(7), new Shape.Scalar("java.lang.Runtime"))) {
      CommandSchema schema = new CommandSchema(List.of(forged));
      assertThat(schema.mismatch(Bytes.utf8("[1]"), own)).isNotNull();
      assertThat(schema.mismatch(Bytes.utf8("1"), own)).isNotNull();
    }
  }

  /** Members of different library versions read each other's schemas. */
  @Test
  void encodingIsStable() {
    assertThat(CommandSchemas.of(Tree.class).encoded().utf8())
        .isEqualTo(
            """
            [{"Union":{"classes":{"Branch":1,"Leaf":3}}},\
            {"Struct":{"properties":{"children":2},"required":["children"]}},\
            {"Sequence":{"element":0}},\
            {"Struct":{"properties":{"size":4},"required":["size"]}},\
            {"Scalar":{"className":"int"}}]\
            """);
  }
}
