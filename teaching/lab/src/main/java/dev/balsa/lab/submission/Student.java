package dev.balsa.lab.submission;

import dev.balsa.lab.mirror.JsonObjects;
import dev.balsa.server.text.PythonJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/**
 * The student of a lab.
 *
 * @param srn the student's number: letters, digits, _ and -, at most 40; empty if there is no
 *     student
 * @param name letters, digits, blanks, and . ' - in between, at most 60; may be empty
 * @param section letters, digits and -, at most 20; may be empty
 */
public record Student(String srn, String name, String section) {
  /** The file in the working folder with the student's number. */
  public static final String FILE = "student.json";

  private static final Pattern SRN = Pattern.compile("[A-Za-z0-9_-]{0,40}");
  private static final Pattern NAME =
      Pattern.compile("(?:[\\p{L}\\p{M}\\p{N}][\\p{L}\\p{M}\\p{N} .'-]{0,59})?");
  private static final Pattern SECTION = Pattern.compile("[A-Za-z0-9-]{0,20}");

  /** A lab without a student. */
  public static final Student NONE = new Student("", "", "");

  /**
   * Checks the words, which become names of files.
   *
   * @throws IllegalArgumentException naming the word and its fault
   */
  public Student {
    require(SRN, srn, "A student number has up to 40 letters, digits, _ and -.");
    require(NAME, name, "A name has up to 60 letters, digits, spaces, . ' and -.");
    require(SECTION, section, "A section has up to 20 letters, digits and -.");
  }

  private static void require(Pattern pattern, String text, String message) {
    if (!pattern.matcher(text).matches()) {
      throw new IllegalArgumentException(message);
    }
  }

  /**
   * The student of a lab folder.
   *
   * @throws IOException if the file is there and cannot be read
   */
  public static Student of(Path folder) throws IOException {
    Path file = folder.resolve(FILE);
    if (!Files.exists(file)) {
      return NONE;
    }
    try {
      return parse(Files.readString(file));
    } catch (IllegalArgumentException wrong) {
      throw new IOException(file + " is invalid: " + wrong.getMessage(), wrong);
    }
  }

  /**
   * Reads what {@link #json} wrote.
   *
   * @throws IllegalArgumentException naming the fault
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

  /** The content of the file. */
  String json() {
    return "{\"srn\": "
        + PythonJson.quote(srn)
        + ", \"name\": "
        + PythonJson.quote(name)
        + ", \"section\": "
        + PythonJson.quote(section)
        + "}\n";
  }

  /** Writes it into a working folder. */
  public void write(Path folder) throws IOException {
    Files.writeString(folder.resolve(FILE), json());
  }
}
