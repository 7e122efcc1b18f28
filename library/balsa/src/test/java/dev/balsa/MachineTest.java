package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.node.DivergedException;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests application state machines alongside the store, on real members. */
@SystemTest
class MachineTest {
  private static final SnapshotLimits OFTEN = SnapshotLimits.DEFAULT.withLog(2048, 0);

  @TempDir Path directory;

  /** Counts words. */
  static final class Words implements Machine<Words.Command, Long, Map<String, Long>> {
    sealed interface Command {}

    record Add(String word) implements Command {}

    record Forget() implements Command {}

    private final Map<String, Long> counts = new HashMap<>();

    @Override
    public Long apply(Command command) {
      return switch (command) {
        case Add add -> counts.merge(add.word(), 1L, Long::sum);
        case Forget forget -> {
          long words = counts.size();
          counts.clear();
          yield words;
        }
      };
    }

    long count(String word) {
      return counts.getOrDefault(word, 0L);
    }

    @Override
    public Map<String, Long> save() {
      return counts;
    }

    @Override
    public void load(Map<String, Long> saved) {
      counts.putAll(saved);
    }
  }

  /** Stores the last command. */
  static final class Last implements Machine<byte[], byte[], byte[]> {
    private byte[] last = {};

    @Override
    public byte[] apply(byte[] command) {
      byte[] before = last;
      last = command;
      return before;
    }

    @Override
    public byte[] save() {
      return last;
    }

    @Override
    public void load(byte[] saved) {
      last = saved;
    }
  }

  private static long add(EmbeddedMember balsa, String word) {
    return balsa.machine(Words.class).apply(new Words.Add(word));
  }

  private static long count(EmbeddedMember balsa, String word) {
    return balsa.machine(Words.class).read(words -> words.count(word));
  }

  private ThreeMembers start() throws Exception {
    return ThreeMembers.start(
        directory,
        cluster ->
            cluster
                .machine(Words::new)
                .machine(Last::new)
                .settings(Clusters.SETTINGS.withSnapshots(OFTEN)));
  }

  @Test
  void eachStateMachineHasSeparateState() throws Exception {
    try (ThreeMembers members = start()) {
      assertThat(add(members.get(1), "a")).isEqualTo(1);
      assertThat(add(members.get(2), "a")).isEqualTo(2);
      members.get(3).machine(Last.class).apply(new byte[] {7});
      members.get(1).value("Words", String.class).set("a value");
      for (EmbeddedMember balsa : members.all()) {
        assertThat(count(balsa, "a")).isEqualTo(2);
        byte[] last = balsa.machine(Last.class).read(machine -> machine.last);
        assertThat(last).containsExactly(7);
        assertThat(balsa.value("Words", String.class).get()).isEqualTo("a value");
      }
      assertThat(members.get(1).machine(Words.class).apply(new Words.Forget())).isEqualTo(1);
      assertThat(count(members.get(2), "a")).isZero();
    }
  }

  @Test
  void membersRestartFromSnapshots() throws Exception {
    Queue<Long> restored = new ConcurrentLinkedQueue<>();
    ThreeMembers members =
        ThreeMembers.start(
            directory,
            cluster ->
                cluster.machine(Words::new).observer(event -> noteRestored(event, restored)));
    try (members) {
      for (int i = 0; i < 100; i++) {
        add(members.get(1 + i % 3), "word " + i);
      }
      members.get(1).value("v", Integer.class).set(7);
      for (EmbeddedMember balsa : members.all()) {
        takeSnapshot(balsa);
      }
      add(members.get(1), "word 0");
      assertThat(restored).isEmpty();
    }
    try (members) {
      for (int member = 1; member <= 3; member++) {
        members.start(member);
      }
      for (EmbeddedMember balsa : members.all()) {
        assertThat(count(balsa, "word 0")).isEqualTo(2);
        assertThat(count(balsa, "word 99")).isEqualTo(1);
        assertThat(balsa.value("v", Integer.class).get()).isEqualTo(7);
      }
      assertThat(restored).hasSize(3);
    }
  }

  /** Takes a snapshot, and waits until it is durable. */
  private static void takeSnapshot(EmbeddedMember balsa) throws Exception {
    long index = Await.result(balsa.raftNode().takeSnapshot());
    Await.until(
        "the snapshot is durable", () -> balsa.raftNode().status().snapshotIndex() >= index);
  }

  private static void noteRestored(NodeEvent event, Queue<Long> restored) {
    if (event instanceof NodeEvent.Restored(var meta)) {
      restored.add(meta.index());
    }
  }

  @Test
  void lateMemberReceivesStateInSnapshot() throws Exception {
    Queue<Long> restored = new ConcurrentLinkedQueue<>();
    MemberConfig cluster =
        Clusters.of(3).machine(Words::new).settings(Clusters.SETTINGS.withSnapshots(OFTEN));
    try (EmbeddedMember one = cluster.directory(directory.resolve("1")).start(1);
        EmbeddedMember two = cluster.directory(directory.resolve("2")).start(2)) {
      // A member that has never started does not block commands.
      for (int i = 0; i < 200; i++) {
        add(one, "word");
      }
      takeSnapshot(one);
      takeSnapshot(two);
      add(two, "word");
      try (EmbeddedMember three =
          cluster
              .observer(event -> noteRestored(event, restored))
              .directory(directory.resolve("3"))
              .start(3)) {
        assertThat(count(three, "word")).isEqualTo(201);
        assertThat(add(three, "word")).isEqualTo(202);
        assertThat(restored).isNotEmpty();
      }
    }
  }

