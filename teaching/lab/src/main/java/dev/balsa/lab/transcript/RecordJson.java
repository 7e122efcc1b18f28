package dev.balsa.lab.transcript;

import dev.balsa.core.Bytes;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Records as JSON, and back. The records of the core are the format: what they are made of is what
 * stands in a line. Stateless and safe for use by many threads.
 *
 * <p>A record is an object with a field for each component, without those that are 0, false, empty
 * or null. A record with one component is written as that component. A record of a sealed interface
 * is an object with one field, which names the record. {@link Bytes} are a string with one
 * character from 0 to 255 for each byte.
 */
final class RecordJson {
  /*
   * Text of strangers is read with this. The types come from the declarations alone, and never from
   * the text, which can only choose among the records of a sealed interface; so nothing can be made
   * that no transcript holds, and the depth of the recursion has a bound.
   */
  private static final JsonFactory FACTORY = new JsonFactory();

  /** A component: its name, its type and how to read it. */
  private record Part(String name, Type type, MethodHandle accessor) {}

  /** The components and the constructor of a record class. */
  private record Shape(List<Part> parts, MethodHandle constructor) {}

  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          return shape(type);
        }
      };

  private static final ClassValue<Map<String, Class<?>>> KINDS =
      new ClassValue<>() {
        @Override
        protected Map<String, Class<?>> computeValue(Class<?> type) {
          Map<String, Class<?>> kinds = new HashMap<>();
          addKinds(type, kinds);
          return kinds;
        }
      };

  private RecordJson() {}

  private static Shape shape(Class<?> type) {
    try {
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      List<Part> parts = new ArrayList<>();
      List<Class<?>> types = new ArrayList<>();
      for (RecordComponent component : type.getRecordComponents()) {
        parts.add(
            new Part(
                component.getName(),
                component.getGenericType(),
                lookup
                    .unreflect(component.getAccessor())
                    .asType(MethodType.methodType(Object.class, Object.class))));
        types.add(component.getType());
      }
      MethodHandle constructor =
          lookup.findConstructor(type, MethodType.methodType(void.class, types));
      return new Shape(
          parts,
          constructor
              .asType(constructor.type().generic())
              .asSpreader(Object[].class, types.size()));
    } catch (IllegalAccessException | NoSuchMethodException notPublic) {
      throw new IllegalStateException(type + " is no public record", notPublic);
    }
  }

  private static void addKinds(Class<?> type, Map<String, Class<?>> kinds) {
    for (Class<?> each : type.getPermittedSubclasses()) {
      if (each.isRecord()) {
        kinds.put(each.getSimpleName(), each);
      } else {
        addKinds(each, kinds);
      }
    }
  }

  /** Appends a value of the declared type. */
  static void write(StringBuilder out, Object value, Type declared) {
    switch (value) {
      case Record record -> {
        if (declared instanceof Class<?> type && type.isSealed()) {
          out.append("{\"").append(value.getClass().getSimpleName()).append("\":");
          writeRecord(out, record);
          out.append('}');
        } else {
          writeRecord(out, record);
        }
      }
      case List<?> list -> {
        Type element = element(declared);
        out.append('[');
        for (int i = 0; i < list.size(); i++) {
          if (i > 0) {
            out.append(',');
          }
          write(out, list.get(i), element);
        }
        out.append(']');
      }
      case Bytes bytes -> quote(out, latin(bytes));
      case String text -> quote(out, text);
      case Enum<?> constant -> quote(out, constant.name());
      default -> out.append(value);
    }
  }

  private static void writeRecord(StringBuilder out, Record record) {
    List<Part> parts = SHAPES.get(record.getClass()).parts();
    if (parts.size() == 1) {
      Object only = component(parts.getFirst(), record);
      write(out, only == null ? "" : only, parts.getFirst().type());
      return;
    }
    out.append('{');
    boolean first = true;
    for (int i = 0; i < parts.size(); i++) {
      Part part = parts.get(i);
      Object value = component(part, record);
      if (value != null && !isLeftOut(value)) {
        out.append(first ? "\"" : ",\"").append(part.name()).append("\":");
        write(out, value, part.type());
        first = false;
      }
    }
    out.append('}');
  }

  private static @Nullable Object component(Part part, Record record) {
    try {
      return part.accessor().invokeExact((Object) record);
    } catch (Throwable unexpected) {
      throw new IllegalStateException("cannot read " + part.name(), unexpected);
    }
  }

  private static boolean isLeftOut(Object value) {
    return switch (value) {
      case Long number -> number == 0;
      case Integer number -> number == 0;
      case Boolean truth -> !truth;
      case String text -> text.isEmpty();
      case Bytes bytes -> bytes.isEmpty();
      case List<?> list -> list.isEmpty();
      default -> false;
    };
  }

  private static String latin(Bytes bytes) {
    return new String(
        bytes.sharedArray(), bytes.sharedOffset(), bytes.length(), StandardCharsets.ISO_8859_1);
  }

  private static void quote(StringBuilder out, String text) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      if (each == '"' || each == '\\') {
        out.append('\\').append(each);
      } else if (each < ' ' || (each >= 0x7f && each < 0xa0) || Character.isSurrogate(each)) {
        out.append("\\u");
        for (int shift = 12; shift >= 0; shift -= 4) {
          out.append(Character.forDigit(each >> shift & 15, 16));
        }
      } else {
        out.append(each);
      }
    }
    out.append('"');
  }

  private static Type element(Type list) {
    return ((ParameterizedType) list).getActualTypeArguments()[0];
  }

  /**
   * Reads a record, or one of the records of a sealed interface.
   *
   * @throws IllegalArgumentException if the text is not exactly one such record; the message says
   *     why
   */
  static <T> T read(String text, Class<T> type) {
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      parser.nextToken();
      T value = type.cast(read(parser, type));
      if (parser.nextToken() != null) {
        throw new IllegalArgumentException("more than one value");
      }
      return value;
    } catch (JacksonException notJson) {
      throw new IllegalArgumentException("no JSON: " + notJson.getOriginalMessage(), notJson);
    }
  }

  private static Object read(JsonParser parser, Type declared) {
    if (declared instanceof ParameterizedType) {
      expect(parser, JsonToken.START_ARRAY);
      List<Object> list = new ArrayList<>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        list.add(read(parser, element(declared)));
      }
      return list;
    }
    Class<?> type = (Class<?>) declared;
    if (type.isRecord()) {
      return readRecord(parser, type);
    }
    if (type.isSealed()) {
      expect(parser, JsonToken.START_OBJECT);
      expect(parser, parser.nextToken(), JsonToken.PROPERTY_NAME);
      Class<?> kind = KINDS.get(type).get(parser.currentName());
      if (kind == null) {
        throw new IllegalArgumentException(
            "no " + type.getSimpleName() + " is called \"" + parser.currentName() + "\"");
      }
      parser.nextToken();
      Object value = readRecord(parser, kind);
      expect(parser, parser.nextToken(), JsonToken.END_OBJECT);
      return value;
    }
    return readPlain(parser, type);
  }

  private static Object readPlain(JsonParser parser, Class<?> type) {
    if (type == long.class || type == Long.class) {
      expect(parser, JsonToken.VALUE_NUMBER_INT);
      return parser.getLongValue();
    }
    if (type == int.class) {
      expect(parser, JsonToken.VALUE_NUMBER_INT);
      return parser.getIntValue();
    }
    if (type == boolean.class) {
      expect(parser, JsonToken.VALUE_TRUE);
      return true;
    }
    expect(parser, JsonToken.VALUE_STRING);
    String text = parser.getString();
    if (type == Bytes.class) {
      if (text.chars().anyMatch(each -> each > 0xff)) {
        throw new IllegalArgumentException("a character above 255 stands for no byte");
      }
      return Bytes.wrap(text.getBytes(StandardCharsets.ISO_8859_1));
    }
    return type.isEnum() ? constant(type, text) : text;
  }

  private static Object constant(Class<?> type, String name) {
    for (Object each : type.getEnumConstants()) {
      if (((Enum<?>) each).name().equals(name)) {
        return each;
      }
    }
    throw new IllegalArgumentException("no " + type.getSimpleName() + " is called " + name);
  }

  private static Object readRecord(JsonParser parser, Class<?> type) {
    Shape shape = SHAPES.get(type);
    List<Part> parts = shape.parts();
    @Nullable Object[] values = new @Nullable Object[parts.size()];
    if (parts.size() == 1) {
      values[0] = read(parser, parts.getFirst().type());
      return construct(shape, values);
    }
    expect(parser, JsonToken.START_OBJECT);
    while (parser.nextToken() != JsonToken.END_OBJECT) {
      int at = position(parts, parser.currentName(), type);
      if (values[at] != null) {
        throw new IllegalArgumentException("\"" + parser.currentName() + "\" stands there twice");
      }
      parser.nextToken();
      values[at] = read(parser, parts.get(at).type());
    }
    for (int i = 0; i < values.length; i++) {
      if (values[i] == null) {
        values[i] = absent(parts.get(i).type());
      }
    }
    return construct(shape, values);
  }

  private static int position(List<Part> parts, String name, Class<?> type) {
    for (int i = 0; i < parts.size(); i++) {
      if (parts.get(i).name().equals(name)) {
        return i;
      }
    }
    throw new IllegalArgumentException(type.getSimpleName() + " has no \"" + name + "\"");
  }

  /** The value of a component that was left out. */
  private static @Nullable Object absent(Type type) {
    if (type == long.class) {
      return 0L;
    }
    if (type == int.class) {
      return 0;
    }
    if (type == boolean.class) {
      return false;
    }
    if (type == String.class) {
      return "";
    }
    if (type == Bytes.class) {
      return Bytes.EMPTY;
    }
    return type instanceof ParameterizedType ? List.of() : null;
  }

  private static Object construct(Shape shape, @Nullable Object[] values) {
    try {
      return shape.constructor().invoke(values);
    } catch (NullPointerException missing) {
      throw new IllegalArgumentException("something is missing", missing);
    } catch (RuntimeException refused) {
      throw refused;
    } catch (Throwable unexpected) {
      throw new IllegalStateException("a record cannot be made", unexpected);
    }
  }

  private static void expect(JsonParser parser, JsonToken expected) {
    expect(parser, parser.currentToken(), expected);
  }

  private static void expect(JsonParser parser, @Nullable JsonToken found, JsonToken expected) {
    if (found != expected) {
      throw new IllegalArgumentException(
          expected
              + " expected, not "
              + found
              + ", at character "
              + parser.currentLocation().getColumnNr());
    }
  }
}
