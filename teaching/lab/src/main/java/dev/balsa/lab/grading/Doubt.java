package dev.balsa.lab.grading;

import dev.balsa.lab.submission.Printable;
import java.util.List;

/**
 * A question that the lecturer has yet to decide. Its strings are safe to print on a terminal.
 *
 * @param student the student whom "yes" concerns, or ""
 * @param upload the upload in question, or ""
 * @param report the path of that upload's report within the report directory, or ""
 */
public record Doubt(String student, String upload, String reason, String report) {
  public Doubt {
    student = Printable.of(student, Result.TEXT_LENGTH_MAX);
    upload = Printable.of(upload, Result.TEXT_LENGTH_MAX);
  }

  /** Returns a sentence such as "2 doubts remain". */
  public static String count(List<Doubt> doubts) {
    return doubts.size() + (doubts.size() == 1 ? " doubt remains" : " doubts remain");
  }

  /** Returns the doubt as one line. */
  public String text() {
    String whose = student.isEmpty() ? "" : " [" + student + "]";
    return (upload.isEmpty() ? student : upload + whose) + ": " + reason;
  }
}
