package dev.balsa.lab.nodefiles;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Parses the JSON objects in the lab's files. Thread-safe. */
public final class JsonObjects {
  private JsonObjects() {}

  /**
   * Parses a JSON object.
   *
   * @throws IllegalArgumentException if the text is not exactly one JSON object
   */
  public static ObjectNode parse(String text) {
    try {
      if (JsonMapper.shared().readTree(text) instanceof ObjectNode object) {
        return object;
      }
      throw new IllegalArgumentException("not an object");
    } catch (JacksonException invalid) {
      throw new IllegalArgumentException(invalid.getOriginalMessage(), invalid);
    }
  }
}
