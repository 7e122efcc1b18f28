package dev.balsa.lab.code;

import java.util.Locale;

/**
 * Something that went wrong in a run.
 *
 * @param title the property or rule, with its place in the paper
 * @param detail one or more sentences that name the nodes, terms and entries
 */
record Finding(String title, String detail) {
  /** Creates a finding from a format string whose result is a clause without a period. */
  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not a dependency.
  static Finding of(String title, String format, Object... arguments) {
    String clause = String.format(Locale.ROOT, format, arguments);
    return new Finding(title, Character.toUpperCase(clause.charAt(0)) + clause.substring(1) + ".");
  }

  /** Ends a run with a finding. It is an error so that a student's {@code catch} rarely sees it. */
  static final class Failure extends Error {
    private static final long serialVersionUID = 1;

    private final String title;

    Failure(Finding finding) {
      super(finding.detail());
      this.title = finding.title();
    }

    Finding finding() {
      return new Finding(title, String.valueOf(getMessage()));
    }
  }
}
