package dev.balsa.lab.grading;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The account on a learning platform from which an upload came.
 *
 * @param name the account's name
 * @param id distinguishes accounts with the same name
 * @param email the account's address, or ""
 * @param attempt increases with each upload of the account; 0 if the platform has no such number
 * @param isLate whether the platform marks the upload as late
 * @param partners the other members of a group that uploaded together
 */
record Uploader(
    Platform platform,
    String name,
    String id,
    String email,
    long attempt,
    boolean isLate,
    List<Uploader> partners) {
  enum Platform {
    NONE,
    MOODLE,
    CANVAS,
    BLACKBOARD,
    BRIGHTSPACE,
    GRADESCOPE
  }

  /** Stands for a path that names no account. */
  static final Uploader NONE = of(Platform.NONE, "", "", 0, false);

  /** {@code Jane Doe_123_assignsubmission_file_}, a directory or a prefix. */
  private static final Pattern MOODLE = Pattern.compile("(.+?)_(\\d+)_assignsubmission_.*");

  /** {@code Lab 4_jdoe_attempt_2026-01-05-10-00-00_NAME.zip}, or a {@code .txt} receipt. */
  private static final Pattern BLACKBOARD =
      Pattern.compile(".*?_([^_]+)_attempt_(\\d{4}(?:-\\d\\d){5})[_.].*");

  /** {@code doejane_late_123_456_NAME.zip}, where 456 is the attachment's id. */
  private static final Pattern CANVAS =
      Pattern.compile("([^_]+)(_late|_LATE)?_(\\d+)_(\\d{1,18})_.+\\.\\w+");

  /**
   * {@code 123-456 - Jane Doe - Jan 5, 2026 1000 AM}, a directory or a prefix. The year and the
   * time distinguish it from a shared folder such as {@code 2025-26 - Systems - Lab 4}.
   */
  private static final Pattern BRIGHTSPACE =
      Pattern.compile("(\\d+)-\\d+ - (.+?) ?- .*20\\d\\d\\D+\\d\\d?\\D?\\d\\d.*");

  /**
   * Returns the account in a path, or {@link #NONE}. The outermost match wins, because students
   * choose the names below it.
   */
  static Uploader in(String path) {
    for (String name : path.split("/", -1)) {
      Matcher moodle = MOODLE.matcher(name);
      if (moodle.matches()) {
        return of(Platform.MOODLE, moodle.group(1), moodle.group(2), 0, false);
      }
      Matcher blackboard = BLACKBOARD.matcher(name);
      if (blackboard.matches()) {
        long time = Long.parseLong(blackboard.group(2).replace("-", ""));
        return of(Platform.BLACKBOARD, blackboard.group(1), blackboard.group(1), time, false);
      }
      Matcher brightspace = BRIGHTSPACE.matcher(name);
      if (brightspace.matches()) {
        return of(Platform.BRIGHTSPACE, brightspace.group(2), brightspace.group(1), 0, false);
      }
      Matcher canvas = CANVAS.matcher(name);
      if (canvas.matches()) {
        long attachment = Long.parseLong(canvas.group(4));
        return of(
            Platform.CANVAS, canvas.group(1), canvas.group(3), attachment, canvas.group(2) != null);
      }
    }
    return NONE;
  }

  private static Uploader of(
      Platform platform, String name, String id, long attempt, boolean isLate) {
    return new Uploader(platform, name, id, "", attempt, isLate, List.of());
  }

  /** Returns this account and its partners; none for {@link #NONE}. */
  List<Uploader> accounts() {
    return equals(NONE) ? List.of() : Stream.concat(Stream.of(this), partners.stream()).toList();
  }

  /** Returns whether the platform names an account as its lists do. Blind marking hides names. */
  boolean hasListedName() {
    return platform == Platform.CANVAS
        || (platform == Platform.MOODLE && !name.equals("Participant"));
  }

  /** Returns a string that is equal for all uploads of this account; "" for {@link #NONE}. */
  String key() {
    return equals(NONE) ? "" : name + "/" + id + "/" + email;
  }
}
