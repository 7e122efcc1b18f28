package dev.balsa.lab.submission;

import dev.balsa.lab.nodefiles.JsonObjects;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A quiz score, computed from the student's answers and the answer key.
 *
 * @param answers whether the answer was correct, by the id of each question that was asked
 */
public record Quiz(Map<String, Boolean> answers) {
  /** The number of questions in a quiz. */
  public static final int QUESTIONS = 10;

  private static final int SCHEMA = 2;
  private static final Properties KEY = loadKey();

  private static Properties loadKey() {
    try (InputStream in = Quiz.class.getResourceAsStream("quiz-key.properties")) {
      Properties key = new Properties();
      key.load(Objects.requireNonNull(in, "the build lacks quiz-key.properties"));
      return key;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /**
   * Scores the content of a {@code quiz.json}. Only the first {@value #QUESTIONS} items count, and
   * only the first answer to each question.
   *
   * @throws IllegalArgumentException if the text is not a quiz result of the current schema
   */
  static Quiz score(String json) {
    ObjectNode fields = JsonObjects.parse(json);
    JsonNode items = fields.path("items");
    if (fields.path("schema").intValue(0) != SCHEMA || !items.isArray()) {
      throw new IllegalArgumentException("expected \"schema\": " + SCHEMA + " and \"items\"");
    }
    Map<String, Boolean> answers = new HashMap<>();
    for (JsonNode item : items.valueStream().limit(QUESTIONS).toList()) {
      String id = item.path("id").stringValue("");
      if (KEY.containsKey(id)) {
        answers.putIfAbsent(id, item.path("answer").stringValue("").equals(KEY.getProperty(id)));
      }
    }
    return new Quiz(Map.copyOf(answers));
  }

  /** Returns the number of correct answers. */
  public int right() {
    return Collections.frequency(answers.values(), true);
  }

  /** Returns the number of questions in a quiz. */
  public int of() {
    return QUESTIONS;
  }

  @Override
  public String toString() {
    return right() + "/" + QUESTIONS;
  }
}
