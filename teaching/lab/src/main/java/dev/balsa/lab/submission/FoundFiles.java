package dev.balsa.lab.submission;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.commons.io.function.IOSupplier;
import org.apache.commons.io.input.ProxyInputStream;

/**
 * The files of a submission, found among others. A file that the student saved under a similar name
 * or in another directory is used if it is the only candidate, and is otherwise named in a note.
 * Reads fail at a limit, whatever sizes an archive declares. Not thread-safe.
 */
final class FoundFiles implements SubmissionFiles {
  /** The files that students name themselves, with the names that they give them instead. */
  private static final Map<String, Pattern> SIMILAR =
      new TreeMap<>(
          Map.of(
              ArchiveFiles.ANSWERS, similar("answers?"),
              ArchiveFiles.QUIZ, similar("quiz"),
              ArchiveFiles.CHALLENGES, similar("challenges?"),
              ArchiveFiles.CODE, similar("my[ _-]?raft(?=.*\\.(?:java|txt))"),
              ArchiveFiles.PROGRAM, similar("node(?=.*\\.java)")));

  /** Balsa's own files, if a student zips its whole directory, and an editor's hidden ones. */
  private static final Pattern NOT_THE_STUDENTS =
      Pattern.compile("(?:^|/)(?:(?:examples|lib|docs)/|\\.|~\\$)|(?:~|\\.zip)$");

  private final Map<String, IOSupplier<InputStream>> files = new TreeMap<>();
  private final List<String> notes = new ArrayList<>();
  private final long bytesMax;
  private long bytesRead;

  /**
   * Selects the files.
   *
   * @param directory the submission's directory: "" or a path that ends with a slash
   * @param bytesMax the maximum total number of bytes to read
   */
  FoundFiles(List<StoredFile> all, String directory, long bytesMax) {
    this.bytesMax = bytesMax;
    List<StoredFile> others = new ArrayList<>();
    for (StoredFile file : all) {
      String path =
          file.path().substring(file.path().startsWith(directory) ? directory.length() : 0);
      if (file.directory().equals(directory) && ArchiveFiles.belongs(path)) {
        files.merge(path, file.content(), (_, _) -> FoundFiles::duplicate);
      } else if (!NOT_THE_STUDENTS.matcher(path).find()) {
        others.add(new StoredFile(path, file.modifiedMillis(), file.content()));
      }
    }
    SIMILAR.forEach((name, similar) ->
        choose(name, others.stream().filter(file -> similar.matcher(file.name()).find()).toList()));
  }

  private static Pattern similar(String stem) {
    return Pattern.compile("(?i)(?:^|[ _-])" + stem + "\\d?(?:$|[ _.(-])");
  }

  private static InputStream duplicate() throws IOException {
    throw new IOException("the archive contains this file twice");
  }

  private void choose(String name, List<StoredFile> candidates) {
    String extension = name.substring(name.lastIndexOf('.') + 1);
    List<StoredFile> texts =
        candidates.stream()
            .filter(file -> file.name().matches("(?i)[^.]*|.*\\.(?:txt|md|" + extension + ")"))
            .toList();
    for (StoredFile file : candidates) {
      if (texts.equals(List.of(file)) && files.putIfAbsent(name, file.content()) == null) {
        notes.add(file.path() + " is used as " + name);
      } else {
        notes.add(file.path() + " is not used; only a plain text file named " + name + " counts");
      }
    }
  }

  @Override
  public Set<String> files() {
    return files.keySet();
  }

  @Override
  public List<String> notes() {
    return notes;
  }

  @Override
  public InputStream open(String file) throws IOException {
    return new ProxyInputStream(Objects.requireNonNull(files.get(file), file).get()) {
      @Override
      protected void afterRead(int count) throws IOException {
        bytesRead += Math.max(count, 0);
        if (bytesRead > bytesMax) {
          throw new IOException("the archive expands to more than " + (bytesMax >> 20) + " MiB");
        }
      }
    };
  }
}
