package dev.balsa.cli.hostile;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** A client that takes all it can of one shared resource. Immutable. */
public final class Attack {
  /** What an attack needs, or what it changes for the second client. */
  enum Trait {
    /** The attacker uses the second client's address. */
    SHARED_ADDRESS,
    /** The store contains {@link Operator#SMALL_KEYS}. */
    MANY_KEYS,
    /** Authentication is enabled, and the second client also logs in. */
    AUTHENTICATION,
    /** The second client also opens a session. etcd has no sessions. */
    SESSIONS,
    /** The attack may reach the store's quota, at which a member must reject every client's put. */
    FILLS_STORE,
    /** The attacker's writes take memory in the log and the store, outside the memory budget. */
    WRITES,
    /** The attacker uses TLS. */
    TLS,
    /** The other members are down, and the second client only probes. */
    NO_LEADER,
    /** With {@link #NO_LEADER}: the member has restarted, so it has never had a leader. */
    RESTARTED,
    /** The attack draws its calls from the seed, and runs longer. */
    RANDOM
  }

  private final String name;
  private final Count measure;
  private final long goal;
  private final Set<String> limits;
  private final Set<Trait> traits;
  private final Consumer<Attacker> start;

  /**
   * Defines an attack.
   *
   * @param goal the value that {@code measure} must reach
   * @param start starts the attacker's threads, without blocking
   */
  Attack(String name, Count measure, long goal, Consumer<Attacker> start) {
    this(name, measure, goal, Set.of(), Set.of(), start);
  }

  private Attack(
      String name,
      Count measure,
      long goal,
      Set<String> limits,
      Set<Trait> traits,
      Consumer<Attacker> start) {
    this.name = name;
    this.measure = measure;
    this.goal = goal;
    this.limits = limits;
    this.traits = traits;
    this.start = start;
  }

  /**
   * Returns the attacks in a comma-separated list of names, in which {@code all} stands for all.
   *
   * @throws IllegalArgumentException if a name is unknown
   */
  public static List<Attack> parse(String names) {
    List<Attack> all = Attacks.all();
    List<Attack> chosen = new ArrayList<>();
    for (String word : names.split(",", -1)) {
      String name = word.strip();
      if (!chosen.addAll(
          all.stream().filter(each -> name.equals("all") || name.equals(each.name)).toList())) {
        throw new IllegalArgumentException(
            "unknown attack '" + name + "'; use 'all' or some of these: " + all);
      }
    }
    return chosen;
  }

  Attack with(Trait trait) {
    Set<Trait> more = EnumSet.of(trait);
    more.addAll(traits);
    return new Attack(name, measure, goal, limits, more, start);
  }

  /** Returns an attack that need not reach its goal if the member reports one of these limits. */
  Attack orLimit(String... labels) {
    return new Attack(name, measure, goal, Set.of(labels), traits, start);
  }

  /** Returns the variant that comes from the second client's address. */
  Attack shared() {
    return new Attack("shared-" + name, measure, goal, limits, traits, start)
        .with(Trait.SHARED_ADDRESS);
  }

  boolean has(Trait trait) {
    return traits.contains(trait);
  }

  void start(Attacker attacker) {
    start.accept(attacker);
  }

  /** Returns whether the attack has done its work, given its counts and the limits reached. */
  boolean isEffective(Map<Count, Long> counts, Map<String, Long> reached) {
    return counts.getOrDefault(measure, 0L) >= goal
        || limits.stream().anyMatch(reached::containsKey);
  }

  /** Returns the condition of {@link #isEffective} in words. */
  String goal() {
    return goal
        + " "
        + measure
        + (limits.isEmpty() ? "" : " or a limit in " + new TreeSet<>(limits));
  }

  /** Returns the name, such as {@code unread-ranges}. */
  @Override
  public String toString() {
    return name;
  }
}
