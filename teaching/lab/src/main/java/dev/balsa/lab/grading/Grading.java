package dev.balsa.lab.grading;

import dev.balsa.faults.FileTrees;
import dev.balsa.lab.code.Checker;
import dev.balsa.lab.submission.ArchiveFiles;
import dev.balsa.lab.submission.ChallengeReplay;
import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.StoredFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Grades a class. No upload can keep another one from being graded. Thread-safe.
 *
 * @param needsQuiz whether a submission without a valid quiz fails
 * @param checker runs the submitted code; null if it must not be run
 * @param timeout how long one upload may take, in addition to the limits of the checker
 */
public record Grading(
    Course course,
    boolean needsQuiz,
    ChallengeReplay replay,
    @Nullable Checker checker,
    Duration timeout) {
  /** The default time limit for one upload. */
  public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

  private static final Comparator<Graded> ORDER =
      Comparator.comparing((Graded each) -> each.result().student().srn().isEmpty())
          .thenComparing(each -> each.result().student().section())
          .thenComparing(each -> each.result().student().srn())
          .thenComparing(each -> each.upload().path());

  private static final String OUT_OF_MEMORY = "checking this upload needs too much memory";

  /**
   * The outcome of grading a class.
   *
   * @param rows one per student, in the order of the class list, or else by section and number;
   *     empty if no upload names a student, or if the challenges cannot be replayed
   * @param unmatched the files that are no student's, safe to print on a terminal
   * @param notices totals out of range, files of students without an archive, a new label; also
   *     safe
   * @param changes each grade that differs from the last run's, with the reason; also safe
   * @param doubts what the lecturer has yet to decide; empty without a class list
   */
  public record Grades(
      List<Row> rows,
      List<String> unmatched,
      List<String> notices,
      List<String> changes,
      List<Doubt> doubts) {}

  /**
   * Grades all uploads in a download, one per processor at a time. With a class list, they are
   * added to those of earlier runs in the same report directory.
   *
   * @param download a directory or a ZIP file; null to only apply the list and the decisions
   * @param classList the students, or null if they are not known
   * @param reports the directory for the class page, the gradebook and each student's report, code
   *     and answers; created if a student is found
   * @throws IOException if the download does not exist or a report cannot be written
   * @throws IllegalArgumentException if a table is ambiguous, an entry would be lost, or the
   *     profile does not fit the earlier runs; nothing was written
   */
  public Grades grade(
      @Nullable Path download, @Nullable CsvTable classList, Path reports, ProgressBar progress)
      throws IOException, InterruptedException {
    Path scratch = Files.createTempDirectory("balsa-grade");
    try (Download found = download == null ? null : new Download(download, reports)) {
      UploadCheck check = new UploadCheck(course, replay, checker, scratch);
      List<Graded> all =
          found == null
              ? List.of()
              : gradeAll(found.uploads(), check, progress).stream()
                  .map(this::withQuizRule)
                  .toList();
      if (replay instanceof ChallengeJar jar && jar.failure().isPresent()) {
        // Everyone's points would lack the challenges.
        return new Grades(List.of(), List.of(), List.of(), List.of(), List.of());
      }
      ReportDirectory directory = new ReportDirectory(reports, course);
      List<Graded> newest = Roster.newest(all, course);
      boolean hasResults = Ledger.isIn(reports) || newest.stream().anyMatch(Graded::isReadable);
      return classList != null && (found == null || hasResults)
          ? new Gradebook(classList, all, course, directory).write()
          : withoutList(newest, directory);
    } finally {
      FileTrees.delete(scratch);
    }
  }

  private Grades withoutList(List<Graded> newest, ReportDirectory directory) throws IOException {
    boolean showsPoints = course.hasPoints() && (checker != null || !Points.needCode(course));
    List<Row> rows = new ArrayList<>();
    for (Graded each : newest.stream().filter(each -> !each.isStray()).sorted(ORDER).toList()) {
      String points = showsPoints ? Points.of(each.result(), course).total(each.result()) : null;
      rows.add(directory.add(each, points, Row.Standing.GRADED, /* replacesFiles= */ true));
    }
    List<String> strays = newest.stream().filter(Graded::isStray).map(Graded::description).toList();
    Grades grades = new Grades(rows, strays, List.of(), List.of(), List.of());
    if (newest.stream().anyMatch(Graded::isReadable)) {
      directory.finish(grades);
    }
    return grades;
  }

  private Graded withQuizRule(Graded graded) {
    Result result = graded.result();
    return needsQuiz && result.passed() && result.quiz() == null
        ? graded.with(result.withFault(ArchiveFiles.QUIZ + " is missing or invalid"))
        : graded;
  }

  /** Grades one student's archive or directory with the checks of {@link #grade}. */
  public Result check(Path submission) throws IOException, InterruptedException {
    Path real = submission.toRealPath();
    Upload.Source source =
        Files.isDirectory(real)
            // An archive from an earlier run must not hide what the directory now lacks.
            ? new Upload.Directory(
                "", StoredFile.in(real).stream().filter(file -> !file.isZip()).toList())
            : new Upload.Archive(StoredFile.of(real.toString(), real));
    Path scratch = Files.createTempDirectory("balsa-check");
    try {
      UploadCheck check = new UploadCheck(course, replay, checker, scratch);
      return isolated(new Upload(real.toString(), 0, source), check).result();
    } finally {
      FileTrees.delete(scratch);
    }
  }

  private List<Graded> gradeAll(List<Upload> uploads, UploadCheck check, ProgressBar progress)
      throws InterruptedException {
    ExecutorService workers =
        Executors.newFixedThreadPool(
            Runtime.getRuntime().availableProcessors(),
            Thread.ofPlatform().daemon().name("grading-", 1).factory());
    progress.start(uploads.size());
    try {
      List<Future<Graded>> futures = new ArrayList<>();
      for (Upload upload : uploads) {
        futures.add(
            workers.submit(() -> {
              Graded graded = isolated(upload, check);
              progress.advance();
              return graded;
            }));
      }
      List<Graded> all = new ArrayList<>();
      for (int i = 0; i < uploads.size(); i++) {
        try {
          all.add(futures.get(i).get());
        } catch (ExecutionException failed) {
          all.add(failure(uploads.get(i), failed));
        }
      }
      // The heap is shared, so the upload that ran out of memory may not be the one that used it.
      for (int i = 0; i < all.size(); i++) {
        if (all.get(i).result().fault().equals(OUT_OF_MEMORY)) {
          all.set(i, isolated(uploads.get(i), check));
        }
      }
      return all;
    } finally {
      workers.shutdownNow();
      progress.finish();
    }
  }

  /** Uses a dedicated thread, which is abandoned at the timeout if it ignores the interrupt. */
  private Graded isolated(Upload upload, UploadCheck check) throws InterruptedException {
    FutureTask<Graded> task = new FutureTask<>(() -> check.grade(upload));
    Thread.ofPlatform().daemon().name("upload check").start(task);
    Duration limit = checker == null ? timeout : timeout.plus(Checker.ELAPSED_TIME_MAX);
    try {
      return task.get(limit.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException slow) {
      return Graded.failed(
          upload, "checking this upload took more than " + limit.toSeconds() + " s");
    } catch (ExecutionException failed) {
      return failure(upload, failed);
    } finally {
      task.cancel(true);
    }
  }

  private static Graded failure(Upload upload, ExecutionException failed) {
    return Graded.failed(
        upload,
        failed.getCause() instanceof OutOfMemoryError
            ? OUT_OF_MEMORY
            : "checking this upload failed: " + failed.getCause());
  }
}
