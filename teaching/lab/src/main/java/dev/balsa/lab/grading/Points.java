package dev.balsa.lab.grading;

import dev.balsa.lab.code.Stage;
import dev.balsa.lab.submission.Challenges;
import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.Inspection;
import dev.balsa.lab.submission.Quiz;
import dev.balsa.lab.submission.Step;
import java.math.BigDecimal;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Adds up the points that a course profile gives. */
public final class Points {
  private Points() {}

  /** Returns whether the points depend on running the students' code. */
  public static boolean needCode(Course course) {
    return stages(course, Stage.values().length) > 0;
  }

  /** Returns a student's points with up to two decimals. A copied run earns none for its steps. */
  static String of(Result result, Course course) {
    Quiz quiz = result.quiz();
    Challenges challenges = result.challenges();
    CodeResult code = result.code();
    return total(
        course,
        part -> !result.isCopy() && Step.passed(result.steps(), part),
        quiz == null ? 0 : quiz.right(),
        challenges == null ? 0 : challenges.solved().size(),
        code == null ? 0 : code.passed());
  }

  static String possible(Course course) {
    return total(course, _ -> true, Quiz.QUESTIONS, Challenges.COUNT, Stage.values().length);
  }

  private static String total(
      Course course, Predicate<String> steps, int right, int solved, int stages) {
    double points =
        Inspection.PARTS.stream().filter(steps).mapToDouble(course::points).sum()
            + course.points("quiz") * right / Quiz.QUESTIONS
            + course.points("challenges") * solved / Challenges.COUNT
            + stages(course, stages);
    return BigDecimal.valueOf(Math.round(points * 100), 2).stripTrailingZeros().toPlainString();
  }

  private static double stages(Course course, int passed) {
    return IntStream.rangeClosed(1, passed)
        .mapToDouble(stage -> course.points("stage-" + stage))
        .sum();
  }
}
