package dev.balsa.lab.transcript;

import java.lang.reflect.RecordComponent;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.type.WritableTypeId;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;

/**
 * Makes Jackson write a record with one component as that component. Unlike {@code @JsonValue},
 * this keeps both names if the record and its component each implement a sealed interface.
 */
final class SingleComponentRecords {
  private SingleComponentRecords() {}

  static JacksonModule module() {
    return new SimpleModule("single-component-records")
        .setSerializerModifier(
            new ValueSerializerModifier() {
              @Override
              public ValueSerializer<?> modifySerializer(
                  SerializationConfig config,
                  BeanDescription.Supplier bean,
                  ValueSerializer<?> standard) {
                Class<?> type = bean.getBeanClass();
                return hasOneComponent(type)
                    ? new Serializer(type.getRecordComponents()[0])
                    : standard;
              }
            })
        .setDeserializerModifier(
            new ValueDeserializerModifier() {
              @Override
              public ValueDeserializer<?> modifyDeserializer(
                  DeserializationConfig config,
                  BeanDescription.Supplier bean,
                  ValueDeserializer<?> standard) {
                Class<?> type = bean.getBeanClass();
                return hasOneComponent(type)
                    ? new Deserializer(type.getRecordComponents()[0])
                    : standard;
              }
            });
  }

  private static boolean hasOneComponent(Class<?> type) {
    return type.isRecord() && type.getRecordComponents().length == 1;
  }

  private static final class Serializer extends ValueSerializer<Object> {
    private final RecordComponent component;

    Serializer(RecordComponent component) {
      this.component = component;
    }

    @Override
    public void serialize(Object record, JsonGenerator generator, SerializationContext context) {
      Object value;
      try {
        value = component.getAccessor().invoke(record);
      } catch (ReflectiveOperationException e) {
        throw DatabindException.from(generator, "cannot read " + component, e);
      }
      JavaType declared = context.constructType(component.getGenericType());
      TypeSerializer names = context.findTypeSerializer(declared);
      if (names == null) {
        context.findContentValueSerializer(declared, null).serialize(value, generator, context);
      } else {
        context
            .findContentValueSerializer(value.getClass(), null)
            .serializeWithType(value, generator, context, names);
      }
    }

    @Override
    public void serializeWithType(
        Object record,
        JsonGenerator generator,
        SerializationContext context,
        TypeSerializer names) {
      WritableTypeId name =
          names.writeTypePrefix(generator, context, names.typeId(record, JsonToken.VALUE_STRING));
      serialize(record, generator, context);
      names.writeTypeSuffix(generator, context, name);
    }
  }

  private static final class Deserializer extends ValueDeserializer<Object> {
    private final RecordComponent component;

    Deserializer(RecordComponent component) {
      this.component = component;
    }

    @Override
    public Object deserialize(JsonParser parser, DeserializationContext context) {
      Class<?> type = component.getDeclaringRecord();
      if (parser.hasToken(JsonToken.VALUE_NULL)) {
        return context.handleUnexpectedToken(type, parser);
      }
      Object value =
          context.readValue(
              parser, context.getTypeFactory().constructType(component.getGenericType()));
      try {
        return type.getConstructor(component.getType()).newInstance(value);
      } catch (ReflectiveOperationException e) {
        throw context.instantiationException(type, e.getCause() == null ? e : e.getCause());
      }
    }
  }
}
