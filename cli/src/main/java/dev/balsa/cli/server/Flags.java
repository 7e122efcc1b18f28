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
  /** With {@code --id}, repeating one of these adds to its list; otherwise the last value wins. */
  private static final Set<Flag> REPEATABLE =
      Set.of(Flag.MEMBERS, Flag.HOST_WHITELIST, Flag.LISTEN_METRICS_URLS);

  private final Map<Flag, String> values = new EnumMap<>(Flag.class);
  private final Map<String, String> unused = new TreeMap<>();
  private final Set<String> warnings = new LinkedHashSet<>();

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
    flags.checkSyntax();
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
          if (!variable.startsWith(prefix)
              || variable.equals(prefix + "VERSION")
              || value.isEmpty()) {
            return;
          }
          String name =
              variable.substring(prefix.length()).toLowerCase(Locale.ROOT).replace('_', '-');
          Flag flag = Flag.named(name);
          // Scripts for etcd use names such as ETCD_CLUSTER for their own purposes.
          if (flag != null && !(isEtcd && flag.section == Flag.Section.NUMBERED)) {
            values.putIfAbsent(flag, value);
          } else if (isEtcd && syntax(name) != null) {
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

  String memberName() {
    return isNumbered() ? "member-" + id() : text(Flag.NAME);
  }

  long id() {
    // As in --members, a leading zero does not make the number octal.
    if (!text(Flag.ID).matches("0*[1-9]\\d{0,17}")) {
      throw invalid(Flag.ID, "a positive number");
    }
    return Long.parseLong(text(Flag.ID));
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
    return new IllegalArgumentException(mustBe(flag.toString(), text(flag), expected));
  }

  private static String mustBe(String flag, String value, String expected) {
    return flag + " is " + (value.isEmpty() ? "empty" : value) + "; it must be " + expected;
  }
}
