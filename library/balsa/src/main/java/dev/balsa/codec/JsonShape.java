package dev.balsa.codec;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * How values of one Java type are written and read as JSON. Built once per type by {@link
 * JsonShapes}.
 */
sealed interface JsonShape {
  /** The expected value in an error message, with its article. */
  String name();

  /** Writes a value. */
  void write(JsonGenerator generator, @Nullable Object value);

  /**
   * Reads the value that begins at the parser's current token, and leaves the parser at its last
   * token.
   */
  Object read(JsonParser parser);

  /** The present token, for error messages. */
  static String found(JsonParser parser) {
    JsonToken token = parser.currentToken();
    return switch (token) {
      case null -> "the end";
      case START_OBJECT -> "an object";
      case START_ARRAY -> "an array";
      case END_OBJECT, END_ARRAY -> "the end of it";
      case VALUE_NULL -> "null, which is not allowed";
      case VALUE_STRING -> "the string \"" + shortened(parser.getString()) + "\"";
      default -> shortened(String.valueOf(parser.getString()));
    };
  }

  private static String shortened(String text) {
    return text.length() <= 40 ? text : text.substring(0, 40) + "…";
  }

  private static JsonMismatch expected(JsonShape shape, JsonParser parser) {
    return new JsonMismatch("expected " + shape.name() + ", found " + found(parser));
  }

  private static JsonMismatch cannotWrite(JsonShape shape, @Nullable Object value) {
    return new JsonMismatch(
        "expected "
            + shape.name()
            + ", found "
            + (value == null ? "null, which is not allowed" : value.getClass().getName()));
  }

  /** A string, number, boolean or enum constant. */
  record Scalar(String name, Class<?> type, Writer writer, Reader reader) implements JsonShape {
    /** Writes a value of exactly the scalar's type. */
    interface Writer {
      void write(JsonGenerator generator, Object value);
    }

    /** Reads a value, or returns null if the parser stands on something else. */
    interface Reader {
      @Nullable Object read(JsonParser parser);
    }

    @Override
    public void write(JsonGenerator generator, @Nullable Object value) {
      if (value == null || !type.isInstance(value)) {
        throw cannotWrite(this, value);
      }
      writer.write(generator, value);
    }

    @Override
    public Object read(JsonParser parser) {
      Object value = reader.read(parser);
      if (value == null) {
        throw expected(this, parser);
      }
      return value;
    }
  }

  /** A list, read as an unmodifiable one. */
  record Listing(JsonShape element) implements JsonShape {
    @Override
    public String name() {
      return "an array";
    }

    @Override
    public void write(JsonGenerator generator, @Nullable Object value) {
      if (!(value instanceof List<?> list)) {
        throw cannotWrite(this, value);
      }
      generator.writeStartArray();
      int position = 0;
      for (Object item : list) {
        try {
          element.write(generator, item);
        } catch (JsonMismatch e) {
          throw e.inside("[" + position + "]");
        }
        position++;
      }
      generator.writeEndArray();
    }

    @Override
    public Object read(JsonParser parser) {
      if (parser.currentToken() != JsonToken.START_ARRAY) {
        throw expected(this, parser);
      }
      List<Object> items = new ArrayList<>();
      while (parser.nextToken() != JsonToken.END_ARRAY) {
        try {
          items.add(element.read(parser));
        } catch (JsonMismatch e) {
          throw e.inside("[" + items.size() + "]");
        }
      }
      return List.copyOf(items);
    }
  }

  /** A map with text keys, read as an unmodifiable one that keeps the order. */
  record Mapping(JsonShape element) implements JsonShape {
    /** A map without an order of its own has another one in each process. */
    private static Collection<? extends Map.Entry<?, ?>> inOrder(Map<?, ?> map) {
      if (map instanceof SequencedMap<?, ?> || map.size() < 2) {
        return map.entrySet();
      }
      List<Map.Entry<?, ?>> entries = new ArrayList<>(map.entrySet());
      entries.sort(Comparator.comparing(entry -> String.valueOf(entry.getKey())));
      return entries;
    }

    @Override
    public String name() {
      return "an object";
    }

    @Override
    public void write(JsonGenerator generator, @Nullable Object value) {
      if (!(value instanceof Map<?, ?> map)) {
        throw cannotWrite(this, value);
      }
      generator.writeStartObject();
      for (Map.Entry<?, ?> entry : inOrder(map)) {
        if (!(entry.getKey() instanceof String key)) {
          throw new JsonMismatch("the keys of a map must be strings, found " + entry.getKey());
        }
        generator.writeName(WritableJson.name(key));
        try {
          element.write(generator, entry.getValue());
        } catch (JsonMismatch e) {
          throw e.inside("." + key);
        }
      }
      generator.writeEndObject();
    }

