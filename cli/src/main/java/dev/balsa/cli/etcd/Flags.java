package dev.balsa.cli.etcd;

import dev.balsa.server.cluster.MemberUrl;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one start, from flags, variables or a file, by etcd's rules. Each method throws
 * an {@link IllegalArgumentException} that names the flag if a value is wrong.
 */
final class Flags {
  private static final String VARIABLE = "ETCD_";
  private static final Pattern DURATION_PART =
      Pattern.compile("\\G(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|ms|s|m|h)");
  private static final Map<String, Double> UNIT_NANOS =
      Map.of("ns", 1.0, "us", 1e3, "µs", 1e3, "ms", 1e6, "s", 1e9, "m", 60e9, "h", 3600e9);

  private final Map<Flag, String> values = new EnumMap<>(Flag.class);
  private final Map<String, String> unused = new TreeMap<>();
  private final List<String> warnings = new ArrayList<>();

  private Flags() {}

  /** A flag comes before its variable, and a configuration file excludes both. */
  static Flags of(List<String> arguments, Map<String, String> environment) throws IOException {
    Flags flags = new Flags();
    new TreeMap<>(environment).forEach(flags::readVariable);
    flags.readArguments(new ArrayDeque<>(arguments));
    Path file = flags.path(Flag.CONFIG_FILE);
    if (file != null && !flags.isOn(Flag.VERSION)) {
      flags.readFile(file);
    }
    flags.unused.forEach((name, value) -> {
      String refusal = UnusedFlags.refusal(name, value);
      if (refusal != null) {
        throw new IllegalArgumentException("--" + name + " is refused: " + refusal);
      }
    });
    // A wrong URL is refused now, not when it is first needed.
    flags.values.keySet().stream().filter(flag -> flag.label.equals("URLS")).forEach(flags::urls);
    return flags;
  }

  private void readVariable(String variable, String value) {
    // Images and install scripts keep the number of a release in ETCD_VERSION.
    if (variable.startsWith(VARIABLE) && !variable.equals("ETCD_VERSION")) {
      String name =
          variable.substring(VARIABLE.length()).toLowerCase(Locale.ROOT).replace('_', '-');
      if (!set(name, value)) {
        warnings.add("the variable " + variable + " belongs to no flag and has no effect");
      }
    }
  }

  private void readArguments(Deque<String> rest) {
    while (!rest.isEmpty()) {
      String argument = rest.removeFirst();
      if (argument.equals("gateway") || argument.equals("grpc-proxy")) {
        throw new IllegalArgumentException(
            "the command "
                + argument
                + " is refused: Balsa is no proxy; give clients the URLs of the members");
      }
      if (!argument.startsWith("-")) {
        throw new IllegalArgumentException(
            "'" + argument + "' is no flag; a flag that is true or false is written --flag=false");
      }
      String[] parts = argument.replaceFirst("^--?", "").split("=", 2);
      if (!set(parts[0], parts.length == 2 ? parts[1] : nextValue(parts[0], rest))) {
        throw new IllegalArgumentException(
            "there is no flag --" + parts[0] + "; 'balsa etcd --help' lists them");
      }
    }
  }

  private static String nextValue(String name, Deque<String> rest) {
    Flag flag = flag(name);
    if (flag == null) {
      return rest.isEmpty() || rest.getFirst().matches("--?[a-z].*") ? "true" : rest.removeFirst();
    }
    if (flag.isBoolean()) {
      return "true";
    }
    if (rest.isEmpty() || rest.getFirst().startsWith("--")) {
      throw new IllegalArgumentException(flag + " needs a value: " + flag + " " + flag.label);
    }
    return rest.removeFirst();
  }

  private void readFile(Path file) throws IOException {
    values.remove(Flag.CONFIG_FILE);
    if (!values.isEmpty()) {
      warnings.add(
          file + " replaces all flags and variables; these have no effect: " + values.keySet());
    }
    values.clear();
    unused.clear();
    ConfigFile.read(file)
        .forEach((name, value) -> {
          if (!set(name, value)) {
            warnings.add(
                "the key " + name + " in " + file + " belongs to no flag and has no effect");
          }
        });
  }

  /** Many flags began with this prefix in an earlier release of etcd. */
  private static @Nullable Flag flag(String name) {
    return Flag.named(
        name.equals("log-output") ? "log-outputs" : name.replaceFirst("^experimental-", ""));
  }

  /** Returns whether etcd has such a flag. */
  private boolean set(String name, String value) {
    Flag flag = flag(name);
    if (flag != null) {
      values.put(flag, value);
      return true;
    }
    if (UnusedFlags.contains(name)) {
      unused.put(name, value);
      return true;
    }
    return false;
  }

  /** The settings that have no effect, as lines for the log. */
  List<String> warnings() {
    List<String> lines = new ArrayList<>(warnings);
    if (!unused.isEmpty()) {
      lines.add("these flags have no effect in Balsa: --" + String.join(", --", unused.keySet()));
    }
    return lines;
  }

  /** Whether a flag was given a value, or was switched on. */
  boolean has(Flag flag) {
    return flag.isBoolean() ? isOn(flag) : !values.getOrDefault(flag, "").isEmpty();
  }

  String text(Flag flag) {
    String value = values.getOrDefault(flag, "");
    return value.isEmpty() ? flag.standard : value;
  }

  String oneOf(Flag flag, String... choices) {
    if (!List.of(choices).contains(text(flag))) {
      throw wrong(flag, String.join(" or ", choices));
    }
    return text(flag);
  }

  boolean isOn(Flag flag) {
    return switch (text(flag).toLowerCase(Locale.ROOT)) {
      case "true", "t", "1", "yes", "on" -> true;
      case "false", "f", "0", "no", "off", "" -> false;
      default -> throw wrong(flag, "true or false");
    };
  }

  long number(Flag flag, long least, long most) {
    if (text(flag).matches("-?\\d{1,18}")) {
      long number = Long.parseLong(text(flag));
      if (number >= least && number <= most) {
        return number;
      }
    }
    throw wrong(flag, "a number from " + least + " to " + most);
  }

  int integer(Flag flag, int least, int most) {
    return (int) number(flag, least, most);
  }

  /** A time as Go writes it, such as {@code 1h30m}. */
  Duration duration(Flag flag) {
    return duration(flag, text(flag));
  }

  /** The same for a part of a flag's value. */
  Duration duration(Flag flag, String text) {
    Matcher part = DURATION_PART.matcher(text);
    double nanos = 0;
    int end = 0;
    while (part.find()) {
      nanos +=
          Double.parseDouble(part.group(1)) * Objects.requireNonNull(UNIT_NANOS.get(part.group(2)));
      end = part.end();
    }
    if (end < text.length() && !text.equals("0")) {
      throw wrong(flag, "a time such as 500ms, 5s or 1h30m");
    }
    return Duration.ofNanos(Math.round(nanos));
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
          : Stream.of(text(flag).split(",", -1)).map(MemberUrl::parse).distinct().toList();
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

  IllegalArgumentException wrong(Flag flag, String expected) {
    return new IllegalArgumentException(flag + " is " + text(flag) + "; it must be " + expected);
  }
}
