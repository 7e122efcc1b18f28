package dev.balsa.lab.grading;

import dev.balsa.lab.code.Stage;
import dev.balsa.lab.submission.Challenges;
import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.Inspection;
import dev.balsa.lab.submission.Quiz;
import dev.balsa.lab.submission.Step;
import java.math.BigDecimal;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The points that a course profile gives for a result. As text, points have up to two decimals.
 *
 * @param steps for steps 2a to 2c
 * @param others for the quiz, the challenges and the code
 */
public record Points(double steps, double others) {
  private static final Pattern NUMBER = Pattern.compile("[+-]?\\d{1,6}(?:[.,]\\d{1,15})?");

  /** Returns whether the points depend on running the students' code. */
  public static boolean needCode(Course course) {
    return stages(course, Stage.values().length) > 0;
  }

  static Points of(Result result, Course course) {
    Quiz quiz = result.quiz();
    Challenges challenges = result.challenges();
    CodeResult code = result.code();
    return of(
        course,
        part -> Step.passed(result.steps(), part),
        quiz == null ? 0 : quiz.right(),
        challenges == null ? 0 : challenges.solved().size(),
        code == null ? 0 : code.passed());
  }

  static String possible(Course course) {
    Points all = of(course, _ -> true, Quiz.QUESTIONS, Challenges.COUNT, Stage.values().length);
    return text(all.steps + all.others);
  }

  private static Points of(
      Course course, Predicate<String> steps, int right, int solved, int stages) {
    return new Points(
        Inspection.PARTS.stream().filter(steps).mapToDouble(course::points).sum(),
        course.points("quiz") * right / Quiz.QUESTIONS
            + course.points("challenges") * solved / Challenges.COUNT
            + stages(course, stages));
  }

  /** Returns the sum. A copied run earns nothing for its steps. */
  String total(Result result) {
    return text(result.isCopy() ? others : steps + others);
  }

  /** Returns whether a cell has a number, with a decimal point or comma. */
  static boolean isNumber(String cell) {
    return NUMBER.matcher(cell).matches();
  }

  /** Returns whether a number is between 0 and a maximum. */
  static boolean isWithin(String number, String maximum) {
    return value(number) >= 0 && value(number) <= value(maximum);
  }

  static String sum(String first, String second) {
    return text(value(first) + value(second));
  }

  /** Returns a cell's number in the form of {@link #total}, and any other content as it is. */
  static String normalized(String cell) {
    return isNumber(cell) ? text(value(cell)) : cell;
  }

  /** Compares two cells, regardless of how they display a number. */
  static boolean areEqual(String first, String second) {
    return normalized(first).equals(normalized(second));
  }

  private static double value(String number) {
    return Double.parseDouble(number.replace(',', '.'));
  }

  private static String text(double points) {
    return BigDecimal.valueOf(Math.round(points * 100), 2).stripTrailingZeros().toPlainString();
  }

  private static double stages(Course course, int passed) {
    return IntStream.rangeClosed(1, passed)
        .mapToDouble(stage -> course.points("stage-" + stage))
        .sum();
  }
}
