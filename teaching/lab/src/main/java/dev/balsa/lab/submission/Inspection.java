package dev.balsa.lab.submission;

import dev.balsa.lab.mirror.Layout;
import dev.balsa.lab.replay.Moment;
import dev.balsa.lab.replay.Replay;
import dev.balsa.lab.replay.RunConditions;
import dev.balsa.lab.transcript.Assignment;
import dev.balsa.lab.transcript.CoreBuild;
import dev.balsa.lab.transcript.InconsistencyException;
import dev.balsa.lab.transcript.Line;
import dev.balsa.lab.transcript.TranscriptReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * The result of checking a working directory or an archive. Its strings may contain untrusted text.
 *
 * @param student {@link Student#NONE} if unknown
 * @param run the result of replaying the nodes
 * @param quiz null if there is no valid {@code quiz.json}
 * @param links the content of {@code challenges.txt}, or null if there is none
 * @param machine the student's own description of the machine; not verified
 * @param notes remarks that do not fail the run
 */
public record Inspection(
    Student student,
    Run run,
    @Nullable Quiz quiz,
    @Nullable String links,
    List<String> machine,
    List<String> notes) {
  /** The steps of the exercise. */
  public static final List<String> PARTS = List.of("2a", "2b", "2c");

  private static final int NODES_MIN = 3;

  /** The result of replaying the nodes. */
  public sealed interface Run {
    /** The files contradict the transcripts, or cannot be read. */
    record Rejected(InconsistencyException reason) implements Run {}

    /**
     * The run is genuine, though it may lack steps.
     *
     * @param seeds the random seed of each node process, which identifies the run
     * @param moments the events in time order
     */
    record Verified(
        Layout layout, List<Long> seeds, List<Moment> moments, Scenes scenes, List<Step> steps)
        implements Run {}
  }

  /** Checks the nodes of a working directory against the given values, without a student. */
  public static Inspection ofNodes(Path directory, Assignment assignment) throws IOException {
    List<String> notes = new ArrayList<>();
    Run run = run(new DirectorySubmissionFiles(directory), assignment, false, false, notes);
    return new Inspection(Student.NONE, run, null, null, List.of(), notes);
  }

  /** Checks a working directory against its own course profile. */
  public static Inspection ofDirectory(Path directory, boolean anyBuild) throws IOException {
    return ofDirectory(directory, Course.of(directory), anyBuild);
  }

  /**
   * Checks a directory.
   *
   * @param anyBuild whether to accept another build of the core that behaves identically
   */
  public static Inspection ofDirectory(Path directory, Course course, boolean anyBuild)
      throws IOException {
    return of(new DirectorySubmissionFiles(directory), course, anyBuild);
  }

  /**
   * Checks a directory in an untrusted archive.
   *
   * @param directory "" or a path that ends with a slash
   * @param anyBuild whether to accept another build of the core that behaves identically
   */
  public static Inspection ofArchive(
      ZipFile archive, String directory, Course course, boolean anyBuild) {
    try {
      return of(
          new ZipSubmissionFiles(archive, directory, ArchiveFiles.CONTENT_BYTES_MAX),
          course,
          anyBuild);
    } catch (InconsistencyException inconsistency) {
      return rejected(inconsistency);
    }
  }

  /** Returns the result for an unreadable submission. */
  public static Inspection rejected(InconsistencyException reason) {
    return new Inspection(Student.NONE, new Run.Rejected(reason), null, null, List.of(), List.of());
  }

  static Inspection of(SubmissionFiles material, Course course, boolean anyBuild) {
    Student student;
    try {
      student = student(material);
    } catch (InconsistencyException inconsistency) {
      return rejected(inconsistency);
    }
    List<String> notes = new ArrayList<>();
    Quiz quiz = quiz(material, notes);
    String links = optional(material, ArchiveFiles.CHALLENGES, notes);
    String machine = optional(material, ArchiveFiles.MACHINE, notes);
    Run run = run(material, course.assignment(student), anyBuild, true, notes);
    return new Inspection(
        student, run, quiz, links, machine == null ? List.of() : machine.lines().toList(), notes);
  }

  private static Student student(SubmissionFiles material) throws InconsistencyException {
    try {
      Student student =
          Student.parse(material.text(Student.FILE, ArchiveFiles.SMALL_FILE_BYTES_MAX));
      if (student.srn().isEmpty()) {
        throw new IllegalArgumentException("the student number is empty");
      }
      return student;
    } catch (IllegalArgumentException | IOException invalid) {
      throw new InconsistencyException(Student.FILE, 0, String.valueOf(invalid.getMessage()));
    } catch (InconsistencyException missing) {
      throw new InconsistencyException(
          Student.FILE, 0, missing.getMessage() + "; 'balsa lab init --id NUMBER' creates it");
    }
  }

  private static @Nullable Quiz quiz(SubmissionFiles material, List<String> notes) {
    String json = optional(material, ArchiveFiles.QUIZ, notes);
    try {
      return json == null ? null : Quiz.score(json);
    } catch (IllegalArgumentException invalid) {
      notes.add(
          ArchiveFiles.QUIZ + " was ignored: it is not a result saved by this version's page");
      return null;
    }
  }

  /** Reads a file whose absence or corruption must not fail the run. */
  private static @Nullable String optional(
      SubmissionFiles material, String file, List<String> notes) {
    try {
      return material.files().contains(file)
          ? material.text(file, ArchiveFiles.SMALL_FILE_BYTES_MAX)
          : null;
    } catch (IOException | InconsistencyException unreadable) {
      notes.add(file + " was ignored: " + unreadable.getMessage());
      return null;
    }
  }

  /**
   * Replays the nodes and compares their files with the result.
   *
   * @param lenient whether to ignore an inconsistency that follows the last step
   */
  private static Run run(
      SubmissionFiles material,
      Assignment assignment,
      boolean anyBuild,
      boolean lenient,
      List<String> notes) {
    try {
      Layout layout = layout(material);
      Replay replay = replay(material, layout, assignment, anyBuild);
      List<Moment> moments = replay.moments();
      Exercise exercise = new Exercise(moments, layout.size(), assignment);
      InconsistencyException inconsistency = replay.inconsistency();
      if (inconsistency == null) {
        new MirrorCheck(material, layout).check(replay);
        new ConsoleLogCheck(material, layout).check(moments, exercise.finishedNanos());
      } else if (lenient && exercise.scenes().caughtUp() != null) {
        // The nodes' files show a later state than the replay reached, so they cannot be compared.
        notes.add("all steps were complete, so the run was graded up to " + inconsistency.text());
      } else {
        throw inconsistency;
      }
      List<Long> seeds = replay.ends().stream().flatMap(end -> end.seeds().stream()).toList();
      return new Run.Verified(layout, seeds, moments, exercise.scenes(), exercise.steps());
    } catch (InconsistencyException inconsistency) {
      return new Run.Rejected(inconsistency);
    } catch (IOException failed) {
      return new Run.Rejected(
          new InconsistencyException("", 0, "cannot read the submission: " + failed.getMessage()));
    }
  }

  /** Derives the nodes' ports from the names of their files. */
  private static Layout layout(SubmissionFiles material)
      throws IOException, InconsistencyException {
    int basePort = Integer.MAX_VALUE;
    int size = size(material);
    for (String file : material.files()) {
      if (file.endsWith(".storage")) {
        String port = file.substring(file.indexOf('_') + 1, file.indexOf(".storage"));
        basePort = Math.min(basePort, Integer.parseInt(port));
      }
    }
    if (basePort == Integer.MAX_VALUE) {
      throw new InconsistencyException("", 0, "the nodes' .storage files are missing");
    }
    try {
      return new Layout(Path.of(""), size, basePort);
    } catch (IllegalArgumentException impossible) {
      throw new InconsistencyException(
          "127.0.0.1_" + basePort + ".storage", 0, String.valueOf(impossible.getMessage()));
    }
  }

  /** Returns the cluster's size at node 1's first start; a node that ran later is not counted. */
  private static int size(SubmissionFiles material) throws IOException, InconsistencyException {
    String file = ArchiveFiles.FIRST_TRANSCRIPT;
    if (!material.files().contains(file)) {
      throw new InconsistencyException(file, 0, "this file is missing; the lab has not been run");
    }
    try (TranscriptReader reader = new TranscriptReader(file, material.open(file))) {
      // The replay reports a missing start, and a cluster that is too small.
      return reader.next() instanceof Line.Start start
          ? Math.clamp(start.configuration().voters().size(), NODES_MIN, Layout.SIZE_MAX)
          : NODES_MIN;
    }
  }

  private static Replay replay(
      SubmissionFiles material, Layout layout, Assignment assignment, boolean anyBuild)
      throws IOException, InconsistencyException {
    List<TranscriptReader> transcripts = new ArrayList<>();
    try {
      for (long node : layout.nodes()) {
        String file = String.valueOf(layout.transcript(node).getFileName());
        if (!material.files().contains(file)) {
          throw new InconsistencyException(file, 0, "this file is missing");
        }
        transcripts.add(new TranscriptReader(file, material.open(file)));
      }
      return Replay.of(
          transcripts,
          new RunConditions(assignment, layout.size(), anyBuild ? null : CoreBuild.digest()));
    } finally {
      for (TranscriptReader transcript : transcripts) {
        transcript.close();
      }
    }
  }

  /** Returns the checks of all steps; empty if the run was rejected. */
  public List<Step> steps() {
    return run instanceof Run.Verified verified ? verified.steps() : List.of();
  }

  /** Returns the events in time order; empty if the run was rejected. */
  public List<Moment> moments() {
    return run instanceof Run.Verified verified ? verified.moments() : List.of();
  }

  /** Returns the moments that show the steps, or null if the run was rejected. */
  public @Nullable Scenes scenes() {
    return run instanceof Run.Verified verified ? verified.scenes() : null;
  }

  /** Returns whether the run is genuine and contains every step. */
  public boolean passed() {
    return fault().isEmpty();
  }

  /** Returns whether the run is genuine and contains one of the {@link #PARTS}. */
  public boolean passed(String part) {
    return Step.passed(steps(), part);
  }

  /** Returns why the run was rejected, or "". */
  public String rejectionReason() {
    return run instanceof Run.Rejected(InconsistencyException reason) ? reason.text() : "";
  }

  /** Returns why the run was rejected, or else its first failed check, or else "". */
  public String fault() {
    return steps().stream()
        .filter(step -> !step.outcome().passed())
        .findFirst()
        .map(step -> step.part() + ": " + step.outcome().text())
        .orElse(rejectionReason());
  }
}
