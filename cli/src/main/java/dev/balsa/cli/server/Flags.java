package dev.balsa.cli.server;

import dev.balsa.log.directory.DirectoryLayout;
import dev.balsa.server.cluster.MemberUrl;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The server's flag values, read from arguments, environment variables or a configuration file
 * according to etcd's rules. The accessors throw an {@link IllegalArgumentException} that names the
 * flag if its value is invalid.
 */
public final class Flags {
  private final Map<Flag, String> values = new EnumMap<>(Flag.class);
  private final Map<String, String> unused = new TreeMap<>();
  private final Set<String> warnings = new LinkedHashSet<>();

  private Flags() {}

  /**
   * Reads the flags. Arguments override {@code BALSA_} variables, which override {@code ETCD_}
   * variables, and a configuration file replaces all of them.
   *
   * @throws IllegalArgumentException if a flag is unknown or rejected, or flags conflict
   * @throws IOException if the configuration file cannot be read
   */
  public static Flags of(List<String> arguments, Map<String, String> environment)
      throws IOException {
    Flags flags = new Flags();
    flags.readArguments(arguments);
    flags.readVariables("BALSA_", environment);
    flags.readVariables("ETCD_", environment);
    Path file = flags.path(Flag.CONFIG_FILE);
    if (file != null && !flags.isOn(Flag.VERSION)) {
      flags.readFile(file);
    }
    flags.check();
    return flags;
  }

  /** Reports all malformed values together, including those of flags that have no effect. */
  private void checkSyntax() {
    Map<String, String> all = new TreeMap<>(unused);
    values.forEach((flag, value) -> all.put(flag.key(), value));
    List<String> errors = new ArrayList<>();
    all.forEach((name, value) -> {
      Syntax syntax = syntax(name);
      if (syntax != null && !syntax.accepts(value)) {
        errors.add(mustBe("--" + name, value, syntax.description));
      }
    });
    if (!errors.isEmpty()) {
      throw new IllegalArgumentException(String.join("\n", errors));
    }
  }

  /** Returns the syntax of the flag with this name, or null if there is no such flag. */
  static @Nullable Syntax syntax(String name) {
    Flag flag = Flag.named(name);
    return flag != null ? flag.syntax() : UnusedFlags.syntax(name);
  }

  private void check() {
    checkSyntax();
    unused.forEach((name, value) -> {
      String rejection = UnusedFlags.rejection(name, value);
      if (rejection != null) {
        throw new IllegalArgumentException("--" + name + " is not supported: " + rejection);
      }
    });
    for (Flag flag : values.keySet()) {
      // Reject an invalid URL at startup rather than on first use.
      if (flag.label.equals("URLS")) {
        urls(flag);
      }
    }
  }

  private void readVariables(String prefix, Map<String, String> environment) {
    boolean isEtcd = prefix.equals("ETCD_");
    new TreeMap<>(environment)
        .forEach((variable, value) -> {
          // Container images and install scripts use ETCD_VERSION for the release number.
          if (!variable.startsWith(prefix)
              || variable.equals(prefix + "VERSION")
              || value.isEmpty()) {
            return;
          }
          String name =
              variable.substring(prefix.length()).toLowerCase(Locale.ROOT).replace('_', '-');
          Flag flag = Flag.named(name);
          if (flag != null) {
            values.putIfAbsent(flag, value);
          } else if (isEtcd && syntax(name) != null) {
            unused.putIfAbsent(name, value);
          } else if (isEtcd) {
            warnings.add("ignoring unrecognized environment variable " + variable);
          }
        });
  }

  private void readArguments(List<String> arguments) {
    Deque<String> rest = new ArrayDeque<>(arguments);
    while (!rest.isEmpty()) {
      String argument = rest.removeFirst();
      if (argument.equals("gateway") || argument.equals("grpc-proxy")) {
        throw new IllegalArgumentException(
            "command "
                + argument
                + " is not supported: Balsa has no proxy mode; point clients directly at "
                + "the members");
      }
      if (argument.equals("--") && rest.isEmpty()) {
        break;
      }
      if (!argument.startsWith("-")) {
        throw new IllegalArgumentException(
            "'" + argument + "' is not a flag; to turn a flag off, write --flag=false");
      }
      String[] parts = argument.replaceFirst("^--?", "").split("=", 2);
      String value = parts.length == 2 ? parts[1] : nextValue(parts[0], rest);
      if (!set(parts[0], value)) {
        throw new IllegalArgumentException("unknown flag --" + parts[0] + "; see --help");
      }
    }
  }

  private static String nextValue(String name, Deque<String> rest) {
    Flag flag = Flag.named(name);
    if (syntax(name) == Syntax.BOOLEAN) {
      return "true";
    }
    if (flag == null) {
      // The removed flags of earlier releases may be boolean.
      return rest.isEmpty() || rest.getFirst().matches("--?[a-z].*") ? "true" : rest.removeFirst();
    }
    if (rest.isEmpty() || rest.getFirst().startsWith("--")) {
      throw new IllegalArgumentException(flag + " requires a value: " + flag + " " + flag.label);
    }
    return rest.removeFirst();
  }

