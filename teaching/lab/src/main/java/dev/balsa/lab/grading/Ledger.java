package dev.balsa.lab.grading;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.lab.nodefiles.AtomicFile;
import dev.balsa.lab.submission.ArchiveFiles;
import dev.balsa.lab.submission.Course;
import dev.balsa.lab.submission.Printable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.commons.io.file.PathUtils;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * What earlier runs in a report directory have graded and written. The components of its records,
 * including those of {@link Result}, are a stored format. Not thread-safe.
 */
final class Ledger {
  private static final String DIRECTORY = "record";
  private static final String FILE = "results.json";
  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .build();

  /**
   * A graded upload.
   *
   * @param id names it in the lecturer's decisions
   * @param files the directory with its report, code and answers, or ""
   * @param points by the profile of the run that graded it
   */
  private record Item(
      String id,
      String path,
      long modifiedMillis,
      boolean isArchive,
      Uploader uploader,
      Result result,
      List<Long> startIds,
      long packedMillis,
      String files,
      Points points) {}

  /**
   * A student's cells.
   *
   * @param replaced how often the lecturer has had a person's entry replaced; consent counts once
   * @param hasUpload whether the student's files in the report directory are from this ledger
   */
  record Cells(Cell points, Cell feedback, int replaced, boolean hasUpload) {
    static final Cells NONE = new Cells(Cell.NEW, Cell.NEW, 0, false);
  }

  private record Stored(String assignment, List<Item> uploads, Map<String, Cells> students) {}

  private final Path directory;
  private final Course course;
  private final List<Graded> uploads = new ArrayList<>();
  private final IdentityHashMap<Upload, Item> items = new IdentityHashMap<>();
  private final Map<String, Cells> students;

  /**
   * Adds this run's uploads to the recorded ones. Writes nothing.
   *
   * @throws IllegalArgumentException if the record is damaged, or that of another assignment
   */
  Ledger(Path reports, Course course, List<Graded> graded) throws IOException {
    this.directory = reports.resolve(DIRECTORY);
    this.course = course;
    Stored stored = isIn(reports) ? read() : new Stored("", List.of(), Map.of());
    students = new TreeMap<>(stored.students);
    Map<String, Item> earlier = new LinkedHashMap<>();
    stored.uploads.forEach(item -> earlier.put(item.id, item));
    Set<String> ids = new HashSet<>();
    for (Graded each : graded) {
      String id = id("u", each.upload().fingerprint());
      if (!ids.add(id)) {
        id = id("u", id + each.upload().path());
      }
      // A copy of a download has new dates, which must not make its uploads the latest.
      Item known = earlier.remove(id);
      Graded dated = known == null ? each : each.modifiedAt(known.modifiedMillis);
      add(dated, item(id, dated));
    }
    earlier.values().forEach(item -> add(restored(item), item));
  }

  static boolean isIn(Path reports) {
    return !Files.notExists(reports.resolve(DIRECTORY).resolve(FILE));
  }

  /** Returns a name for a text. Its first letter keeps a spreadsheet from reading a number. */
  static String id(String prefix, String text) {
    return prefix + UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).toString().substring(24);
  }

  private Stored read() throws IOException {
    Path file = directory.resolve(FILE);
    Stored stored;
    try {
      stored = JSON.readValue(Files.readAllBytes(file), Stored.class);
    } catch (JacksonException damaged) {
      throw new IllegalArgumentException(
          file + " is damaged. Delete it, and grade all downloads again.", damaged);
    }
    if (!stored.assignment.equals(course.pointsLabel())) {
      throw new IllegalArgumentException(
          ("%s has the results of '%s', but points-label is '%s'. Pass the same course profile, or"
                  + " give this assignment its own directory with --reports.")
              .formatted(file, Printable.of(stored.assignment, 100), course.pointsLabel()));
    }
    return stored;
  }

  private Item item(String id, Graded graded) throws IOException {
    Upload upload = graded.upload();
    Path files = graded.files();
    return new Item(
        id,
        upload.path(),
        upload.modifiedMillis(),
        upload.isArchive(),
        upload.uploader(),
        graded.result(),
        graded.startIds(),
        graded.packedMillis(),
        files == null ? "" : id("f", Files.readString(files.resolve(ArchiveFiles.REPORT))),
        Points.of(graded.result(), course));
  }

  private Graded restored(Item item) {
    Upload upload =
        new Upload(
            item.path, item.modifiedMillis, new Upload.Recorded(item.isArchive), item.uploader);
    Path files = item.files.isEmpty() ? null : directory.resolve(item.files);
    return new Graded(upload, item.result, item.startIds, item.packedMillis, files);
  }

  private void add(Graded graded, Item item) {
    uploads.add(graded);
    items.put(graded.upload(), item);
  }

  private Item itemOf(Graded graded) {
    return Objects.requireNonNull(items.get(graded.upload()));
  }

  /** Returns the uploads of this run, and then those that only earlier runs had. */
  List<Graded> uploads() {
    return uploads;
  }

  String id(Graded graded) {
    return itemOf(graded).id;
  }

  String points(Graded graded) {
    return itemOf(graded).points.total(graded.result());
  }

  /** Returns the relative paths of the uploads' reports, by ID. */
  Map<String, String> reports() {
    Map<String, String> reports = new HashMap<>();
    for (Item item : items.values()) {
      if (!item.files.isEmpty()) {
        reports.put(item.id, DIRECTORY + "/" + item.files + "/" + ArchiveFiles.REPORT);
      }
    }
    return reports;
  }

  Cells cells(ClassList.Entry student) {
    return students.getOrDefault(student.key(), Cells.NONE);
  }

  void put(ClassList.Entry student, Cells cells) {
    students.put(student.key(), cells);
  }

  void save() throws IOException {
    Files.createDirectories(directory);
    for (Graded graded : uploads) {
      Path files = graded.files();
      if (files != null && !(graded.upload().source() instanceof Upload.Recorded)) {
        PathUtils.copyDirectory(
            files,
            Files.createDirectories(directory.resolve(itemOf(graded).files)),
            StandardCopyOption.REPLACE_EXISTING);
      }
    }
    List<Item> all = uploads.stream().map(this::itemOf).toList();
    AtomicFile.write(
        directory.resolve(FILE),
        JSON.writeValueAsBytes(new Stored(course.pointsLabel(), all, students)));
  }
}
