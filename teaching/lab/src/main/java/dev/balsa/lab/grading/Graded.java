package dev.balsa.lab.grading;

import dev.balsa.lab.submission.Printable;
import dev.balsa.lab.submission.Student;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An upload and its grade.
 *
 * @param startIds identify the run; empty if it was rejected
 * @param packedMillis when the student created the archive, or 0 if unknown
 * @param files a directory with the regenerated report, the code and the answers; null if the
 *     upload names no student
 */
record Graded(
    Upload upload, Result result, List<Long> startIds, long packedMillis, @Nullable Path files) {
  /** Closer modification times show when a download was unpacked, not when files were uploaded. */
  private static final long SAME_TIME_MILLIS = 60_000;

  private static final Pattern COPY = Pattern.compile("(?:-|\\()(\\d{1,3})\\)?\\.\\w+$");

  static Graded failed(Upload upload, String fault) {
    return new Graded(upload, Result.failed(fault), List.of(), 0, null);
  }

  /** Returns whether the student is known. */
  boolean isReadable() {
    return !result.student().equals(Student.NONE);
  }

  /** Returns whether this is no lab upload, but a file such as a PDF or a receipt. */
  boolean isOtherFile() {
    return List.of(UploadCheck.NOT_A_ZIP, UploadCheck.NOT_SUBMITTED).contains(result.fault());
  }

  /** Returns whether this is no lab upload, and neither its student nor its account is known. */
  boolean isStray() {
    return isOtherFile() && !isReadable() && upload.uploader().equals(Uploader.NONE);
  }

  boolean sharesRunWith(Graded other) {
    return !Collections.disjoint(startIds, other.startIds);
  }

  /** Returns the path and the student, safe to print on a terminal. */
  String description() {
    Student student = result.student();
    String who = isReadable() ? " (" + (student.srn() + " " + student.name()).strip() + ")" : "";
    return Printable.of(upload.path() + who, Result.TEXT_LENGTH_MAX);
  }

  Graded with(Result changed) {
    return new Graded(upload, changed, startIds, packedMillis, files);
  }

  Graded modifiedAt(long millis) {
    Upload dated = new Upload(upload.path(), millis, upload.source(), upload.uploader());
    return new Graded(dated, result, startIds, packedMillis, files);
  }

  Graded withNote(String note) {
    return with(result.withNote(note));
  }

  /** Compares two uploads of one student by the best evidence that both have. */
  boolean isNewerThan(Graded other) {
    if (attempt() != 0 && other.attempt() != 0 && attempt() != other.attempt()) {
      return attempt() > other.attempt();
    }
    long later = upload.modifiedMillis() - other.upload.modifiedMillis();
    if (packedMillis != 0 && other.packedMillis != 0 && packedMillis != other.packedMillis) {
      return packedMillis > other.packedMillis;
    }
    if (Math.abs(later) >= SAME_TIME_MILLIS) {
      return later > 0;
    }
    if (copy() != other.copy()) {
      return copy() > other.copy();
    }
    return isReadable() == other.isReadable() ? later > 0 : isReadable();
  }

  private long attempt() {
    return upload.uploader().attempt();
  }

  /** Returns the number that platforms and browsers append to a repeated file name, or 0. */
  private int copy() {
    Matcher match = COPY.matcher(upload.path());
    return match.find() ? Integer.parseInt(match.group(1)) : 0;
  }
}
