package dev.balsa.server.transport;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import dev.balsa.core.Bytes;
import dev.balsa.core.json.JsonWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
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

  /** A JSON number, within bounds that keep its conversion cheap. */
  private static final Pattern NUMBER =
      Pattern.compile("-?(0|[1-9]\\d{0,40})(\\.\\d{1,40})?([eE][+-]?\\d{1,2})?");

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
   * Merges a JSON object into a message. As in etcd, blank input is the empty message, and any text
   * after the object is ignored.
   *
   * @throws InvalidProtocolBufferException if the input is not valid JSON for the message's type
   */
  void read(Bytes json, Message.Builder into) throws InvalidProtocolBufferException {
    String text = utf8(json);
    int end;
    List<Replacement> replacements = new ArrayList<>();
    // JsonFormat accepts malformed JSON and has no configurable depth limit, so Jackson goes first.
    try (JsonParser parser = factory.createParser(ObjectReadContext.empty(), text)) {
      if (parser.nextToken() == null) {
        return;
      }
      checkMessage(parser, into.getDescriptorForType(), replacements);
      end = (int) parser.currentLocation().getCharOffset();
    } catch (JacksonException e) {
      String where =
          e.getLocation() == null ? "" : " at character " + e.getLocation().getCharOffset();
      throw new InvalidProtocolBufferException(
          "invalid JSON" + where + ": " + e.getOriginalMessage());
    }
    String object = text.substring(0, end);
    PARSER.merge(replacements.isEmpty() ? object : replace(object, replacements), into);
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
   * Rejects input that {@link JsonFormat} accepts and etcd does not, such as repeated fields and
   * values of the wrong type, and collects the values that it would misread.
   */
  private static void checkMessage(
      JsonParser parser, Descriptor type, List<Replacement> replacements)
      throws InvalidProtocolBufferException {
    if (!parser.isExpectedStartObjectToken()) {
      throw new InvalidProtocolBufferException("expected an object for " + type.getName());
    }
    Set<FieldDescriptor> seen = new HashSet<>();
    for (String name = parser.nextName(); name != null; name = parser.nextName()) {
      FieldDescriptor field = field(type, name);
      if (field != null && !seen.add(field)) {
        throw new InvalidProtocolBufferException("duplicate field " + field.getName());
      }
      if (parser.nextToken() == JsonToken.VALUE_NULL || field == null) {
        parser.skipChildren();
      } else if (!field.isRepeated()) {
        checkValue(parser, field, replacements);
      } else if (parser.isExpectedStartArrayToken()) {
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          checkValue(parser, field, replacements);
        }
      } else {
        throw new InvalidProtocolBufferException("expected an array for " + field.getName());
      }
    }
  }

  private static void checkValue(
      JsonParser parser, FieldDescriptor field, List<Replacement> replacements)
      throws InvalidProtocolBufferException {
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      checkMessage(parser, field.getMessageType(), replacements);
    } else if (parser.currentToken().isStructStart()) {
      throw new InvalidProtocolBufferException("expected a single value for " + field.getName());
    } else {
      int start = (int) parser.currentTokenLocation().getCharOffset();
      String value = parser.getString();
      boolean quoted = parser.hasToken(JsonToken.VALUE_STRING);
      String meant = quoted ? meaning(field, value) : value;
      if (!isValid(field, parser.currentToken(), meant)) {
        throw new InvalidProtocolBufferException("invalid value for " + field.getName());
      }
      if (!meant.equals(value)) {
        int end = (int) parser.currentLocation().getCharOffset();
        replacements.add(new Replacement(start, end, JsonWriter.quoted(meant)));
      }
    }
  }

  /** Returns the string that {@link JsonFormat} reads as etcd reads the given one. */
  private static String meaning(FieldDescriptor field, String value) {
    return switch (field.getJavaType()) {
      case BYTE_STRING -> value.replace("\n", "").replace("\r", "");
      // Both ignore an unknown name, but only JsonFormat accepts a number in quotes.
      case ENUM -> field.getEnumType().findValueByName(value) == null ? "" : value;
      default -> value;
    };
  }

  private static boolean isValid(FieldDescriptor field, JsonToken token, String value) {
    return switch (field.getJavaType()) {
      case BOOLEAN -> token.isBoolean();
      case BYTE_STRING -> token == JsonToken.VALUE_STRING;
      case STRING ->
          token == JsonToken.VALUE_STRING && StandardCharsets.UTF_8.newEncoder().canEncode(value);
      case ENUM -> !token.isBoolean();
      default -> NUMBER.matcher(value).matches();
    };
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
