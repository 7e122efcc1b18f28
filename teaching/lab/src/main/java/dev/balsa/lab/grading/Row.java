package dev.balsa.lab.grading;

import dev.balsa.lab.submission.Printable;
import org.jspecify.annotations.Nullable;

/**
 * One student's row in the grade table. Its strings are safe to print on a terminal.
 *
 * @param account the student's account on the learning platform, or ""
 * @param upload the path of the graded upload in the download
 * @param report the path of the regenerated report, or ""
 * @param points a decimal number; "" if the upload is in doubt, and null if no points are given
 */
public record Row(
    Result result, String account, String upload, String report, @Nullable String points) {
  public Row {
    account = Printable.of(account, Result.TEXT_LENGTH_MAX);
    upload = Printable.of(upload, Result.TEXT_LENGTH_MAX);
  }

  /** Returns the student's name, or else that of the account. */
  String name() {
    return result.student().name().isEmpty() ? account : result.student().name();
  }
}
