package dev.balsa.lab.submission;

import dev.balsa.lab.nodefiles.JsonObjects;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A quiz score, computed from the student's answers and the answer key.
 *
 * @param right the number of correct answers
 * @param of the number of questions in a quiz
 */
public record Quiz(int right, int of) {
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
    int right = 0;
    Set<String> answered = new HashSet<>();
    for (JsonNode item : items.valueStream().limit(QUESTIONS).toList()) {
      String id = item.path("id").stringValue("");
      JsonNode response = item.path("answer");
      if (answered.add(id)
          && response.isString()
          && response.asString().equals(KEY.getProperty(id))) {
        right++;
      }
    }
    return new Quiz(right, QUESTIONS);
  }

  @Override
  public String toString() {
    return right + "/" + of;
  }
}
