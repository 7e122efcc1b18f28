package dev.balsa.lab.grading;

import dev.balsa.lab.submission.Printable;

/**
 * One student's row in the grade table. Its strings are safe to print on a terminal.
 *
 * @param account the student's account on the learning platform, or ""
 * @param upload the path of the graded upload in the download
 * @param report the path of the regenerated report, or ""
 */
public record Row(Result result, String account, String upload, String report) {
  public Row {
    account = Printable.of(account, Result.TEXT_LENGTH_MAX);
    upload = Printable.of(upload, Result.TEXT_LENGTH_MAX);
  }
}
