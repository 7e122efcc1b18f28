package dev.balsa.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.util.introspection.FieldSupport;
import org.jspecify.annotations.Nullable;

/**
 * Checks that options are independent: each one changes only the fields that it declares, and any
 * sequence of options makes the sum of their changes. If two options change one field, the one that
 * was added to the model later wins, in either order.
 *
 * <p>Effects are separated by spaces. {@code a.b=1} requires that value of all fields whose path
 * ends in {@code a.b}, and {@code a.b} allows any change at or below such a path.
 *
 * <p>The tests cover both builders, {@code MemberConfig}, the starter's properties and the server's
 * flags, and fail if one of them has an option that is not declared. The same sequences run on
 * members that are new, restarted, joining, rejoining or restored.
 *
 * <ul>
 *   <li>Bounds: one value of each option, alone, with all others in both orders, and with half of
 *       them.
 *   <li>Leaves out: what a component does with the other settings. For the server, the test ends at
 *       {@code ServerConfig}, and a joining member's identity is given.
 * </ul>
 *
 * @param <T> sets an option
 */
public final class OptionModel<T> {
  /** Applies options in order, and returns the {@link OptionModel#fields} of the result. */
  @FunctionalInterface
  public interface Subject<T> {
    Map<String, String> configure(List<T> options) throws Exception;
  }

  private record Option<T>(String name, T setter, String effects) {}

  private static final String ABSENT = "(absent)";
  private static final Pattern HASH_OR_SPACE = Pattern.compile("@\\p{XDigit}+| ");

  private final List<Option<T>> options = new ArrayList<>();
  private final List<Set<String>> alternatives = new ArrayList<>();

  /** Adds an option, whose value must differ from the default unless it has no effects. */
  public void add(String name, T setter, String effects) {
    options.add(new Option<>(name, setter, effects));
  }

  /** Declares options that replace or exclude each other. A sequence has at most one of them. */
  public void alternatives(String... names) {
    alternatives.add(Set.of(names));
  }

  /** Returns the name of each option. */
  public List<String> names() {
    return options.stream().map(Option::name).toList();
  }

  /**
   * Checks each option alone on the first subject, and drawn sequences on all subjects. They may
   * differ in their defaults, but not in the effect of an option.
   */
  public void check(int seeds, List<Subject<T>> subjects) throws Exception {
    Map<String, String> defaults = subjects.getFirst().configure(List.of());
    List<Map<String, String>> changes = new ArrayList<>();
    for (Option<T> option : options) {
      Map<String, String> alone = subjects.getFirst().configure(List.of(option.setter()));
      assertEffects(option.name(), defaults, alone, option.effects());
      changes.add(changes(defaults, alone));
    }
    for (Subject<T> subject : subjects) {
      Map<String, String> base = subject.configure(List.of());
      for (List<Option<T>> drawn : draw(seeds)) {
        Map<String, String> expected = new TreeMap<>(base);
        for (int i = 0; i < options.size(); i++) {
          if (drawn.contains(options.get(i))) {
            expected.putAll(changes.get(i));
          }
        }
        assertThat(changes(expected, subject.configure(setters(drawn))))
            .as(
                "wrong fields of subject %d after %s",
                subjects.indexOf(subject), drawn.stream().map(Option::name).toList())
            .isEmpty();
      }
    }
  }

  /** Returns the sequences that {@link #check} uses. */
  public List<List<T>> sequences(int seeds) {
    return draw(seeds).stream().map(this::setters).toList();
  }

  private List<T> setters(List<Option<T>> drawn) {
    return drawn.stream().map(Option::setter).toList();
  }

  /**
   * A permutation and its reverse have each pair in both orders. Half of it leaves others unset.
   */
  private List<List<Option<T>>> draw(int seeds) {
    List<List<Option<T>>> sequences = new ArrayList<>();
    for (long seed : Seeds.take(seeds).toArray()) {
      List<Option<T>> all = new ArrayList<>(options);
      Collections.shuffle(all, new SplittableRandom(seed));
      for (Set<String> group : alternatives) {
        all.removeAll(all.stream().filter(each -> group.contains(each.name())).skip(1).toList());
      }
      sequences.addAll(List.of(all, all.reversed(), all.subList(0, all.size() / 2)));
    }
    return sequences;
  }

  /** Asserts that two sets of {@link #fields} differ by the given effects. */
  public static void assertEffects(
      String cause, Map<String, String> before, Map<String, String> after, String effects) {
    Map<String, String> changes = changes(before, after);
    Map<String, String> undeclared = new TreeMap<>(changes);
    for (String effect : effects.isBlank() ? new String[0] : effects.strip().split("\\s+", -1)) {
      String[] parts = effect.split("=", 2);
      String name = "." + parts[0] + ".";
      assertThat(changes).as("the changes of %s", cause).isNotEmpty();
      if (parts.length == 2) {
        assertThat(after.keySet().stream().filter(path -> ("." + path + ".").endsWith(name)))
            .as("%s sets %s; it changed %s", cause, effect, changes)
            .isNotEmpty()
            .allMatch(path -> parts[1].equals(after.get(path)));
      }
      undeclared.keySet().removeIf(path -> ("." + path + ".").contains(name));
    }
    assertThat(undeclared).as("the side effects of %s", cause).isEmpty();
  }

  private static Map<String, String> changes(
      Map<String, String> before, Map<String, String> after) {
    Set<String> paths = new HashSet<>(before.keySet());
    paths.addAll(after.keySet());
    Map<String, String> changes = new TreeMap<>();
    for (String path : paths) {
      String value = after.getOrDefault(path, ABSENT);
      if (!value.equals(before.getOrDefault(path, ABSENT))) {
        changes.put(path, value);
      }
    }
    return changes;
  }

  /** Returns the value and, if it is a record, all nested components, by their dotted paths. */
  public static Map<String, String> fields(String path, @Nullable Object value) {
    Map<String, String> fields = new TreeMap<>();
    if (value instanceof Record) {
      fields.put(path, value.getClass().getSimpleName());
      for (RecordComponent each : value.getClass().getRecordComponents()) {
        fields.putAll(fields(path + "." + each.getName(), read(value, each.getName())));
      }
    } else {
      // Temporary directories and identity hash codes differ between equal configurations.
      Object stable = value instanceof Path file ? file.getFileName() : value;
      fields.put(path, HASH_OR_SPACE.matcher(String.valueOf(stable)).replaceAll(""));
    }
    return fields;
  }

  /** Returns the value at a dotted path of fields, which may be private. */
  public static @Nullable Object read(Object owner, String path) {
    return FieldSupport.extraction().fieldValue(path, Object.class, owner);
  }

  /** Returns the name of each public instance method that returns the given type itself. */
  public static List<String> fluentMethods(Class<?> type) {
    return Stream.of(type.getMethods())
        .filter(each -> each.getReturnType() == type && !Modifier.isStatic(each.getModifiers()))
        .map(Method::getName)
        .toList();
  }
}
