package dev.balsa.lab.grading;

import dev.balsa.core.Bytes;
import dev.balsa.lab.code.Checker;
import dev.balsa.lab.code.Stage;
import dev.balsa.lab.evidence.EvidencePage;
import dev.balsa.lab.submission.ArchiveFiles;
import dev.balsa.lab.submission.ChallengeReplay;
import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.Inspection;
import dev.balsa.lab.submission.Student;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Grades one untrusted upload. Thread-safe.
 *
 * @param checker runs the submitted code; null if it must not be run
 * @param scratch a directory for temporary files
 */
record UploadCheck(Course course, ChallengeReplay replay, @Nullable Checker checker, Path scratch) {
  /** The maximum nesting depth of archives inside an upload. */
  static final int NESTING_MAX = 2;

  /** The maximum number of sibling archives in an upload; more indicate a bulk download. */
  static final int NESTED_ARCHIVES_MAX = 5;

  private static final String MACHINE_UNVERIFIED = "As reported by the student; not verified.";

  /** Signals an upload that is not graded; the message is the reason. */
  private static final class RejectedException extends Exception {
    private static final long serialVersionUID = 1;

    RejectedException(String reason) {
      super(reason);
    }
  }

  Graded grade(Upload upload) {
    try {
      return switch (upload.source()) {
        case Upload.Unusable(String reason) -> Graded.failed(upload, reason);
        case Upload.Directory(Path directory) ->
            graded(upload, Inspection.ofDirectory(directory, course), 0);
        case Upload.Archive(Path file) ->
            archive(upload, Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS), 0);
        case Upload.NestedArchive(Path download, String entry) -> {
          try (ZipFile zip = ArchiveFiles.open(download)) {
            yield archive(upload, zip.getInputStream(zip.getEntry(entry)), 0);
          }
        }
        case Upload.NestedDirectory(Path download, String directory) -> {
          try (ZipFile zip = ArchiveFiles.open(download)) {
            yield graded(upload, Inspection.ofArchive(zip, directory, course), 0);
          }
        }
      };
    } catch (RejectedException rejected) {
      return Graded.failed(upload, String.valueOf(rejected.getMessage()));
    } catch (IOException failed) {
      return Graded.failed(upload, "cannot read the archive: " + failed.getMessage());
    }
  }

  /** Works on a copy, because ZipFile opens neither streams nor files with undecodable names. */
  private Graded archive(Upload upload, InputStream content, int depth)
      throws IOException, RejectedException {
    Path copy = Files.createTempFile(scratch, "upload", ".zip");
    try (content) {
      copy(content, copy);
      try (ZipFile zip = ArchiveFiles.open(copy)) {
        return contents(upload, zip, depth);
      }
    } finally {
      Files.deleteIfExists(copy);
    }
  }

  private static void copy(InputStream in, Path target) throws IOException, RejectedException {
    byte[] buffer = new byte[1 << 16];
    long total = 0;
    try (OutputStream out = Files.newOutputStream(target)) {
      for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
        total += count;
        if (total > ArchiveFiles.ARCHIVE_BYTES_MAX) {
          throw new RejectedException(
              "the archive is larger than " + (ArchiveFiles.ARCHIVE_BYTES_MAX >> 20) + " MiB");
        }
        out.write(buffer, 0, count);
      }
    }
  }

  private Graded contents(Upload upload, ZipFile zip, int depth)
      throws IOException, RejectedException {
    if (zip.size() > ArchiveFiles.FILES_MAX) {
      throw new RejectedException("the archive has more than " + ArchiveFiles.FILES_MAX + " files");
    }
    ZipListing listing = ZipListing.of(zip);
    List<ZipEntry> archives = listing.archives();
    if (archives.size() > NESTED_ARCHIVES_MAX) {
      throw new RejectedException(
          "the archive contains "
              + archives.size()
              + " archives; if it is a bulk download, pass it directly to 'balsa lab grade'");
    }
    if (listing.students().isEmpty() && !archives.isEmpty()) {
      if (depth == NESTING_MAX) {
        throw new RejectedException("archives are nested more than " + NESTING_MAX + " deep");
      }
      ZipEntry newest =
          archives.stream().max(Comparator.comparingLong(ZipEntry::getTime)).orElseThrow();
      Graded inner = archive(upload, zip.getInputStream(newest), depth + 1);
      Result result =
          archives.size() == 1
              ? inner.result()
              : inner
                  .result()
                  .withNote(
                      "graded "
                          + newest.getName()
                          + ", the newest of "
                          + archives.size()
                          + " nested archives");
      return new Graded(upload, result, inner.startIds(), inner.packedMillis(), inner.files());
    }
    // A lone student.json still names the student.
    List<ZipEntry> students = new ArrayList<>(listing.students());
    listing.others().stream()
        .filter(
            entry -> ArchiveFiles.path(entry).equals(ZipListing.directory(entry) + Student.FILE))
        .forEach(students::add);
    if (students.isEmpty()) {
      throw new RejectedException(
          "the archive has no " + Student.FILE + "; it was not created by 'balsa lab submit'");
    }
    String directory = ZipListing.directory(students.getFirst());
    long packedMillis = zip.stream().mapToLong(ZipEntry::getTime).max().orElse(0);
    return graded(upload, Inspection.ofArchive(zip, directory, course), packedMillis);
  }

  private Graded graded(Upload upload, Inspection inspection, long packedMillis)
      throws IOException {
    Result result = withCode(Result.of(inspection, replay), inspection.code());
    if (inspection.student().equals(Student.NONE)) {
      return new Graded(upload, result, List.of(), packedMillis, null);
    }
    List<String> machine = new ArrayList<>(inspection.machine());
    machine.addFirst(machine.isEmpty() ? "Not submitted." : MACHINE_UNVERIFIED);
    String report = EvidencePage.html(inspection, course.directory(inspection.student()), machine);
    Path files = Files.createTempDirectory(scratch, "files");
    // Unlike writeString, this accepts the unpaired surrogates that a transcript can contain.
    Files.write(files.resolve(ArchiveFiles.REPORT), report.getBytes(StandardCharsets.UTF_8));
    write(files.resolve(ArchiveFiles.CODE), inspection.code());
    write(files.resolve(ArchiveFiles.ANSWERS), inspection.writtenWork().get(ArchiveFiles.ANSWERS));
    List<Long> startIds =
        inspection.run() instanceof Inspection.Run.Accepted run ? run.startIds() : List.of();
    return new Graded(upload, result, startIds, packedMillis, files);
  }

  private static void write(Path file, @Nullable Bytes content) throws IOException {
    if (content != null) {
      Files.write(file, content.toArray());
    }
  }

  private Result withCode(Result result, @Nullable Bytes code) throws IOException {
    if (checker == null || code == null) {
      return result;
    }
    try {
      return result.withStages(checker.check(code.utf8(), Stage.HARD_CASES, stage -> {}));
    } catch (InterruptedException timeout) {
      Thread.currentThread().interrupt();
      return result;
    }
  }
}
