package dev.balsa.lab.grading;

import dev.balsa.lab.submission.ArchiveFiles;
import dev.balsa.lab.submission.Student;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * The entries of a ZIP file by kind, without the metadata that macOS adds.
 *
 * @param students the {@code student.json} of each directory that is a submission, outermost first
 * @param archives the nested ZIP files
 * @param others all other files
 */
record ZipListing(List<ZipEntry> students, List<ZipEntry> archives, List<ZipEntry> others) {
  static ZipListing of(ZipFile zip) {
    Map<String, ZipEntry> files = new TreeMap<>();
    zip.stream().forEach(entry -> files.put(ArchiveFiles.path(entry), entry));
    ZipListing listing = new ZipListing(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    files.forEach((path, entry) -> {
      String directory = directory(entry);
      if (path.equals(directory + Student.FILE)
          && ArchiveFiles.MARKERS.stream().anyMatch(name -> files.containsKey(directory + name))
          && !isMetadata(path)) {
        listing.students.add(entry);
      } else if (!path.endsWith("/") && !isMetadata(path)) {
        (isZip(path) ? listing.archives : listing.others).add(entry);
      }
    });
    listing.students.sort(Comparator.comparingInt(entry -> entry.getName().length()));
    return listing;
  }

  /** Returns the directory of an entry: "" or a path that ends with a slash. */
  static String directory(ZipEntry entry) {
    String path = ArchiveFiles.path(entry);
    return path.substring(0, path.lastIndexOf('/') + 1);
  }

  static boolean isZip(String path) {
    return path.toLowerCase(Locale.ROOT).endsWith(".zip");
  }

  static boolean isMetadata(String path) {
    return ("/" + path).contains("/._") || ("/" + path).contains("/__MACOSX/");
  }
}