    @Override
    public Object read(JsonParser parser) {
      if (parser.currentToken() != JsonToken.START_OBJECT) {
        throw expected(this, parser);
      }
      SequencedMap<String, Object> map = new LinkedHashMap<>();
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        String key = parser.currentName();
        parser.nextToken();
        try {
          map.put(key, element.read(parser));
        } catch (JsonMismatch e) {
          throw e.inside("." + key);
        }
      }
      return Collections.unmodifiableSequencedMap(map);
    }
  }

  /** One component of a record. */
  record Component(String name, Method accessor, JsonShape shape, boolean optional) {}

  /**
   * A record. Its components are filled in after it exists, because a record may contain itself.
   */
  record Recording(Class<?> type, Constructor<?> constructor, List<Component> components)
      implements JsonShape {
    @Override
    public String name() {
      return "an object for " + type.getSimpleName();
    }

    @Override
    public void write(JsonGenerator generator, @Nullable Object value) {
      if (!type.isInstance(value)) {
        throw cannotWrite(this, value);
      }
      generator.writeStartObject();
      for (Component component : components) {
        try {
          Object part = component.accessor().invoke(value);
          if (component.optional()) {
            if (!(part instanceof Optional<?> optional)) {
              throw cannotWrite(component.shape(), part);
            }
            if (optional.isEmpty()) {
              continue;
            }
            part = optional.get();
          }
          generator.writeName(component.name());
          component.shape().write(generator, part);
        } catch (JsonMismatch e) {
          throw e.inside("." + component.name());
        } catch (InvocationTargetException e) {
          throw new JsonMismatch("its accessor threw " + e.getCause(), e.getCause())
              .inside("." + component.name());
        } catch (IllegalAccessException e) {
          throw new IllegalStateException("checked when the codec was made", e);
        }
      }
      generator.writeEndObject();
    }

    @Override
    public Object read(JsonParser parser) {
      if (parser.currentToken() != JsonToken.START_OBJECT) {
        throw expected(this, parser);
      }
      @Nullable Object[] arguments = new @Nullable Object[components.size()];
      while (parser.nextToken() != JsonToken.END_OBJECT) {
        String name = parser.currentName();
        int position = position(name);
        parser.nextToken();
        Component component = components.get(position);
        try {
          Object part = component.shape().read(parser);
          arguments[position] = component.optional() ? Optional.of(part) : part;
        } catch (JsonMismatch e) {
          throw e.inside("." + name);
        }
      }
      for (int i = 0; i < arguments.length; i++) {
        if (arguments[i] == null) {
          if (!components.get(i).optional()) {
            throw new JsonMismatch("\"" + components.get(i).name() + "\" is missing");
          }
          arguments[i] = Optional.empty();
        }
      }
      return construct(arguments);
    }

    private int position(String name) {
      for (int i = 0; i < components.size(); i++) {
        if (components.get(i).name().equals(name)) {
          return i;
        }
      }
      throw new JsonMismatch(
          type.getSimpleName()
              + " has no \""
              + name
              + "\"; it has "
              + components.stream().map(Component::name).toList());
    }

    private Object construct(@Nullable Object[] arguments) {
      try {
        return constructor.newInstance(arguments);
      } catch (InvocationTargetException e) {
        Throwable cause = e.getCause();
        throw new JsonMismatch(type.getSimpleName() + " refused its values: " + cause, cause);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("checked when the codec was made", e);
      }
    }
  }

  /**
   * A value of a sealed interface: an object with one name, that of the value's class. The classes
   * are filled in after the shape exists, because one may contain the interface.
   */
  record Choice(Class<?> type, SequencedMap<String, Case> cases) implements JsonShape {
    /** One class that the interface permits. */
    record Case(Class<?> type, JsonShape shape) {}

    /** A constant of an enum may have a class of its own. */
    private static String nameOf(Object value) {
      return (value instanceof Enum<?> constant ? constant.getDeclaringClass() : value.getClass())
          .getSimpleName();
    }

    @Override
    public String name() {
      return "an object with one of " + cases.keySet();
    }

    @Override
    public void write(JsonGenerator generator, @Nullable Object value) {
      String name = value == null ? "" : nameOf(value);
      Case chosen = cases.get(name);
      if (chosen == null) {
        throw cannotWrite(this, value);
      }
      generator.writeStartObject();
      generator.writeName(name);
      try {
        chosen.shape().write(generator, value);
      } catch (JsonMismatch e) {
        throw e.inside("." + name);
      }
      generator.writeEndObject();
    }

    @Override
    public Object read(JsonParser parser) {
      if (parser.currentToken() != JsonToken.START_OBJECT) {
        throw expected(this, parser);
      }
      if (parser.nextToken() != JsonToken.PROPERTY_NAME) {
        throw new JsonMismatch("expected " + name() + ", found an empty one");
      }
      String name = parser.currentName();
      Case chosen = cases.get(name);
      if (chosen == null) {
        throw new JsonMismatch(
            type.getSimpleName() + " has no \"" + name + "\"; it has " + cases.keySet());
      }
      parser.nextToken();
      Object value;
      try {
        value = chosen.shape().read(parser);
      } catch (JsonMismatch e) {
        throw e.inside("." + name);
      }
      if (parser.nextToken() != JsonToken.END_OBJECT) {
        throw new JsonMismatch(
            "expected the end after \"" + name + "\", found \"" + parser.currentName() + "\"");
      }
      return value;
    }
  }

  /** Any JSON value, by its first token. */
  record Anything() implements JsonShape {
    @Override
    public String name() {
      return "a value";
    }

    @Override
    public void write(JsonGenerator generator, @Nullable Object value) {
      if (value == null) {
        throw cannotWrite(this, null);
      }
      if (value instanceof BigDecimal number) {
        WritableJson.checkDouble(number);
      }
      JsonShapes.of(value).write(generator, value);
    }

    @Override
    public Object read(JsonParser parser) {
      JsonToken token = parser.currentToken();
      return switch (token) {
        case START_OBJECT -> new Mapping(this).read(parser);
        case START_ARRAY -> new Listing(this).read(parser);
        case VALUE_STRING -> parser.getString();
        case VALUE_TRUE -> true;
        case VALUE_FALSE -> false;
        case VALUE_NUMBER_INT ->
            switch (parser.getNumberType()) {
              case INT, LONG -> parser.getLongValue();
              default -> parser.getBigIntegerValue();
            };
        case VALUE_NUMBER_FLOAT -> JsonShapes.finite(parser.getDoubleValue(), parser);
        case null, default -> throw expected(this, parser);
      };
    }
  }
}
