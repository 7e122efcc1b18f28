package dev.balsa.lab.submission;

import dev.balsa.server.text.PythonJson;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A quiz score, computed from the student's answers and the answer key.
 *
 * @param right the number of correct answers
 * @param of the number of questions in a quiz
 */
public record Quiz(int right, int of) {
  /** The number of questions in a quiz. */
  public static final int QUESTIONS = 10;

  private static final BigDecimal SCHEMA = BigDecimal.TWO;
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
    Map<String, @Nullable Object> fields = PythonJson.parseObject(json);
    if (!(fields.get("schema") instanceof BigDecimal schema)
        || schema.compareTo(SCHEMA) != 0
        || !(fields.get("items") instanceof List<?> items)) {
      throw new IllegalArgumentException("expected \"schema\": " + SCHEMA + " and \"items\"");
    }
    int right = 0;
    Set<String> answered = new HashSet<>();
    for (Object item : items.subList(0, Math.min(items.size(), QUESTIONS))) {
      if (item instanceof Map<?, ?> members
          && members.get("id") instanceof String id
          && answered.add(id)
          && members.get("answer") instanceof String answer
          && answer.equals(KEY.getProperty(id))) {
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
