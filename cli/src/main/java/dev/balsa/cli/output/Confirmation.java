package dev.balsa.cli.output;

import dev.balsa.server.ExitCode;
import java.io.Console;

/** Asks the user to confirm an action that cannot be undone. */
public final class Confirmation {
  private Confirmation() {}

  /**
   * Prints a warning and a prompt on the terminal, and returns whether the user typed the expected
   * text.
   *
   * @throws Failure if there is no terminal
   */
  @SuppressWarnings("SystemConsoleNull") // since JDK 25, it is null again without a terminal
  public static boolean ask(String warning, String prompt, String expected) {
    Console console = System.console();
    if (console == null || !console.isTerminal()) {
      throw new Failure(
          ExitCode.USAGE,
          "Cannot ask for confirmation without a terminal. "
              + warning
              + " To confirm, run the command again with --yes.");
    }
    return expected.equals(console.readLine("%n%s%n%s: ", warning, prompt));
  }
}
