package dev.balsa.internal.machine;

import dev.balsa.codec.Codec;
import dev.balsa.codec.TypeToken;
import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/**
 * Describes the commands that one application version can decode, so that a member can check a
 * command against another member's version without having its classes. Thread-safe.
 */
public final class CommandSchema {
  private static final Codec<List<Shape>> CODEC = Codec.json(new TypeToken<List<Shape>>() {});
  private static final Codec<String> STRINGS = Codec.json(String.class);
  private static final Map<String, Class<?>> PRIMITIVES =
      Map.of(
          "boolean", boolean.class,
          "char", char.class,
          "byte", byte.class,
          "short", short.class,
          "int", int.class,
          "long", long.class,
          "float", float.class,
          "double", double.class);
  private static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNameLength(Integer.MAX_VALUE)
                  .maxStringLength(Integer.MAX_VALUE)
                  .build())
          .build();

  /** The shape of the command comes first. Raw bytes have no shapes. */
  private final List<Shape> shapes;

  private final Bytes encoded;
  private final Map<String, Codec<?>> scalars = new ConcurrentHashMap<>();

  CommandSchema(List<Shape> shapes) {
    this(shapes, Bytes.wrap(CODEC.encode(shapes)));
  }

  private CommandSchema(List<Shape> shapes, Bytes encoded) {
    this.shapes = shapes;
    this.encoded = encoded;
  }

  /**
   * Decodes another member's schema.
   *
   * @throws CodecException if the bytes are not a schema
   */
  public static CommandSchema decode(Bytes encoded) {
    return new CommandSchema(CODEC.decode(encoded.toArray()), encoded);
  }

  /** Returns the encoding, which is the same in every process for the same types. */
  public Bytes encoded() {
    return encoded;
  }

  boolean isJson() {
    return !shapes.isEmpty();
  }

  /**
   * Returns the reason that this schema's version may be unable to decode a command, or null.
   *
   * @param sender the schema of a version that can decode the command
   */
  public @Nullable String mismatch(Bytes command, CommandSchema sender) {
    if (!isJson()) {
      return sender.isJson() ? "it expects raw bytes" : null;
    }
    try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), command.utf8())) {
      in.nextToken();
      String reason = value(in, 0, sender);
      String path = in.streamReadContext().pathAsPointer().toString();
      return reason == null || path.isEmpty() ? reason : reason + " at " + shortened(path);
    } catch (JacksonException e) {
      return "it expects JSON";
    } catch (RuntimeException e) {
      // The schema may name a class that only the other member's JDK has.
      return "its schema is invalid";
    }
  }

  private static String shortened(String text) {
    return text.length() <= 200 ? text : text.substring(0, 200) + "...";
  }

  /** Checks the value at the current token, and on success stops at its last token. */
  private @Nullable String value(JsonParser in, int position, CommandSchema sender) {
    Shape shape = shapes.get(position);
    JsonToken token = in.currentToken();
    if (token == JsonToken.VALUE_NULL) {
      return shape instanceof Shape.Scalar(String name) && PRIMITIVES.containsKey(name)
          ? "null instead of " + name
          : null;
    }
    return switch (shape) {
      case Shape.Opaque opaque -> sender.shapes.contains(opaque) ? skip(in) : "a changed type";
      case Shape.Scalar(String name) when name.equals(Object.class.getName()) -> skip(in);
      case Shape.Scalar(String name) ->
          token.isScalarValue() && accepts(name, in.getString(), token == JsonToken.VALUE_STRING)
              ? null
              : "a value that is not a " + name;
      case Shape.Choice choice when token == JsonToken.VALUE_STRING -> key(in.getString(), choice);
      case Shape.Sequence(int element) when token == JsonToken.START_ARRAY ->
          elements(in, element, sender);
      case Shape.Dictionary map when token == JsonToken.START_OBJECT -> entries(in, map, sender);
      case Shape.Struct(var properties, var required) when token == JsonToken.START_OBJECT ->
          properties(in, properties, required, "property", sender);
      case Shape.Union(var classes) when token == JsonToken.START_OBJECT ->
          properties(in, classes, Set.of(), "class", sender);
      default -> "a changed type";
    };
  }

  private static @Nullable String skip(JsonParser in) {
    in.skipChildren();
    return null;
  }

  private @Nullable String elements(JsonParser in, int element, CommandSchema sender) {
    String reason = null;
    while (reason == null && in.nextToken() != JsonToken.END_ARRAY) {
      reason = value(in, element, sender);
    }
    return reason;
  }

  private @Nullable String entries(JsonParser in, Shape.Dictionary map, CommandSchema sender) {
    Shape keys = shapes.get(map.key());
    boolean isUnchanged = keys instanceof Shape.Opaque && sender.shapes.contains(keys);
    String reason = null;
    while (reason == null && in.nextToken() != JsonToken.END_OBJECT) {
      reason = isUnchanged ? null : key(in.currentName(), keys);
      if (reason == null) {
        in.nextToken();
        reason = value(in, map.value(), sender);
      }
    }
    return reason;
  }

  private @Nullable String key(String text, Shape shape) {
    return switch (shape) {
      case Shape.Choice(var constants) ->
          constants.contains(text) ? null : "unknown constant " + shortened(text);
      case Shape.Scalar(String name) ->
          accepts(name, text, true) || accepts(name, text, false)
              ? null
              : "a key that is not a " + name;
      default -> "a changed type";
    };
  }

  private @Nullable String properties(
      JsonParser in,
      Map<String, Integer> known,
      Set<String> required,
      String kind,
      CommandSchema sender) {
    Set<String> missing = new TreeSet<>(required);
    while (in.nextToken() != JsonToken.END_OBJECT) {
      Integer position = known.get(in.currentName());
      if (position == null) {
        return "unknown " + kind;
      }
      missing.remove(in.currentName());
      in.nextToken();
      String reason = value(in, position, sender);
      if (reason != null) {
        return reason;
      }
    }
    return missing.isEmpty() ? null : "missing property " + missing.iterator().next();
  }

  /** Decodes one token with the real codec, which every application version has for JDK types. */
  private boolean accepts(String className, String text, boolean isString) {
    Codec<?> codec = scalars.computeIfAbsent(className, CommandSchema::scalarCodec);
    try {
      codec.decode(isString ? STRINGS.encode(text) : text.getBytes(StandardCharsets.UTF_8));
      return true;
    } catch (CodecException e) {
      return false;
    }
  }

  private static Codec<?> scalarCodec(String className) {
    Class<?> primitive = PRIMITIVES.get(className);
    try {
      Class<?> type = primitive == null ? Class.forName(className, false, null) : primitive;
      return Codec.json(type);
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException(className + " is not a JDK class", e);
    }
  }
}