  private void readFile(Path file) throws IOException {
    values.remove(Flag.CONFIG_FILE);
    if (!values.isEmpty()) {
      warnings.add(
          file + " replaces all flags and environment variables; ignoring " + values.keySet());
    }
    values.clear();
    unused.clear();
    ConfigFile.read(file, Flags::syntax)
        .forEach((name, value) -> {
          if (!set(name, value)) {
            warnings.add("ignoring unrecognized key " + name + " in " + file);
          }
        });
  }

  /** Sets a flag and returns whether its name is known. */
  private boolean set(String name, String value) {
    Flag flag = Flag.named(name);
    if (flag != null) {
      values.put(flag, value);
      return true;
    }
    if (syntax(name) != null) {
      unused.put(name, value);
      return true;
    }
    return false;
  }

  /** Adds a warning, unless it is a repetition. */
  void warn(String line) {
    warnings.add(line);
  }

  /** Returns whether a flag that Balsa does not implement has a value. */
  boolean hasUnused(String name) {
    return !unused.getOrDefault(name, "").isEmpty();
  }

  /** Returns whether a flag was explicitly set to the empty string. */
  boolean isEmpty(Flag flag) {
    return "".equals(values.get(flag));
  }

  /** Returns log warnings about settings that were ignored or adjusted. */
  List<String> warnings() {
    List<String> lines = new ArrayList<>(warnings);
    if (!unused.isEmpty()) {
      lines.add("these flags have no effect in Balsa: --" + String.join(", --", unused.keySet()));
    }
    return lines;
  }

  /** Returns whether a flag was given a value, or is turned on. */
  boolean has(Flag flag) {
    return flag.isBoolean() ? isOn(flag) : !values.getOrDefault(flag, "").isEmpty();
  }

  String text(Flag flag) {
    String value = values.getOrDefault(flag, "");
    return value.isEmpty() ? flag.defaultValue : value;
  }

  String oneOf(Flag flag, String... choices) {
    return Stream.of(choices)
        .filter(text(flag)::equalsIgnoreCase)
        .findFirst()
        .orElseThrow(() -> invalid(flag, String.join(" or ", choices)));
  }

  boolean isOn(Flag flag) {
    return Syntax.isTrue(text(flag));
  }

  /** Returns a number, or a size in bytes. A value above {@code Long.MAX_VALUE} is saturated. */
  long number(Flag flag) {
    BigInteger number = Syntax.bytes(text(flag));
    if (number == null) {
      throw invalid(flag, flag.syntax().description);
    }
    return number.bitLength() < Long.SIZE ? number.longValue() : number.signum() * Long.MAX_VALUE;
  }

  /** Returns a number, or a size in bytes, and rejects it if it is out of range. */
  long number(Flag flag, long min, long max) {
    long number = number(flag);
    if (number < min || number > max) {
      throw invalid(flag, "from " + min + " to " + max);
    }
    return number;
  }

  int integer(Flag flag, int min, int max) {
    return (int) number(flag, min, max);
  }

  /** Returns the value in a range that is nearest to the flag's, and warns if they differ. */
  long clamped(Flag flag, long min, long max) {
    long number = Math.clamp(number(flag), min, max);
    if (number != number(flag)) {
      warn("%s is %s; using %d, the nearest supported value".formatted(flag, text(flag), number));
    }
    return number;
  }

  Duration duration(Flag flag) {
    return duration(flag, text(flag));
  }

  /** Parses a duration that is part of a flag's value. */
  Duration duration(Flag flag, String text) {
    Duration duration = Syntax.duration(text);
    if (duration != null) {
      return duration;
    }
    throw invalid(flag, Syntax.DURATION.description);
  }

  List<String> list(Flag flag) {
    return Stream.of(text(flag).split(",", -1))
        .map(String::strip)
        .filter(each -> !each.isEmpty())
        .distinct()
        .toList();
  }

  List<MemberUrl> urls(Flag flag) {
    try {
      return text(flag).isEmpty()
          ? List.of()
          : Stream.of(text(flag).split(",", -1))
              .map(flag.name().contains("PEER") ? MemberUrl::parse : MemberUrl::parseForClients)
              .distinct()
              .toList();
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(flag + ": " + wrong.getMessage(), wrong);
    }
  }

  @Nullable Path path(Flag flag) {
    return has(flag) ? Path.of(text(flag)) : null;
  }

  Path dataDirectory() {
    return Path.of(has(Flag.DATA_DIR) ? text(Flag.DATA_DIR) : text(Flag.NAME) + ".etcd");
  }

  /** Returns the subdirectory of the data directory that holds all of the member's state. */
  Path memberDirectory() {
    return dataDirectory().resolve(DirectoryLayout.MEMBER);
  }

  IllegalArgumentException invalid(Flag flag, String expected) {
    return new IllegalArgumentException(mustBe(flag.toString(), text(flag), expected));
  }

  private static String mustBe(String flag, String value, String expected) {
    return flag + " is " + (value.isEmpty() ? "empty" : value) + "; it must be " + expected;
  }
}
