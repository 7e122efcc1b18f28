package dev.balsa.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.lab.code.Checker;
import dev.balsa.lab.evidence.Browser;
import dev.balsa.lab.evidence.EvidencePage;
import dev.balsa.lab.grading.ChallengeJar;
import dev.balsa.lab.grading.CsvTable;
import dev.balsa.lab.grading.GradeTable;
import dev.balsa.lab.grading.Grading;
import dev.balsa.lab.grading.Points;
import dev.balsa.lab.grading.ProgressBar;
import dev.balsa.lab.grading.ReportDirectory;
import dev.balsa.lab.grading.Result;
import dev.balsa.lab.grading.Row;
import dev.balsa.lab.nodefiles.DirectorySettings;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.process.ProcessRecord;
import dev.balsa.lab.process.ProcessRegistry;
import dev.balsa.lab.process.Shell;
import dev.balsa.lab.script.MachineFacts;
import dev.balsa.lab.submission.Archive;
import dev.balsa.lab.submission.ArchiveFiles;
import dev.balsa.lab.submission.Challenges;
import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.Inspection;
import dev.balsa.lab.submission.Quiz;
import dev.balsa.lab.submission.Step;
import dev.balsa.lab.submission.Student;
import dev.balsa.server.ExitCode;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The commands that submit, check and grade the lab. */
final class SubmissionCommands {
  private static final String JSON_HELP = "Print the result as one JSON object.";

  private SubmissionCommands() {}

  /** Terminates a command with a message and an exit code. */
  static final class ExitException extends Exception {
    private static final long serialVersionUID = 1;

    private final ExitCode code;

    ExitException(ExitCode code, @Nullable String message) {
      super(message);
      this.code = code;
    }
  }

  /** The output and the error handling that the commands on a student's work share. */
  @SuppressWarnings("NullAway.Init") // picocli injects the spec
  abstract static class SubmissionCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    final ChallengeJar challengeJar = new ChallengeJar();

    abstract ExitCode run() throws ExitException, IOException, InterruptedException;

    @Override
    public Integer call() {
      try {
        return run().number();
      } catch (ExitException exit) {
        err().println(exit.getMessage());
        return exit.code.number();
      } catch (IOException failed) {
        err().println("The command failed: " + failed);
        return ExitCode.FAILED.number();
      } catch (InterruptedException stopped) {
        Thread.currentThread().interrupt();
        return ExitCode.INTERRUPTED.number();
      }
    }

    PrintWriter out() {
      return spec.commandLine().getOut();
    }

    PrintWriter err() {
      return spec.commandLine().getErr();
    }

    Grading grading(Course course, boolean needsQuiz, @Nullable Checker checker) {
      return new Grading(course, needsQuiz, challengeJar, checker, Grading.DEFAULT_TIMEOUT);
    }

