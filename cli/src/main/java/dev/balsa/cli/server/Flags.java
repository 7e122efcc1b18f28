package dev.balsa.cli.server;

import dev.balsa.Member;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.server.cluster.MemberUrl;
import java.io.IOException;
import java.math.BigInteger;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The server's flag values, read from arguments, environment variables or a configuration file
 * according to etcd's rules. The accessors throw an {@link IllegalArgumentException} that names the
 * flag if its value is invalid.
 */
public final class Flags {
  /** With {@code --id}, repeating one of these adds to its list; otherwise the last value wins. */
  private static final Set<Flag> REPEATABLE =
      Set.of(Flag.MEMBERS, Flag.HOST_WHITELIST, Flag.LISTEN_METRICS_URLS);

  private static final Pattern BYTES = Pattern.compile("(-?\\d{1,18})(|kib|mib|gib|tib)");
  private static final List<String> BYTE_UNITS = List.of("", "kib", "mib", "gib", "tib");
  private static final Pattern DURATION_PART =
      Pattern.compile("\\G(\\d+\\.?\\d*|\\.\\d+)(ns|us|µs|ms|s|m|h)");
  private static final Map<String, Double> UNIT_NANOS =
      Map.of("ns", 1.0, "us", 1e3, "µs", 1e3, "ms", 1e6, "s", 1e9, "m", 60e9, "h", 3600e9);

  private final Map<Flag, String> values = new EnumMap<>(Flag.class);
  private final Map<String, String> unused = new TreeMap<>();
  private final List<String> warnings = new ArrayList<>();

