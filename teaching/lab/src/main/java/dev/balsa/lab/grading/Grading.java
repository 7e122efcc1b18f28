package dev.balsa.lab.grading;

import dev.balsa.faults.FileTrees;
import dev.balsa.lab.code.Checker;
import dev.balsa.lab.evidence.EvidencePage;
import dev.balsa.lab.submission.ArchiveFiles;
import dev.balsa.lab.submission.ChallengeReplay;
import dev.balsa.lab.submission.Course;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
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

  private static final String OUT_OF_MEMORY = "checking this upload needs too much memory";

  /**
   * Grades all uploads in a download, one per processor at a time.
   *
   * @param download a directory or a ZIP file
   * @param reports the directory for the regenerated reports and each student's code and answers;
   *     created if there is a report
   * @return one row per student; empty if there are no uploads
   * @throws IOException if the download does not exist or a report cannot be written
   */
  public List<Row> grade(Path download, Path reports, ProgressBar progress)
      throws IOException, InterruptedException {
    List<Upload> uploads = Download.uploads(download);
    Path scratch = Files.createTempDirectory("balsa-grade");
    try {
      UploadCheck check = new UploadCheck(course, replay, checker, scratch);
      return rows(Roster.newest(gradeAll(uploads, check, progress), course), reports);
    } finally {
      FileTrees.delete(scratch);
    }
  }

  /** Grades one student's archive or directory, exactly as {@link #grade} would. */
  public Result check(Path submission) throws IOException, InterruptedException {
    Path real = submission.toRealPath();
    Upload.Source source =
        Files.isDirectory(real) ? new Upload.Directory(real) : new Upload.Archive(real);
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

  private List<Row> rows(List<Graded> newest, Path reports) throws IOException {
    Map<String, Integer> uses = new HashMap<>();
    List<Row> rows = new ArrayList<>();
    for (Graded graded : newest) {
      Result result = graded.result();
      if (needsQuiz && result.passed() && result.quiz() == null) {
        result = result.withFault(ArchiveFiles.QUIZ + " is missing or invalid");
      }
      // A student number has no @, so the names cannot collide, even if case is ignored.
      String number = result.student().srnInFileNames();
      int use = uses.merge(number.toUpperCase(Locale.ROOT), 1, Integer::sum);
      String prefix = ArchiveFiles.unreserved(number + (use == 1 ? "" : "@" + use) + ".");
      Path files = graded.files();
      if (files != null && result.fault().startsWith(Roster.SAME_RUN)) {
        Path page = files.resolve(ArchiveFiles.REPORT);
        Files.writeString(page, EvidencePage.withoutRun(Files.readString(page), result.fault()));
      }
      for (String name : List.of(ArchiveFiles.REPORT, ArchiveFiles.CODE, ArchiveFiles.ANSWERS)) {
        Path target = reports.resolve(prefix + name);
        Path copy = files != null && Files.exists(files.resolve(name)) ? files.resolve(name) : null;
        if (Files.exists(target) && (copy == null || Files.mismatch(copy, target) >= 0)) {
          result = result.withNote(setAside(reports, prefix + name));
        }
        if (copy != null) {
          Files.createDirectories(reports);
          Files.write(target, Files.readAllBytes(copy));
        }
      }
      Path report = reports.resolve(prefix + ArchiveFiles.REPORT);
      Upload upload = graded.upload();
      rows.add(
          new Row(
              result,
              upload.uploader().name(),
              upload.path(),
              files == null ? "" : report.toString()));
    }
    return rows;
  }

  /** Keeps a file that may be from another assignment or have comments, and returns a note. */
  private static String setAside(Path reports, String name) throws IOException {
    Path earlier = reports.resolve("earlier-1");
    for (int number = 2; Files.exists(earlier.resolve(name)); number++) {
      earlier = reports.resolve("earlier-" + number);
    }
    Files.move(reports.resolve(name), Files.createDirectories(earlier).resolve(name));
    return "the previous " + name + " is now in " + earlier.getFileName();
  }
}
