package dev.balsa.codec;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/**
 * Sorts maps and sets whose iteration order differs between processes. Sequenced ones keep their
 * order, because a state machine that is restored from a snapshot may depend on it.
 */
final class StableOrder extends ValueSerializerModifier {
  private static final long serialVersionUID = 1;

  @Override
  public ValueSerializer<?> modifyMapSerializer(
      SerializationConfig config,
      MapType type,
      BeanDescription.Supplier description,
      ValueSerializer<?> serializer) {
    return type.isTypeOrSubTypeOf(SequencedMap.class)
        ? serializer
        : new MapSerializer(
            config
                .getTypeFactory()
                .constructMapType(SequencedMap.class, type.getKeyType(), type.getContentType()));
  }

  @Override
  public ValueSerializer<?> modifyCollectionSerializer(
      SerializationConfig config,
      CollectionType type,
      BeanDescription.Supplier description,
      ValueSerializer<?> serializer) {
    return type.isTypeOrSubTypeOf(Set.class) || type.isTypeOrSuperTypeOf(Set.class)
        ? new SetSerializer(
            config.getTypeFactory().constructCollectionType(List.class, type.getContentType()))
        : serializer;
  }

  private static void write(
      Object value, JavaType type, JsonGenerator generator, SerializationContext context) {
    context.findContentValueSerializer(type, null).serialize(value, generator, context);
  }

  /** Sorts by the natural order of the keys. */
  private static final class MapSerializer extends ValueSerializer<Map<?, ?>> {
    private final JavaType sequenced;

    MapSerializer(JavaType sequenced) {
      this.sequenced = sequenced;
    }

    @Override
    public void serialize(Map<?, ?> map, JsonGenerator generator, SerializationContext context) {
      write(map instanceof SequencedMap ? map : new TreeMap<>(map), sequenced, generator, context);
    }
  }

  /** Sorts by the JSON of the elements, which need not be comparable. */
  private static final class SetSerializer extends ValueSerializer<Collection<?>> {
    private final JavaType list;

    SetSerializer(JavaType list) {
      this.list = list;
    }

    @Override
    public void serialize(
        Collection<?> values, JsonGenerator generator, SerializationContext context) {
      if (values instanceof SequencedCollection) {
        write(new ArrayList<>(values), list, generator, context);
        return;
      }
      List<String> elements = new ArrayList<>();
      for (Object value : values) {
        StringWriter out = new StringWriter();
        try (JsonGenerator element = ((StrictGenerator) generator).fork(out)) {
          // A list adds the name of a sealed type's class. Its brackets are removed below.
          write(Collections.singletonList(value), list, element, context);
        }
        elements.add(out.getBuffer().substring(1, out.getBuffer().length() - 1));
      }
      Collections.sort(elements);
      generator.writeRawValue("[" + String.join(",", elements) + "]");
    }
  }
}
