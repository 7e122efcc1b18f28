package dev.balsa.lab.grading;

import dev.balsa.lab.submission.ArchiveFiles;
import dev.balsa.lab.submission.StoredFile;
import dev.balsa.lab.submission.Student;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The files of a directory tree or a ZIP file, by kind.
 *
 * @param students the {@code student.json} of each directory that is a submission, outermost first
 * @param archives the ZIP files, newest first
 * @param others all other files
 */
record Listing(List<StoredFile> students, List<StoredFile> archives, List<StoredFile> others) {
  static Listing of(List<StoredFile> files) {
    Set<String> marked =
        files.stream()
            .filter(file -> ArchiveFiles.MARKERS.contains(file.name()))
            .map(StoredFile::directory)
            .collect(Collectors.toSet());
    Listing listing = new Listing(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    for (StoredFile file : files) {
      if (file.name().equals(Student.FILE) && marked.remove(file.directory())) {
        listing.students.add(file);
      } else {
        (file.isZip() ? listing.archives : listing.others).add(file);
      }
    }
    listing.students.sort(Comparator.comparingInt(file -> file.path().length()));
    listing.archives.sort(Comparator.comparingLong(StoredFile::modifiedMillis).reversed());
    return listing;
  }
}
