package dev.balsa.cli.client;

import com.google.protobuf.ByteString;
import dev.balsa.core.Bytes;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.etcd.kv.KeyValue;
import java.util.Base64;

/** Formats keys and values for output. */
public final class KeyValueFormat {
  private KeyValueFormat() {}

  /**
   * Returns valid UTF-8 unchanged, and any other bytes in Base64 with the prefix {@code base64:}.
   */
  public static String text(Bytes bytes) {
    String text = bytes.utf8();
    return Bytes.utf8(text).equals(bytes)
        ? text
        : "base64:" + Base64.getEncoder().encodeToString(bytes.toArray());
  }

  static String text(ByteString bytes) {
    return text(Bytes.wrap(bytes.toByteArray()));
  }

  static JsonWriter json(KeyValue pair) {
    return new JsonWriter()
        .text("key", text(pair.getKey()))
        .text("value", text(pair.getValue()))
        .number("createRevision", pair.getCreateRevision())
        .number("modRevision", pair.getModRevision())
        .number("version", pair.getVersion());
  }
}