    void print(Result result) {
      for (Step step : result.steps()) {
        String mark = step.outcome().passed() ? "ok    " : "FAIL  ";
        out().println(mark + step.part() + "  " + step.outcome().text());
      }
      if (result.steps().isEmpty()) {
        out().println("FAIL  " + result.fault());
      }
      if (!result.student().equals(Student.NONE)) {
        Quiz quiz = result.quiz();
        Challenges challenges = result.challenges();
        out()
            .println(
                quiz == null
                    ? "Quiz: none. If it is assigned, save quiz.json into your lab directory."
                    : "Quiz: " + quiz.right() + " of " + quiz.of() + " correct.");
        out()
            .println(
                challenges == null
                    ? "Challenges: none. If assigned, save challenges.txt into your lab directory."
                    : "Challenges: "
                        + challenges.solved().size()
                        + " of "
                        + Challenges.COUNT
                        + " solved.");
        out()
            .println(
                result.code() == null
                    ? "Code: none here. 'lab submit' takes MyRaft.java from my-raft or the working directory."
                    : "Code: MyRaft.java is included. To check it: balsa lab code");
      }
      result.notes().forEach(note -> out().println("Note: " + note));
    }
  }

  /**
   * Returns the given profile, falling back to the working directory's profile and then the
   * default.
   */
  private static Course course(@Nullable Path profile, @Nullable Path directory)
      throws ExitException {
    try {
      if (profile != null) {
        return Course.read(profile);
      }
      return directory == null ? Course.DEFAULT : Course.of(directory);
    } catch (IOException invalid) {
      throw new ExitException(ExitCode.USAGE, invalid.getMessage());
    }
  }

  static Checker checker() throws ExitException, InterruptedException {
    try {
      return Checker.find();
    } catch (IOException noJdk) {
      throw new ExitException(ExitCode.USAGE, noJdk.getMessage());
    }
  }

  private static void requireExists(Path path) throws ExitException {
    if (!Files.exists(path)) {
      throw new ExitException(ExitCode.USAGE, path + " does not exist.");
    }
  }

  private static void requireStopped(Path directory) throws ExitException, IOException {
    List<ProcessRecord> alive = new ProcessRegistry(directory).alive();
    if (!alive.isEmpty()) {
      throw new ExitException(
          ExitCode.SECOND_COPY,
          "Node "
              + alive.getFirst().node()
              + " is still running (pid "
              + alive.getFirst().pid()
              + "). Stop the nodes first: balsa lab stop --all --dir "
              + Shell.quote(shown(directory)));
    }
  }

  private static Path shown(Path path) {
    return path.toAbsolutePath().normalize();
  }

  @Command(
      name = "submit",
      mixinStandardHelpOptions = true,
      description = {
        "Checks the working directory and creates the archive to submit.",
        "The archive contains the nodes' files, a report, and quiz.json, challenges.txt,"
            + " answers.txt and Node.java if they are in the directory. It takes"
            + " MyRaft.java from there or from my-raft.",
        "Exit codes: 1 a check failed, but the archive was created; 2 invalid usage; 3 a node is"
            + " still running."
      })
  static final class Submit extends SubmissionCommand {
    @Option(
        names = "--dir",
        paramLabel = "DIR",
        description =
            "The working directory (default: the current directory if 'lab init' created it, "
                + "otherwise "
                + "balsa-lab).")
    private @Nullable Path named;

    @Option(names = "--json", description = JSON_HELP)
    private boolean json;

    @Override
    ExitCode run() throws ExitException, IOException, InterruptedException {
      Path directory = LabNodeArguments.chosenDirectory(named);
      if (!Files.isDirectory(directory.resolve(Layout.HIDDEN))) {
        throw new ExitException(
            ExitCode.USAGE,
            directory
                + " is not a working directory. Create one: balsa lab init --dir "
                + Shell.quote(directory));
      }
      requireStopped(directory);
      Course course = course(null, directory);
      String missing;
      try {
        missing = course.missingOptions(Student.of(directory));
      } catch (IOException invalid) {
        throw new ExitException(ExitCode.FAILED, invalid.getMessage());
      }
      if (!missing.isEmpty()) {
        throw new ExitException(
            ExitCode.USAGE,
            "Your details are incomplete. Run: balsa lab init --dir "
                + Shell.quote(shown(directory))
                + missing);
      }
      Inspection inspection = Inspection.ofDirectory(directory, course, sources(directory));
      Result result = Result.of(inspection, challengeJar);
      if (!json) {
        print(result);
        for (String file : ArchiveFiles.WRITTEN_WORK) {
          String missingFile =
              ": none. If it is assigned, put it in " + shown(directory) + " and submit again.";
          out()
              .println(
                  file
                      + (inspection.writtenWork().containsKey(file)
                          ? " is included."
                          : missingFile));
        }
      }
      Row row = new Row(result, "", "", "", null);
      String name = course.archive(inspection.student());
      Path archive =
          shown(Archive.write(directory, name, reports(directory, name, inspection, row, course)));
      if (json) {
        out().println(GradeTable.json(result).text("archive", archive.toString()).end());
      } else {
        out().println("Submit this file: " + Shell.quote(archive));
      }
      if (!result.passed()) {
        throw new ExitException(
            ExitCode.FAILED,
            "The archive does not pass steps 2a to 2c. If they are not assigned, submit it as it is."
                + " Otherwise, see: balsa faq a-lab-check-fails");
      }
      return ExitCode.DONE;
    }

    /** Returns the copies of the student's code, which must be equal. */
    private static Path[] sources(Path directory) throws ExitException, IOException {
      List<Path> sources = CodeCommand.sources(directory);
      for (Path source : sources) {
        if (Files.mismatch(sources.getFirst(), source) >= 0) {
          throw new ExitException(
              ExitCode.USAGE,
              "%s and %s differ. Rename the one that you do not want to submit."
                  .formatted(sources.getFirst(), source));
        }
      }
      return sources.toArray(Path[]::new);
    }

    /** Writes the report into the working directory, and returns the files to add, by name. */
    private Map<String, byte[]> reports(
        Path directory, String name, Inspection inspection, Row row, Course course)
        throws IOException, InterruptedException {
      Layout layout = DirectorySettings.read(directory).layout(directory);
      List<String> machine = MachineFacts.gather(layout).lines();
      Path html = directory.resolve(name + ".html");
      Path pdf = directory.resolve(name + ".pdf");
      String title = String.valueOf(shown(directory).getFileName());
      Files.write(
          html,
          GradeTable.report(EvidencePage.html(inspection, title, machine), row, course)
              .getBytes(UTF_8));
      Map<String, byte[]> reports = new TreeMap<>();
      reports.put(ArchiveFiles.REPORT, Files.readAllBytes(html));
      reports.put(ArchiveFiles.MACHINE, (String.join("\n", machine) + "\n").getBytes(UTF_8));
      if (inspection.code() != null) {
        reports.put(ArchiveFiles.CODE, inspection.code().toArray());
      }
      Files.deleteIfExists(pdf);
      Optional<Browser> browser = Browser.find();
      boolean printed = browser.isPresent() && browser.get().print(html, pdf);
      if (printed) {
        reports.put("report.pdf", Files.readAllBytes(pdf));
      }
      if (!json) {
        out()
            .println(
                "Report: "
                    + shown(html)
                    + (printed
                        ? " (also as PDF)"
                        : browser.isPresent()
                            ? " (the browser did not create a PDF)"
                            : " (a PDF needs Chrome or Chromium)"));
      }
      return reports;
    }
  }

  @Command(
      name = "check",
      mixinStandardHelpOptions = true,
      description = {
        "Applies the checks of 'lab grade' to one student's run.",
        "Exit codes: 1 a check failed, 2 invalid usage, 3 a node is still running."
      })
  static final class Check extends SubmissionCommand {
    @Parameters(
        arity = "0..1",
        paramLabel = "PATH",
        description = "An archive or a working directory (default: same as 'lab submit').")
    private @Nullable Path named;

    @Option(
        names = "--course",
        paramLabel = "FILE",
        description =
            "The course profile (default: the profile in the working directory, otherwise the"
                + " built-in profile).")
    private @Nullable Path profile;

    @Option(names = "--json", description = JSON_HELP)
    private boolean json;

    @Override
    ExitCode run() throws ExitException, IOException, InterruptedException {
      Path path = LabNodeArguments.chosenDirectory(named);
      requireExists(path);
      if (Files.isDirectory(path)) {
        requireStopped(path);
      }
      // For an archive, this is the working directory in which 'lab submit' left it.
      Path directory = Files.isDirectory(path) ? path : path.resolveSibling("");
      Result result = grading(course(profile, directory), false, null).check(path);
      if (json) {
        out().println(GradeTable.json(result).end());
      } else {
        print(result);
      }
      return result.passed() ? ExitCode.DONE : ExitCode.FAILED;
    }
  }

  @Command(
      name = "grade",
      mixinStandardHelpOptions = true,
      description = {
        "Grades a class and prints one row per student.",
        "Searches a directory or ZIP file, such as a bulk download from Moodle, Canvas, "
            + "Blackboard or Brightspace, and grades each student's newest upload. Nothing in an upload is"
            + " executed without --run-code.",
        "Also writes a report for each student, a page for the class and, with --class, a"
            + " gradebook. Files that match no student are listed on standard error.",
        "Exit codes: 0 the class was graded, even if students failed; 1 no submission was found, or "
            + "the challenges cannot be replayed; 2 invalid usage."
      },
      footer = {
        "",
        "Examples:",
        "  balsa lab grade submissions.zip",
        "  balsa lab grade --course cs440.properties --class list.csv submissions.zip"
      })
  static final class Grade extends SubmissionCommand {
    static final class Format {
      @Option(names = "--json", description = "Print JSON, including every check.")
      private boolean json;

      @Option(names = "--csv", description = "Print CSV for a spreadsheet.")
      private boolean csv;
    }

    @Parameters(paramLabel = "DOWNLOAD", description = "The directory or ZIP file to search.")
    private Path download = Path.of("");

    @ArgGroup private Format format = new Format();

    @Option(
        names = "--course",
        paramLabel = "FILE",
        description = "The course profile, with the points (default: the built-in profile).")
    private @Nullable Path profile;

    @Option(
        names = "--class",
        paramLabel = "FILE",
        description =
            "The class list as CSV. Its copy with everyone's points is "
                + ReportDirectory.GRADEBOOK
                + ", beside the reports.")
    private @Nullable Path classList;

    @Option(
        names = "--reports",
        paramLabel = "DIR",
        description =
            "Output directory for the reports, the code and the answers (default: ${DEFAULT-VALUE}).")
    private Path reports = Path.of("balsa-reports");

    @Option(names = "--need-quiz", description = "Fail students who have no valid quiz.json.")
    private boolean needsQuiz;

    @Option(
        names = "--run-code",
        description =
            "Run each student's MyRaft.java in a separate JVM, and count the stages that it"
                + " passes. Use a container or a virtual machine: the code is untrusted.")
    private boolean runsCode;

    @Override
    ExitCode run() throws ExitException, IOException, InterruptedException {
      requireExists(download);
      Course course = course(profile, null);
      Path existing = shown(reports);
      while (!Files.exists(existing)) {
        existing = existing.resolve("..").normalize();
      }
      if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
        throw new ExitException(
            ExitCode.USAGE,
            "Cannot write reports to " + shown(reports) + ". Choose a directory with --reports.");
      }
      Grading.Grades grades = grade(course);
      List<Row> rows = grades.rows();
      Optional<String> failure = challengeJar.failure();
      if (failure.isPresent()) {
        // A table would show every student with no solved challenge.
        throw new ExitException(ExitCode.FAILED, "Cannot replay the challenges. " + failure.get());
      }
      GradeTable table = new GradeTable(course, rows);
      if (format.json) {
        out().println(table.json());
      } else if (!rows.isEmpty()) {
        (format.csv ? table.csv() : table.text()).forEach(out()::println);
      }
      if (!grades.unmatched().isEmpty()) {
        err().println("These files match no student:");
        grades.unmatched().forEach(file -> err().println("  " + file));
      }
      if (rows.stream().allMatch(row -> row.result().student().equals(Student.NONE))) {
        throw new ExitException(
            ExitCode.FAILED,
            "No submissions were found in "
                + download
                + ". Expected ZIP archives created by 'balsa lab submit'.");
      }
      err().println("Reports: " + shown(reports));
      err().println("Class page: " + shown(reports.resolve(ReportDirectory.CLASS_PAGE)));
      if (classList != null) {
        err().println("Gradebook: " + shown(reports.resolve(ReportDirectory.GRADEBOOK)));
        rows.stream()
            .filter(row -> "".equals(row.points()))
            .map(row -> row.result().student())
            .forEach(each ->
                err()
                    .println(
                        "  Enter the points of "
                            + each.srn()
                            + " "
                            + each.name()
                            + "; see the class page."));
      }
      return ExitCode.DONE;
    }

    private Grading.Grades grade(Course course)
        throws ExitException, IOException, InterruptedException {
      if (classList != null) {
        requireExists(classList);
        if (Points.needCode(course) && !runsCode) {
          throw new ExitException(
              ExitCode.USAGE,
              "The course profile gives points for the code, so the gradebook needs --run-code.");
        }
      }
      ProgressBar progress = new ProgressBar(err(), ProgressBar.standardErrorIsTerminal());
      try {
        return grading(course, needsQuiz, runsCode ? checker() : null)
            .grade(
                download, classList == null ? null : CsvTable.read(classList), reports, progress);
      } catch (IllegalArgumentException ambiguous) {
        throw new ExitException(ExitCode.USAGE, ambiguous.getMessage());
      }
    }
  }
}