  private boolean isLab;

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
    // On a machine that also runs etcd, its variables must not reconfigure a numbered member.
    if (!flags.isNumbered()) {
      flags.readVariables("ETCD_", environment);
    }
    Path file = flags.path(Flag.CONFIG_FILE);
    if (file != null && !flags.isOn(Flag.VERSION)) {
      flags.readFile(file);
    }
    flags.check();
    if (flags.isNumbered()) {
      flags.expandAddresses();
    }
    return flags;
  }

  boolean isLab() {
    return isLab;
  }

  /** Reads the arguments that remain after the lab's own. Variables do not affect a lab. */
  static Flags ofLab(List<String> arguments) {
    Flags flags = new Flags();
    flags.isLab = true;
    flags.readArguments(arguments);
    Stream.concat(
            flags.values.keySet().stream()
                .filter(flag -> flag.section != Flag.Section.TUNING)
                .map(Flag::toString),
            flags.unused.keySet().stream().map(name -> "--" + name))
        .findFirst()
        .ifPresent(name -> {
          throw new IllegalArgumentException(name + " cannot be combined with --node");
        });
    return flags;
  }

  private void check() {
    unused.forEach((name, value) -> {
      String rejection = UnusedFlags.rejection(name, value);
      if (rejection != null) {
        throw new IllegalArgumentException("--" + name + " is not supported: " + rejection);
      }
    });
    for (Flag flag : values.keySet()) {
      if (flag.section == Flag.Section.NAMED && has(flag) && isNumbered()) {
        throw new IllegalArgumentException(flag + " cannot be combined with " + Flag.ID);
      }
      if (flag.section == Flag.Section.NUMBERED && has(flag) && !isNumbered()) {
        throw new IllegalArgumentException(flag + " requires " + Flag.ID);
      }
      // Reject an invalid URL at startup rather than on first use.
      if (flag.label.equals("URLS")) {
        urls(flag);
      }
    }
    if (isNumbered() && !(has(Flag.MEMBERS) && has(Flag.DATA_DIR))) {
      throw new IllegalArgumentException("--id requires --members and --data-dir");
    }
  }

  /** Rewrites the addresses of a numbered member as URLs, so that both forms share one path. */
  private void expandAddresses() {
    if (!has(Flag.LISTEN) && !has(Flag.LISTEN_PEER_URLS)) {
      values.put(Flag.LISTEN, MemberConfig.of(members()).member(id()).address());
    }
    expand(Flag.LISTEN, Flag.LISTEN_PEER_URLS, TlsFlags.PEER);
    if (!has(Flag.CLIENT) && !has(Flag.LISTEN_CLIENT_URLS)) {
      values.put(Flag.CLIENT, urls(Flag.LISTEN_CLIENT_URLS).getFirst().address());
    }
    expand(Flag.CLIENT, Flag.LISTEN_CLIENT_URLS, TlsFlags.CLIENT);
  }

  private void expand(Flag address, Flag urls, TlsFlags tls) {
    if (!has(address)) {
      return;
    }
    if (has(urls)) {
      throw new IllegalArgumentException(address + " cannot be combined with " + urls);
    }
    String url = (tls.given(this).isEmpty() ? "http://" : "https://") + text(address);
    try {
      values.put(urls, MemberUrl.parse(url).toString());
    } catch (IllegalArgumentException malformed) {
      throw invalid(address, "HOST:PORT");
    }
  }

  private void readVariables(String prefix, Map<String, String> environment) {
    boolean isEtcd = prefix.equals("ETCD_");
    new TreeMap<>(environment)
        .forEach((variable, value) -> {
          // Container images and install scripts use ETCD_VERSION for the release number.
          if (!variable.startsWith(prefix) || variable.equals(prefix + "VERSION")) {
            return;
          }
          String name =
              variable.substring(prefix.length()).toLowerCase(Locale.ROOT).replace('_', '-');
          Flag flag = Flag.named(name);
          // Scripts for etcd use names such as ETCD_CLUSTER for their own purposes.
          if (flag != null && !(isEtcd && flag.section == Flag.Section.NUMBERED)) {
            values.putIfAbsent(flag, value);
          } else if (isEtcd && UnusedFlags.contains(name)) {
            unused.putIfAbsent(name, value);
          } else if (isEtcd) {
            warnings.add("ignoring unrecognized environment variable " + variable);
          }
        });
  }

  private void readArguments(List<String> arguments) {
    Map<Flag, String> accumulated = new EnumMap<>(Flag.class);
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
      if (!argument.startsWith("-")) {
        throw new IllegalArgumentException(
            "'" + argument + "' is not a flag; to turn a flag off, write --flag=false");
      }
      String[] parts = argument.replaceFirst("^--?", "").split("=", 2);
      String value = parts.length == 2 ? parts[1] : nextValue(parts[0], rest);
      if (!set(parts[0], value)) {
        throw new IllegalArgumentException("unknown flag --" + parts[0] + "; see --help");
      }
      Flag flag = Flag.named(parts[0]);
      if (flag != null && REPEATABLE.contains(flag)) {
        accumulated.merge(flag, value, (earlier, later) -> earlier + "," + later);
      }
    }
    if (isNumbered()) {
      values.putAll(accumulated);
    }
  }

  private static String nextValue(String name, Deque<String> rest) {
    Flag flag = Flag.named(name);
    if (flag == null) {
      return rest.isEmpty() || rest.getFirst().matches("--?[a-z].*") ? "true" : rest.removeFirst();
    }
    if (flag.isBoolean()) {
      return "true";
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
    ConfigFile.read(file)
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
    if (UnusedFlags.contains(name)) {
      unused.put(name, value);
      return true;
    }
    return false;
  }

  /** Returns log warnings about settings that have no effect. */
  List<String> warnings() {
    List<String> lines = new ArrayList<>(warnings);
    if (!unused.isEmpty()) {
      lines.add("these flags have no effect in Balsa: --" + String.join(", --", unused.keySet()));
    }
    return lines;
  }

  /** Returns whether the member is identified by a number rather than by a name. */
  boolean isNumbered() {
    return isLab || has(Flag.ID);
  }

  /** Returns whether a flag was given a value, or is turned on. */
  boolean has(Flag flag) {
    return flag.isBoolean() ? isOn(flag) : !values.getOrDefault(flag, "").isEmpty();
  }

  String text(Flag flag) {
    String value = values.getOrDefault(flag, "");
    if (!value.isEmpty()) {
      return value;
    }
    return isNumbered()
        ? FormDefault.NUMBERED_FLAGS.getOrDefault(flag, flag.defaultValue)
        : flag.defaultValue;
  }

  String oneOf(Flag flag, String... choices) {
    return Stream.of(choices)
        .filter(text(flag)::equalsIgnoreCase)
        .findFirst()
        .orElseThrow(() -> invalid(flag, String.join(" or ", choices)));
  }

  boolean isOn(Flag flag) {
    return switch (text(flag).toLowerCase(Locale.ROOT)) {
      case "true", "t", "1", "yes", "on" -> true;
      case "false", "f", "0", "no", "off", "" -> false;
      default -> throw invalid(flag, "true or false");
    };
  }

  long number(Flag flag, long min, long max) {
    if (text(flag).matches("-?\\d{1,18}")) {
      long number = Long.parseLong(text(flag));
      if (number >= min && number <= max) {
        return number;
      }
    }
    throw invalid(flag, "a number from " + min + " to " + max);
  }

  int integer(Flag flag, int min, int max) {
    return (int) number(flag, min, max);
  }

  /** Returns a size such as {@code 65536} or {@code 64KiB}, in bytes. */
  long bytes(Flag flag, long min, long max) {
    Matcher size = BYTES.matcher(text(flag).toLowerCase(Locale.ROOT));
    if (!size.matches()) {
      throw invalid(flag, "a size such as 65536, 64KiB, 16MiB or 1GiB");
    }
    BigInteger bytes =
        new BigInteger(size.group(1)).shiftLeft(10 * BYTE_UNITS.indexOf(size.group(2)));
    if (bytes.bitLength() >= Long.SIZE || bytes.longValue() < min || bytes.longValue() > max) {
      throw invalid(flag, "from " + min + " to " + max + " bytes");
    }
    return bytes.longValue();
  }

  /** Parses a duration in Go's syntax, such as {@code 1h30m}. */
  Duration duration(Flag flag) {
    return duration(flag, text(flag));
  }

  /** Parses a duration that is part of a flag's value. */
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
      throw invalid(flag, "a duration such as 500ms, 5s or 1h30m");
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
          : Stream.of(text(flag).split(",", -1))
              .map(flag.name().contains("PEER") ? MemberUrl::parse : MemberUrl::parseForClients)
              .distinct()
              .toList();
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(flag + ": " + wrong.getMessage(), wrong);
    }
  }

  String memberName() {
    return isNumbered() ? "member-" + id() : text(Flag.NAME);
  }

  long id() {
    return number(Flag.ID, 1, Long.MAX_VALUE);
  }

  List<Member> members() {
    List<Member> members = new ArrayList<>();
    for (String entry : list(Flag.MEMBERS)) {
      if (!entry.matches("\\d{1,18}=.+")) {
        throw invalid(Flag.MEMBERS, "ID=HOST:PORT,...");
      }
      String[] parts = entry.split("=", 2);
      members.add(Member.of(Long.parseLong(parts[0]), parts[1]));
    }
    return members;
  }

  @Nullable Path path(Flag flag) {
    return has(flag) ? Path.of(text(flag)) : null;
  }

  Path dataDirectory() {
    return Path.of(has(Flag.DATA_DIR) ? text(Flag.DATA_DIR) : text(Flag.NAME) + ".etcd");
  }

  IllegalArgumentException invalid(Flag flag, String expected) {
    return new IllegalArgumentException(flag + " is " + text(flag) + "; it must be " + expected);
  }
}
