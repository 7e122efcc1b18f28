package dev.balsa.cli.output;

import dev.balsa.server.ExitCode;
import java.io.Console;
import java.util.Objects;

/** Asks the user to confirm an action that cannot be undone. */
public final class Confirmation {
  private Confirmation() {}

  /** Returns whether there is a terminal on which to ask. */
  @SuppressWarnings("SystemConsoleNull") // since JDK 25, it is null again without a terminal
  public static boolean isPossible() {
    Console console = System.console();
    return console != null && console.isTerminal();
  }

  /**
   * Prints a warning and a prompt on the terminal, and returns whether the user typed the expected
   * text.
   *
   * @throws Failure if there is no terminal
   */
  public static boolean ask(String warning, String prompt, String expected) {
    if (!isPossible()) {
      throw new Failure(
          ExitCode.USAGE,
          "Cannot ask for confirmation without a terminal. "
              + warning
              + " To confirm, run the command again with --yes.");
    }
    return expected.equals(console().readLine("%n%s%n%s: ", warning, prompt));
  }

  /**
   * Asks until the user types the expected text, and returns false if the input ends before that.
   * Requires a terminal.
   */
  public static boolean await(String prompt, String expected) {
    String line;
    do {
      line = console().readLine("%s%n", prompt);
    } while (line != null && !line.strip().equalsIgnoreCase(expected));
    return line != null;
  }

  private static Console console() {
    return Objects.requireNonNull(System.console());
  }
}