  @Test
  void blockingCallInQueryFails() throws Exception {
    try (EmbeddedMember balsa = alone().machine(Words::new).start(1)) {
      var words = balsa.machine(Words.class);
      assertThatThrownBy(() -> words.read(machine -> balsa.counter("c").get()))
          .isInstanceOf(IllegalStateException.class);
      assertThatThrownBy(() -> words.read(machine -> balsa.counter("c").addAndGetAsync(1).join()))
          .isInstanceOf(IllegalStateException.class);
      assertThat(add(balsa, "a")).isEqualTo(1);
    }
  }

  private MemberConfig alone() throws Exception {
    return Clusters.of(1).directory(directory.resolve("alone"));
  }

  private static void terminated(MemberConfig cluster) throws Exception {
    try (EmbeddedMember balsa = cluster.start(1)) {
      Await.result(balsa.terminated());
    }
  }

  @Test
  void missingStateMachineIsReportedByName() throws Exception {
    MemberConfig older = alone();
    MemberConfig cluster = older.machine(Words::new);
    String missing = "this application has no state machine Words";
    try (EmbeddedMember balsa = cluster.start(1)) {
      add(balsa, "a");
    }
    assertThatThrownBy(() -> terminated(older)).hasMessageContaining(missing);
    try (EmbeddedMember balsa = cluster.start(1)) {
      assertThat(count(balsa, "a")).isEqualTo(1);
      takeSnapshot(balsa);
      assertThatThrownBy(() -> balsa.machine(Last.class))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("register it first with builder.machine(Last::new)");
    }
    assertThatThrownBy(() -> terminated(older)).hasMessageContaining(missing);
  }

  /** A release of {@link Words} that cannot decode the commands of the one before it. */
  static final class Broken implements Machine<Broken.Command, Long, Long> {
    sealed interface Command {}

    record Add(String word, long times) implements Command {}

    @Override
    public Long apply(Command command) {
      return 0L;
    }

    @Override
    public Long save() {
      return 0L;
    }

    @Override
    public void load(Long saved) {}

    @Override
    public String name() {
      return "Words";
    }
  }

  @Test
  void memberThatCannotDecodeTheLogBlocksNoCommands() throws Exception {
    MemberConfig cluster = Clusters.of(3);
    MemberConfig third = cluster.directory(directory.resolve("3"));
    MemberConfig others = cluster.machine(Words::new);
    try (EmbeddedMember one = others.directory(directory.resolve("1")).start(1);
        EmbeddedMember two = others.directory(directory.resolve("2")).start(2)) {
      long count = 0;
      try (EmbeddedMember three = third.machine(Words::new).start(3)) {
        assertThat(add(three, "a")).isEqualTo(++count);
      }
      for (int restart = 0; restart < 3; restart++) {
        try (EmbeddedMember broken = third.machine(Broken::new).start(3)) {
          assertThatThrownBy(() -> Await.result(broken.terminated()))
              .hasMessageContaining("cannot decode a committed command");
          assertThat(add(one, "a")).isEqualTo(++count);
          assertThat(add(two, "a")).isEqualTo(++count);
        }
      }
      try (EmbeddedMember three = third.machine(Words::new).start(3)) {
        assertThat(add(three, "a")).isEqualTo(++count);
      }
    }
  }

  /** A nondeterministic machine that returns a local setting. */
  record Local(long setting) implements Machine<Integer, Long, Integer> {
    @Override
    public Long apply(Integer command) {
      return setting;
    }

    @Override
    public Integer save() {
      return 0;
    }

    @Override
    public void load(Integer saved) {}
  }

  @Test
  void divergingMemberStops() throws Exception {
    MemberConfig cluster = Clusters.of(3);
    MemberConfig others = cluster.machine(() -> new Local(1));
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        EmbeddedMember one = others.directory(directory.resolve("1")).start(1);
        EmbeddedMember two = others.directory(directory.resolve("2")).start(2);
        EmbeddedMember odd =
            cluster.machine(() -> new Local(2)).directory(directory.resolve("3")).start(3)) {
      DistributedMachine<Integer, Long> machine = one.machine(Local.class);
      List<Future<?>> clients = new ArrayList<>();
      for (int i = 0; i < 50; i++) {
        clients.add(
            threads.submit(() -> {
              while (!odd.terminated().isDone()) {
                machine.apply(0);
              }
            }));
      }
      assertThatThrownBy(() -> Await.result(odd.terminated()))
          .hasCauseInstanceOf(DivergedException.class);
      for (Future<?> client : clients) {
        Await.result(client);
      }
      assertThat(two.machine(Local.class).apply(0)).isEqualTo(1);
    }
  }

  static class Nameless<T> implements Machine<T, T, T> {
    @Override
    public T apply(T command) {
      return command;
    }

    @Override
    public T save() {
      throw new IllegalStateException("there is nothing");
    }

    @Override
    public void load(T saved) {}
  }

  @Test
  void rejectsStateMachineWithUnknownTypes() throws Exception {
    MemberConfig cluster = alone();
    assertThatThrownBy(() -> cluster.machine(Nameless<String>::new))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("cannot encode T as JSON");
    assertThatThrownBy(() -> cluster.machine(Words::new).machine(Words::new))
        .hasMessageContaining("duplicate state machine Words");
  }
}
