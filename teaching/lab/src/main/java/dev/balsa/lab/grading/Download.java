package dev.balsa.lab.grading;

import dev.balsa.lab.submission.ArchiveFiles;
import dev.balsa.lab.submission.Student;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Finds the uploads in a directory tree or ZIP file. Follows no symbolic links below the root. */
final class Download {
  /** The maximum number of uploads in one ZIP file. */
  static final int UPLOADS_MAX = 10_000;

  private static final Pattern OTHER_ARCHIVE =
      Pattern.compile("(?i).*\\.(?:rar|7z|tar|tgz|tar\\.\\w+)");
  private static final Upload.Source NOT_A_ZIP =
      new Upload.Unusable("no ZIP archive was uploaded; 'balsa lab submit' creates one");

  private final List<Upload> uploads = new ArrayList<>();

  /**
   * Receipts and other files, which identify students who uploaded something other than an archive.
   */
  private final List<Upload> otherFiles = new ArrayList<>();

  private Download() {}

  /**
   * Returns the uploads in path order.
   *
   * @throws IOException if the root does not exist
   */
  static List<Upload> uploads(Path root) throws IOException {
    Download download = new Download();
    Path real = root.toRealPath();
    if (Files.isDirectory(real)) {
      download.walk(real);
    } else {
      download.addZip(real, String.valueOf(real.getFileName()), "", modified(real));
    }
    Set<String> accounts = new HashSet<>();
    download.uploads.forEach(upload -> accounts.add(upload.uploader().key()));
    accounts.add("");
    download.otherFiles.sort(Comparator.comparing(Upload::path).reversed());
    for (Upload file : download.otherFiles) {
      if (accounts.add(file.uploader().key())
          || (file.uploader().key().isEmpty() && OTHER_ARCHIVE.matcher(file.path()).matches())) {
        download.uploads.add(file);
      }
    }
    return download.uploads.stream().sorted(Comparator.comparing(Upload::path)).toList();
  }

  private static long modified(Path file) throws IOException {
    return Files.getLastModifiedTime(file, LinkOption.NOFOLLOW_LINKS).toMillis();
  }

  private void walk(Path root) throws IOException {
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
            String path = path(root, file);
            long modified = attributes.lastModifiedTime().toMillis();
            if (ZipListing.isMetadata(path)) {
              return FileVisitResult.CONTINUE;
            }
            if (ZipListing.isZip(path) && attributes.isRegularFile()) {
              addZip(file, path, path + "/", modified);
            } else if (ZipListing.isZip(path)) {
              uploads.add(
                  new Upload(
                      path, modified, new Upload.Unusable("not a regular file; not opened")));
            } else if (file.endsWith(Student.FILE)
                && ArchiveFiles.MARKERS.stream()
                    .map(file::resolveSibling)
                    .anyMatch(Files::exists)) {
              Path directory = file.resolveSibling("");
              uploads.add(
                  new Upload(path(root, directory), modified, new Upload.Directory(directory)));
            } else {
              otherFiles.add(new Upload(path, modified, NOT_A_ZIP));
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failed) {
            uploads.add(
                new Upload(path(root, file), 0, new Upload.Unusable("cannot be read: " + failed)));
            return FileVisitResult.CONTINUE;
          }
        });
  }

  private static String path(Path root, Path file) {
    return file.equals(root)
        ? "."
        : root.relativize(file).toString().replace(File.separatorChar, '/');
  }

  /** Adds a ZIP file as one upload, or, if it is itself a bulk download, the uploads in it. */
  private void addZip(Path file, String path, String prefix, long modified) {
    boolean ofOneStudent = !Uploader.in(prefix).equals(Uploader.NONE);
    if (ofOneStudent || !addBulk(file, prefix)) {
      uploads.add(new Upload(path, modified, new Upload.Archive(file)));
    }
  }

  private boolean addBulk(Path file, String prefix) {
    ZipListing listing;
    try (ZipFile zip = ArchiveFiles.open(file)) {
      listing = ZipListing.of(zip);
    } catch (IOException | RuntimeException | OutOfMemoryError unreadable) {
      // Checking it as one upload reports the error in a row of the table.
      return false;
    }
    int count = listing.students().size() + listing.archives().size();
    boolean namesAccounts =
        Stream.of(listing.students(), listing.archives(), listing.others())
            .flatMap(List::stream)
            .anyMatch(entry -> !Uploader.in(ArchiveFiles.path(entry)).equals(Uploader.NONE));
    // A student who zips the working directory includes the archive that is in it.
    boolean single =
        listing.students().size() == 1
            ? listing.archives().stream()
                    .allMatch(entry ->
                        ZipListing.directory(entry)
                            .equals(ZipListing.directory(listing.students().getFirst())))
                && count <= 2
            : count <= 1;
    if ((single && !namesAccounts) || count > UPLOADS_MAX) {
      return false;
    }
    for (ZipEntry entry : listing.students()) {
      String directory = ZipListing.directory(entry);
      String path = (prefix + directory).replaceFirst("/$", "");
      uploads.add(new Upload(path, entry.getTime(), new Upload.NestedDirectory(file, directory)));
    }
    for (ZipEntry entry : listing.archives()) {
      uploads.add(nested(prefix, entry, new Upload.NestedArchive(file, entry.getName())));
    }
    listing.others().forEach(entry -> otherFiles.add(nested(prefix, entry, NOT_A_ZIP)));
    return true;
  }

  private static Upload nested(String prefix, ZipEntry entry, Upload.Source source) {
    return new Upload(prefix + ArchiveFiles.path(entry), entry.getTime(), source);
  }
}
