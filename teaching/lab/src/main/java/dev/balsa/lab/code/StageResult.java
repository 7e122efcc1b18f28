package dev.balsa.lab.code;

import java.util.List;

/**
 * The outcome of one stage. Its strings may contain text from the student's code.
 *
 * @param title the violated property or other problem; empty if the stage passed
 * @param detail what happened, or what was expected
 * @param cause the first departure from Figure 2, if it led to something worse; otherwise empty
 * @param causeMove the number of the move that has the call, from 1; 0 before the first move
 * @param call lines that describe the handler call that went wrong; empty if there is none
 * @param moves a sentence for each move of the shortest failing run, or of a healthy run; the
 *     events of an expanded move follow it as further moves
 * @param replay the run in the page's recording format; empty if the code could not be run
 */
public record StageResult(
    Stage stage,
    String title,
    String detail,
    String cause,
    int causeMove,
    List<String> call,
    List<String> moves,
    String replay) {
  /** Returns the result for code that could not be run or replayed. */
  static StageResult rejected(Stage stage, Finding finding) {
    return new StageResult(
        stage, finding.title(), finding.detail(), "", 0, List.of(), List.of(), "");
  }

  /** Returns whether no run had a finding. */
  public boolean passed() {
    return title.isEmpty();
  }
}
