package dev.balsa.server.transport;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.balsa.core.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.json.JsonFactory;

/**
 * Converts etcd API messages from the JSON of etcd's gateway: field names as in the protobuf files,
 * 64-bit integers as strings, bytes in base64, and fields with default values omitted. As in etcd,
 * camel case names are also accepted, and unknown fields are ignored. Thread-safe.
 */
public final class ProtoJson {
  private static final JsonFormat.Parser PARSER = JsonFormat.parser().ignoringUnknownFields();

  private final JsonFactory factory;

  /** Creates a reader that rejects JSON nested deeper than {@code depthMax}. */
  public ProtoJson(int depthMax) {
    this.factory =
        JsonFactory.builder()
            .disable(TokenStreamFactory.Feature.CHARSET_DETECTION)
            .streamReadConstraints(
                StreamReadConstraints.builder().maxNestingDepth(depthMax).build())
            .build();
  }

  /**
   * Merges a JSON object into a message. Blank input and {@code null} are the empty message.
   *
   * @throws InvalidProtocolBufferException if the input is not valid JSON for the message's type
   */
  void read(Bytes json, Message.Builder into) throws InvalidProtocolBufferException {
    String text = utf8(json);
    boolean isEmpty;
    List<Replacement> unwrapped = new ArrayList<>();
    // JsonFormat accepts malformed JSON and has no configurable depth limit, so Jackson goes first.
    try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), text)) {
      isEmpty = parser.nextToken() == null || parser.hasToken(JsonToken.VALUE_NULL);
      if (!isEmpty) {
        checkMessage(parser, into.getDescriptorForType(), unwrapped);
      }
      if (parser.nextToken() != null) {
        throw new InvalidProtocolBufferException("invalid JSON: more than one value");
      }
    } catch (JacksonException e) {
      String where =
          e.getLocation() == null ? "" : " at character " + e.getLocation().getCharOffset();
      throw new InvalidProtocolBufferException(
          "invalid JSON" + where + ": " + e.getOriginalMessage());
    }
    if (!isEmpty) {
      PARSER.merge(unwrapped.isEmpty() ? text : replace(text, unwrapped), into);
    }
  }

  /** New text for the characters from {@code start}, inclusive, to {@code end}, exclusive. */
  private record Replacement(int start, int end, String text) {}

  private static String replace(String text, List<Replacement> replacements) {
    StringBuilder result = new StringBuilder(text.length());
    int copied = 0;
    for (Replacement each : replacements) {
      result.append(text, copied, each.start()).append(each.text());
      copied = each.end();
    }
    return result.append(text, copied, text.length()).toString();
  }

  /**
   * Rejects input that {@link JsonFormat} accepts and etcd does not: unknown enum names, and arrays
   * in the place of single values. Collects the base64 values with line breaks, which only etcd
   * accepts.
   */
  private static void checkMessage(JsonParser parser, Descriptor type, List<Replacement> unwrapped)
      throws InvalidProtocolBufferException {
    if (!parser.isExpectedStartObjectToken()) {
      throw new InvalidProtocolBufferException("expected an object for " + type.getName());
    }
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      FieldDescriptor field = field(type, name);
      if (parser.nextToken() == JsonToken.VALUE_NULL || field == null) {
        parser.skipChildren();
      } else if (!field.isRepeated()) {
        checkValue(parser, field, unwrapped);
      } else if (parser.isExpectedStartArrayToken()) {
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          checkValue(parser, field, unwrapped);
        }
      } else {
        throw new InvalidProtocolBufferException("expected an array for " + field.getName());
      }
    }
  }

  private static void checkValue(
      JsonParser parser, FieldDescriptor field, List<Replacement> unwrapped)
      throws InvalidProtocolBufferException {
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      checkMessage(parser, field.getMessageType(), unwrapped);
    } else if (parser.currentToken().isStructStart()) {
      throw new InvalidProtocolBufferException("expected a single value for " + field.getName());
    } else if (field.getJavaType() == FieldDescriptor.JavaType.ENUM
        && parser.hasToken(JsonToken.VALUE_STRING)
        && field.getEnumType().findValueByName(parser.getString()) == null) {
      throw new InvalidProtocolBufferException(
          "unknown value \"" + parser.getString() + "\" for " + field.getName());
    } else if (field.getJavaType() == FieldDescriptor.JavaType.BYTE_STRING
        && parser.hasToken(JsonToken.VALUE_STRING)) {
      int start = (int) parser.currentTokenLocation().getCharOffset();
      String value = parser.getString();
      String joined = value.replace("\n", "").replace("\r", "");
      // A quote or a backslash is invalid in base64, and would change the meaning of the JSON.
      if (joined.length() < value.length() && !joined.contains("\"") && !joined.contains("\\")) {
        int end = (int) parser.currentLocation().getCharOffset();
        unwrapped.add(new Replacement(start, end, '"' + joined + '"'));
      }
    }
  }

  private static @Nullable FieldDescriptor field(Descriptor type, String name) {
    for (FieldDescriptor field : type.getFields()) {
      if (name.equals(field.getName()) || name.equals(field.getJsonName())) {
        return field;
      }
    }
    return null;
  }

  /**
   * Returns the end of the object that starts at an offset, or the length of the input if there is
   * no valid object, so that {@link #read} reports the error.
   */
  int objectEnd(Bytes json, int offset) {
    try (JsonParser parser =
        factory.createParser(
            ObjectReadContext.empty(),
            json.sharedArray(),
            json.sharedOffset() + offset,
            json.length() - offset)) {
      return parser.nextToken() == JsonToken.START_OBJECT
          ? offset + (int) parser.skipChildren().currentLocation().getByteOffset()
          : json.length();
    } catch (JacksonException invalid) {
      return json.length();
    }
  }

  private static String utf8(Bytes bytes) throws InvalidProtocolBufferException {
    ByteBuffer buffer = ByteBuffer.wrap(bytes.sharedArray(), bytes.sharedOffset(), bytes.length());
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(buffer).toString();
    } catch (CharacterCodingException e) {
      throw new InvalidProtocolBufferException("invalid JSON: not UTF-8: " + e.getMessage());
    }
  }
}
