package dev.balsa.testkit;

import dev.balsa.BalsaMember;
import dev.balsa.Machine;
import dev.balsa.core.Bytes;
import dev.balsa.exception.CodecException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.machine.DeterminismCheck;
import dev.balsa.internal.machine.MachineType;
import dev.balsa.internal.machine.MachineTypes;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.node.NodeEvent;
import dev.balsa.simulator.plan.CalmPlan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Plays a program's own state machine on simulated members, once for each seed: clients send
 * commands while members are killed, lose power, stand still, are cut off or have slow disks, and
 * get snapshots from each other.
 *
 * <p>After every command on every member the properties of {@link #always} must hold. At the end
 * {@link Machine#save} must give the same state on all members, also on those that began with a
 * snapshot.
 *
 * @param <M> the state machine
 * @param <C> its commands
 * @param <R> its answers
 * @param <S> its state in a snapshot
 */
public final class MachineRun<M extends Machine<C, R, S>, C, R extends @Nullable Object, S> {
  private static final int FAULTS = 4;
  private static final int COMMANDS = 5;
  private static final int TRACE_LINES = 50;

  /** The number of random commands that are also applied in a second JVM. */
  private static final int COMPARED = 200;

  /** A property that must hold after every command. */
  private record Property<M>(String text, Predicate<M> holds) {}

  private final SeedRun seeds;
  private final Supplier<M> maker;
  private final MachineType<C, R, S> type;
  private final Class<M> machineClass;
  private final List<C> first = new ArrayList<>();
  private final List<Property<M>> properties = new ArrayList<>();
  private int clients = 1;
  private @Nullable Function<RandomGenerator, C> command;

  @SuppressWarnings("unchecked") // The runtime class of an M is a Class<M>.
  MachineRun(SeedRun seeds, Supplier<M> maker) {
    this.seeds = seeds;
    this.maker = maker;
    this.type = MachineTypes.of(maker, null);
    this.machineClass = (Class<M>) type.type();
  }

  /** Commands that are applied before the faults begin, in this order. */
  @SafeVarargs
  public final MachineRun<M, C, R, S> first(C... commands) {
    for (C each : commands) {
      first.add(each);
    }
    return this;
  }

  /**
   * The clients, which send their commands on all members in turn.
   *
   * @param number how many there are
   * @param commands makes the next command; all chance must come from the argument
   */
  public MachineRun<M, C, R, S> clients(int number, Function<RandomGenerator, C> commands) {
    clients = number;
    command = commands;
    return this;
  }

  /** Adds something that must hold after every command, on every member. */
  public MachineRun<M, C, R, S> always(String property, Predicate<M> holds) {
    properties.add(new Property<>(property, holds));
    return this;
  }

  /**
   * Plays all seeds.
   *
   * <p>Before, the commands are applied in a second JVM, too, with another time zone, locale and
   * order of {@code Map.of}, if the state machine has a constructor without arguments.
   *
   * @throws AssertionError if the state machine calls a clock or the like, if it answers otherwise
   *     in the second JVM, if a command or result cannot be encoded, if a property is broken, or if
   *     two members have different states; it names the seed and shows how the run ended
   */
  public void run() {
    List<String> calls = DeterminismCheck.of(machineClass);
    if (!calls.isEmpty()) {
      throw new AssertionError(String.join("\n", calls));
    }
    if (hasPlainConstructor()) {
      SecondJvm.compare(machineClass, type, someCommands());
    }
    long from = seeds.only() == 0 ? 1 : seeds.only();
    long to = seeds.only() == 0 ? seeds.seeds() : seeds.only();
    for (long seed = from; seed <= to; seed++) {
      try {
        runSeed(seed, null);
      } catch (AssertionError | RuntimeException broken) {
        throw new AssertionError(
            "seed %d: %s; replay with -Dbalsa.seed=%d%nLast trace lines:%n%s"
                .formatted(seed, broken.getMessage(), seed, trace(seed)),
            broken);
      }
    }
  }

  private boolean hasPlainConstructor() {
    return Arrays.stream(machineClass.getDeclaredConstructors())
        .anyMatch(each -> each.getParameterCount() == 0);
  }

  private List<C> someCommands() {
    List<C> some = new ArrayList<>(first);
    Random random = new Random(1);
    Function<RandomGenerator, C> next = command;
    for (int i = 0; next != null && i < COMPARED; i++) {
      some.add(next.apply(random));
    }
    return some;
  }

  /** Replays a seed and returns the last lines of its trace. */
  private String trace(long seed) {
    ArrayDeque<String> lines = new ArrayDeque<>();
    try {
      runSeed(
          seed,
          line -> {
            if (lines.size() == TRACE_LINES) {
              lines.remove();
            }
            lines.add(line);
          });
    } catch (AssertionError | RuntimeException again) {
      // Expected: the replay fails in the same way.
    }
    return String.join(System.lineSeparator(), lines);
  }

  private void runSeed(long seed, @Nullable Consumer<String> trace) {
    Random random = new Random(seed);
    List<AssertionError> broken = new ArrayList<>();
    try (TestCluster cluster =
        new TestCluster(
            seeds.members(), this::named, CalmPlan.withSnapshots(seed, seeds.members()), trace)) {
      cluster.onStart(member -> watch(member, broken));
      first.forEach(cluster.member(cluster.leader()).machine(machineClass)::apply);
      RandomFaults faults = new RandomFaults(cluster, random);
      for (int fault = 0; fault < FAULTS && broken.isEmpty(); fault++) {
        for (int client = 0; client < clients; client++) {
          BalsaMember member = cluster.member(1 + client % cluster.size());
          long own = random.nextLong();
          var unused = member.async(() -> send(member, new Random(own), broken));
        }
        faults.next();
      }
      if (broken.isEmpty()) {
        cluster.settle();
        compare(cluster);
      }
      if (!broken.isEmpty()) {
        throw broken.getFirst();
      }
    }
  }

  private MemberConfig named(MemberConfig cluster) {
    return cluster.machine(maker);
  }

  private int send(BalsaMember member, Random random, List<AssertionError> broken) {
    Function<RandomGenerator, C> next = command;
    int sent = 0;
    while (next != null && sent < COMMANDS) {
      try {
        sent++;
        member.machine(machineClass).apply(next.apply(random));
      } catch (RequestFailedException notDoneOrUnknown) {
        // Only the state is checked, not the outcome of the request.
      } catch (CodecException unencodable) {
        broken.add(new AssertionError(unencodable.getMessage(), unencodable));
      }
    }
    return sent;
  }

  private void watch(SimulatedMember member, List<AssertionError> broken) {
    member.observe(event -> {
      if (event instanceof NodeEvent.Applied applied && broken.isEmpty()) {
        M machine = member.machines().machine(machineClass);
        for (Property<M> property : properties) {
          if (!property.holds().test(machine)) {
            broken.add(
                new AssertionError(
                    "\"%s\" was violated at entry %d on member %d"
                        .formatted(property.text(), applied.entry().index(), member.id())));
          }
        }
      }
    });
  }

  private void compare(TestCluster cluster) {
    Bytes one = saved(cluster, 1);
    for (int member = 2; member <= cluster.size(); member++) {
      Bytes other = saved(cluster, member);
      if (!one.equals(other)) {
        throw new AssertionError(
            "save() differs: member 1 has %s, member %d has %s"
                .formatted(one.utf8(), member, other.utf8()));
      }
    }
  }

  private Bytes saved(TestCluster cluster, int member) {
    return Bytes.wrap(type.saved().encode(cluster.machine(member, machineClass).save()));
  }
}
