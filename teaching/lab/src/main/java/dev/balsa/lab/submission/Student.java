package dev.balsa.lab.submission;

import dev.balsa.lab.nodefiles.AtomicFile;
import dev.balsa.lab.nodefiles.JsonObjects;
import dev.balsa.server.SavedText;
import dev.balsa.server.events.PythonJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/**
 * A student's identity.
 *
 * @param srn the student number: up to 40 ASCII letters and digits, with / . _ and - between them;
 *     empty if there is no student. Numbers that differ only in case are the same student's.
 * @param name up to 60 letters, digits, spaces and punctuation marks of any script; may be empty
 * @param section up to 20 letters, digits and hyphens; may be empty
 */
public record Student(String srn, String name, String section) {
  /** The file in the working directory that identifies the student. */
  public static final String FILE = "student.json";

  private static final Pattern SRN = Pattern.compile("(?:(?![_./-])[\\w./-]{1,40}(?<![_./-]))?");

  /** Persian and Indic names need the zero-width joiners. Accents often stand for apostrophes. */
  private static final Pattern NAME =
      Pattern.compile(
          "(?:[\\p{L}\\p{M}\\p{N}'‘’][\\p{L}\\p{M}\\p{N}\\p{P}\\p{Zs}`´\\u200C\\u200D]{0,59})?");

  private static final Pattern SECTION = Pattern.compile("[A-Za-z0-9-]{0,20}");

  /** The placeholder for a lab without a student. */
  public static final Student NONE = new Student("", "", "");

  /**
   * Validates the components.
   *
   * @throws IllegalArgumentException if a component is invalid
   */
  public Student {
    require(SRN, srn, "A student number has up to 40 of A-Z, a-z, 0-9 and, inside, / . _ -");
    require(NAME, name, "A name starts with a letter, and has up to 60 characters, no symbols.");
    require(SECTION, section, "A section has up to 20 letters, digits and -.");
  }

  private static void require(Pattern pattern, String text, String message) {
    if (!pattern.matcher(text).matches()) {
      throw new IllegalArgumentException(message);
    }
  }

  /**
   * Reads the student of a working directory, or returns {@link #NONE} if there is no such file.
   *
   * @throws IOException if the file is unreadable or invalid
   */
  public static Student of(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!Files.exists(file)) {
      return NONE;
    }
    try {
      return parse(SavedText.read(file, ArchiveFiles.SMALL_FILE_BYTES_MAX));
    } catch (IllegalArgumentException wrong) {
      throw new IOException("Cannot use " + file + ": " + wrong.getMessage(), wrong);
    }
  }

  /**
   * Parses the output of {@link #json}.
   *
   * @throws IllegalArgumentException if the text is invalid
   */
  static Student parse(String json) {
    ObjectNode fields = JsonObjects.parse(json);
    return new Student(text(fields, "srn"), text(fields, "name"), text(fields, "section"));
  }

  private static String text(ObjectNode fields, String name) {
    if (fields.path(name).isString()) {
      return fields.get(name).asString();
    }
    throw new IllegalArgumentException("the string \"" + name + "\" is missing");
  }

  /**
   * Returns the number as it appears in file names: with a plus sign, which no number has, for each
   * slash.
   */
  public String srnInFileNames() {
    return srn.replace('/', '+');
  }

  /** Returns whether a number, name or section is what the lab sheet or a message shows for one. */
  public static boolean isPlaceholder(String text) {
    return text.matches("(?i)(?:your[ _-]?)?(?:number|name|section)");
  }

  String json() {
    return "{\"srn\": "
        + PythonJson.quote(srn)
        + ", \"name\": "
        + PythonJson.quote(name)
        + ", \"section\": "
        + PythonJson.quote(section)
        + "}\n";
  }

  /** Saves this student in a working directory. */
  public void write(Path directory) throws IOException {
    AtomicFile.write(directory.resolve(FILE), json().getBytes(StandardCharsets.UTF_8));
  }
}
