package dev.balsa.core.json;

/** Writes a JSON object, one field at a time. */
public final class JsonWriter {
  private static final String HEXADECIMAL = "0123456789abcdef";

  private final StringBuilder out = new StringBuilder(128).append('{');
  private boolean first = true;

  /** Creates a writer for an empty object. */
  public JsonWriter() {}

  /** Adds a string. */
  public JsonWriter text(String name, String value) {
    name(name);
    quote(value, out);
    return this;
  }

  /** Adds a number. */
  public JsonWriter number(String name, long value) {
    name(name);
    out.append(value);
    return this;
  }

  /** Adds a boolean. */
  public JsonWriter bool(String name, boolean value) {
    name(name);
    out.append(value);
    return this;
  }

  /** Adds a value that is already encoded as JSON. */
  public JsonWriter json(String name, String json) {
    name(name);
    out.append(json);
    return this;
  }

  /** Adds an array of values that are already encoded as JSON. */
  public JsonWriter array(String name, Iterable<String> json) {
    name(name);
    out.append('[').append(String.join(",", json)).append(']');
    return this;
  }

  /** Closes the object and returns its text. The writer must not be used afterward. */
  public String end() {
    return out.append('}').toString();
  }

  /** Returns the text as a JSON string literal. */
  public static String quoted(String text) {
    StringBuilder out = new StringBuilder(text.length() + 2);
    quote(text, out);
    return out.toString();
  }

  private void name(String name) {
    if (!first) {
      out.append(',');
    }
    first = false;
    quote(name, out);
    out.append(':');
  }

  static void quote(String text, StringBuilder out) {
    out.append('"');
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        out.append('\\').append(c);
      } else if (c < ' ') {
        out.append("\\u00").append(HEXADECIMAL.charAt(c >> 4)).append(HEXADECIMAL.charAt(c & 15));
      } else {
        out.append(c);
      }
    }
    out.append('"');
  }
}
