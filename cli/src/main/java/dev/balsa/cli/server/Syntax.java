package dev.balsa.cli.server;

import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The syntax of a flag's value, as in Go's flag package. */
enum Syntax {
  BOOLEAN("true or false"),
  UNSIGNED("an integer that is not negative"),
  SIGNED("an integer"),
  SIZE("a size such as 65536, 64KiB, 16MiB or 1GiB"),
  DURATION("a duration such as 500ms, 5s or 1h30m"),
  TEXT("text");

  private static final List<String> TRUE = List.of("1", "t", "T", "true", "True", "TRUE");
  private static final List<String> FALSE = List.of("0", "f", "F", "false", "False", "FALSE");

  /** A Go integer literal in lowercase. The groups after the sign correspond to the radixes. */
  private static final Pattern INTEGER =
      Pattern.compile(
          "([+-]?)(?:0x((?:_?[\\da-f])++)|0b((?:_?[01])++)|0o?((?:_?[0-7])++)|(0|[1-9](?:_?\\d)*+))");

  private static final List<Integer> RADIXES = List.of(16, 2, 8, 10);
  private static final List<String> BYTE_UNITS = List.of("kib", "mib", "gib", "tib");
  private static final Pattern DURATION_PART =
      Pattern.compile("\\G(\\d+\\.?\\d*|\\.\\d+)(ns|[uµμ]s|ms|s|m|h)");
  private static final Map<String, Double> UNIT_NANOS =
      Map.of(
          "ns", 1.0, "us", 1e3, "µs", 1e3, "μs", 1e3, "ms", 1e6, "s", 1e9, "m", 6e10, "h", 36e11);

  /** Completes the sentence "it must be". */
  final String description;

  Syntax(String description) {
    this.description = description;
  }

  boolean accepts(String text) {
    return switch (this) {
      case BOOLEAN -> TRUE.contains(text) || FALSE.contains(text);
      case UNSIGNED -> integer(text) != null && Character.isDigit(text.charAt(0));
      case SIGNED -> {
        BigInteger number = integer(text);
        yield number != null && number.bitLength() < Long.SIZE;
      }
      case SIZE -> bytes(text) != null;
      case DURATION -> duration(text) != null;
      case TEXT -> true;
    };
  }

  static boolean isTrue(String text) {
    return TRUE.contains(text);
  }

  /** Parses an integer of at most 64 bits, such as 1_000 or 0x10, or returns null. */
  static @Nullable BigInteger integer(String text) {
    Matcher literal = INTEGER.matcher(text.toLowerCase(Locale.ROOT));
    for (int i = 0; i < RADIXES.size() && literal.matches(); i++) {
      String digits = literal.group(i + 2);
      if (digits != null) {
        var number = new BigInteger(literal.group(1) + digits.replace("_", ""), RADIXES.get(i));
        return number.bitLength() <= Long.SIZE ? number : null;
      }
    }
    return null;
  }

  /** Parses a size such as 65536 or 64KiB, or returns null. */
  static @Nullable BigInteger bytes(String text) {
    int digits = Math.max(0, text.length() - 3);
    int power = BYTE_UNITS.indexOf(text.substring(digits).toLowerCase(Locale.ROOT)) + 1;
    BigInteger number = integer(power == 0 ? text : text.substring(0, digits));
    return number == null ? null : number.shiftLeft(10 * power);
  }

  /** Parses a duration such as 1h30m, or returns null. */
  static @Nullable Duration duration(String text) {
    String magnitude = text.replaceFirst("^[+-]", "");
    Matcher part = DURATION_PART.matcher(magnitude);
    double nanos = 0;
    int end = 0;
    while (part.find()) {
      nanos +=
          Double.parseDouble(part.group(1)) * Objects.requireNonNull(UNIT_NANOS.get(part.group(2)));
      end = part.end();
    }
    boolean isValid = magnitude.equals("0") || (end > 0 && end == magnitude.length());
    return isValid && nanos <= 0x1p63
        ? Duration.ofNanos(Math.round(text.startsWith("-") ? -nanos : nanos))
        : null;
  }
}
