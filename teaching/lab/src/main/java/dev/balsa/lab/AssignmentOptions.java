package dev.balsa.lab;

import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.Student;
import dev.balsa.lab.transcript.Assignment;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that override what the leaders write. */
public final class AssignmentOptions {
  @Option(
      names = "--variable",
      paramLabel = "NAME",
      description =
          "The key that leaders write (default: from the course profile, otherwise "
              + Assignment.VARIABLE
              + ").")
  public @Nullable String variable;

  @Option(
      names = "--first",
      paramLabel = "VALUE",
      description =
          "The value that the first leader writes (default: from the course profile, otherwise "
              + Assignment.FIRST
              + ", plus a suffix derived from the student number, if one is set).")
  public @Nullable String first;

  @Option(
      names = "--second",
      paramLabel = "VALUE",
      description =
          "The value that the next leader writes (default: from the course profile, otherwise "
              + Assignment.SECOND
              + ", plus a similar suffix).")
  public @Nullable String second;

  /**
   * Returns the student number and the values that the leaders write.
   *
   * @throws IllegalArgumentException if a settings file in the directory is invalid, or the two
   *     values are equal
   */
  Assignment assignment(Path directory) {
    Assignment assignment;
    try {
      assignment =
          Course.of(directory).assignment(Student.of(directory)).with(variable, first, second);
    } catch (IOException unreadable) {
      throw new IllegalArgumentException(unreadable.getMessage(), unreadable);
    }
    if (assignment.first().equals(assignment.second())) {
      throw new IllegalArgumentException("--first and --second must differ.");
    }
    return assignment;
  }
}
