package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.BalsaStartException.Kind;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.recipes.DistributedValue;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members that stop, restart or fail to start. */
@SystemTest
class FailureTest {
  @TempDir Path root;

  @Test
  void twoConcurrentWritersBothComplete() throws Exception {
    try (ThreeMembers members = ThreeMembers.start(root)) {
      for (int round = 0; round < 20; round++) {
        CompletableFuture<?> one = members.get(1).value("one", Integer.class).setAsync(round);
        CompletableFuture<?> two = members.get(2).value("two", Integer.class).setAsync(round);
        CompletableFuture<?> same = members.get(2).value("one", Integer.class).setAsync(round);
        Await.result(CompletableFuture.allOf(one, two, same));
        assertThat(members.get(3).value("one", Integer.class).get()).isEqualTo(round);
        assertThat(members.get(3).value("two", Integer.class).get()).isEqualTo(round);
      }
    }
  }

  @Test
  void operationsContinueWhenLeaderIsClosed() throws Exception {
    try (ThreeMembers members = ThreeMembers.start(root)) {
      members.get(2).value("x", Integer.class).set(1);
      int old = members.leader();
      members.stop(old);
      for (EmbeddedMember balsa : members.all()) {
        assertThat(balsa.value("x", Integer.class).get()).isEqualTo(1);
        balsa.deque("writers", Long.class).add(balsa.self().id());
      }
      assertThat(members.leader()).isNotEqualTo(old);
      EmbeddedMember back = members.start(old);
      assertThat(back.deque("writers", Long.class).all()).hasSize(2);
      assertThat(back.value("x", Integer.class).get()).isEqualTo(1);
    }
  }

  @Test
  void writesFailWithoutLeader() throws Exception {
    MemberSettings quick = Clusters.withRequestTimeout(500);
    try (ThreeMembers members = ThreeMembers.start(root, cluster -> cluster.settings(quick))) {
      int last = members.follower();
      for (int member = 1; member <= 3; member++) {
        if (member != last) {
          members.stop(member);
        }
      }
      EmbeddedMember alone = members.get(last);
      assertThatThrownBy(() -> alone.value("x", Integer.class).set(1))
          .isInstanceOf(RequestFailedException.class);
      assertThatThrownBy(() -> alone.value("x", Integer.class).get())
          .isInstanceOf(RejectedException.class);
      // The previous leader may have transferred leadership to this member.
      Await.until("the last member steps down", () -> !alone.isRaftLeader());
      assertThat(alone.waitUntilRaftLeader(Duration.ofMillis(50))).isFalse();
      assertThat(alone.waitUntilReady(Duration.ofMillis(50))).isFalse();
      assertThat(alone.value("x", Integer.class).local().value()).isNull();
    }
  }

  @Test
  void restartedMemberReadsNoStaleValue() throws Exception {
    try (ThreeMembers members = ThreeMembers.start(root)) {
      int sleeper = members.follower();
      EmbeddedMember writer = members.get(members.leader());
      writer.value("hackathon", String.class).set("old");
      for (int round = 0; round < 5; round++) {
        assertThat(members.get(sleeper).value("hackathon", String.class).get()).isNotNull();
        members.stop(sleeper);
        String value = "new " + round;
        writer.value("hackathon", String.class).set(value);
        DistributedValue<String> returned = members.start(sleeper).value("hackathon", String.class);
        for (int read = 0; read < 20; read++) {
          assertThat(returned.get()).isEqualTo(value);
        }
      }
    }
  }

  @Test
  void membersOfOneProcessShareNothing() throws Exception {
    Path other = root.resolve("other");
    try (ThreeMembers here = ThreeMembers.start(root.resolve("here"));
        ThreeMembers there = ThreeMembers.start(other, cluster -> cluster.name("other"))) {
      here.get(1).value("x", String.class).set("here");
      assertThat(there.get(1).value("x", String.class).get()).isNull();
      int leader = here.leader();
      assertThat(here.all().stream().filter(EmbeddedMember::isRaftLeader)).hasSize(1);
      for (EmbeddedMember balsa : here.all()) {
        assertThat(balsa.value("x", String.class).get()).isEqualTo("here");
        awaitLeader(balsa, here.cluster.member(leader));
      }
      here.stop(leader);
      awaitLeader(there.get(1), there.cluster.member(there.leader()));
    }
  }

  /** After a pause, a follower has no leader until the next heartbeat. */
  private static void awaitLeader(EmbeddedMember member, Member leader) {
    Await.until("the leader is " + leader, () -> member.raftLeader().equals(Optional.of(leader)));
  }

  @Test
  void dataSurvivesFullRestart() throws Exception {
    ThreeMembers members = ThreeMembers.start(root);
    try (members) {
      members.get(1).map("m", Integer.class).put("k", 1);
      members.get(2).deque("l", Integer.class).add(2);
    }
    try (members) {
      for (int member = 1; member <= 3; member++) {
        members.start(member);
      }
      assertThat(members.get(3).map("m", Integer.class).get("k")).isEqualTo(1);
      assertThat(members.get(3).deque("l", Integer.class).all()).containsExactly(2);
    }
  }

  @Test
  void directoryCannotBeOpenedTwice() throws Exception {
    MemberConfig cluster = Clusters.of(1).directory(root.resolve("d"));
    try (EmbeddedMember first = cluster.start(1)) {
      assertThat(first.waitUntilReady(Await.TIMEOUT)).isTrue();
      assertThatThrownBy(() -> cluster.start(1))
          .isInstanceOfSatisfying(
              BalsaStartException.class, e -> assertThat(e.kind()).isEqualTo(Kind.DIRECTORY_LOCKED))
          .hasMessageContaining(String.valueOf(ProcessHandle.current().pid()));
    }
    try (EmbeddedMember again = cluster.start(1)) {
      assertThat(again.waitUntilReady(Await.TIMEOUT)).isTrue();
    }
  }

  @Test
  void rejectsDirectoryOfAnotherClusterOrMember() throws Exception {
    MemberConfig cluster = Clusters.of(3).directory(root.resolve("d"));
    cluster.start(1).close();
    for (CompletableFuture<EmbeddedMember> wrong :
        java.util.List.of(
            CompletableFuture.supplyAsync(() -> cluster.name("another").start(1)),
            CompletableFuture.supplyAsync(() -> cluster.start(2)))) {
      assertThat(wrong)
          .failsWithin(Await.TIMEOUT)
          .withThrowableThat()
          .havingCause()
          .isInstanceOfSatisfying(
              BalsaStartException.class,
              e -> assertThat(e.kind()).isEqualTo(Kind.IDENTITY_MISMATCH));
    }
    cluster.start(1).close();
  }

  @Test
  void busyAddressIsReportedAndDirectoryReleased() throws Exception {
    try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      MemberConfig cluster =
          MemberConfig.at("127.0.0.1:" + busy.getLocalPort()).directory(root.resolve("d"));
      assertThatThrownBy(() -> cluster.start(1))
          .isInstanceOfSatisfying(
              BalsaStartException.class, e -> assertThat(e.kind()).isEqualTo(Kind.ADDRESS_IN_USE))
          .hasMessageContaining("127.0.0.1:" + busy.getLocalPort());
      MemberConfig elsewhere = cluster.listen("127.0.0.1:0");
      elsewhere.start(1).close();
    }
  }

  @Test
  void reportsUnresolvableHost() {
    MemberConfig cluster =
        MemberConfig.at("no-such-host.invalid:8000").directory(root.resolve("d"));
    assertThatThrownBy(() -> cluster.start(1))
        .isInstanceOfSatisfying(
            BalsaStartException.class, e -> assertThat(e.kind()).isEqualTo(Kind.ADDRESS_UNUSABLE))
        .hasMessageContaining("no-such-host.invalid");
  }

  @Test
  void reportsInterruptedStart() throws Exception {
    MemberConfig cluster = Clusters.of(1).directory(root.resolve("d"));
    for (int start = 0; start < 2; start++) {
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> cluster.start(1))
          .isInstanceOfSatisfying(
              BalsaStartException.class, e -> assertThat(e.kind()).isEqualTo(Kind.INTERRUPTED))
          .hasMessageContaining("interrupted");
      assertThat(Thread.interrupted()).as("still interrupted").isTrue();
      cluster.start(1).close();
    }
  }

  @Test
  void acceptsMaximumDuration() throws Exception {
    Duration longest = ChronoUnit.FOREVER.getDuration();
    MemberConfig cluster = Clusters.of(1).directory(root.resolve("d"));
    try (EmbeddedMember balsa = cluster.start(1)) {
      assertThat(balsa.waitUntilReady(longest)).isTrue();
      assertThat(balsa.waitUntilRaftLeader(longest)).isTrue();
    }
  }

  @Test
  void writeAfterCloseLeavesNoThreads() throws Exception {
    MemberConfig cluster = Clusters.of(1).directory(root.resolve("d"));
    EmbeddedMember balsa = cluster.start(1);
    assertThat(balsa.waitUntilReady(Await.TIMEOUT)).isTrue();
    balsa.close();
    assertThatThrownBy(() -> balsa.value("x", Integer.class).set(1))
        .isInstanceOf(RejectedException.class);
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().startsWith("balsa-1-")) {
        assertThat(thread.join(Await.TIMEOUT)).as(thread.getName()).isTrue();
      }
    }
  }

  @Test
  void startRequiresDirectory() throws Exception {
    MemberConfig cluster = Clusters.of(1);
    assertThatThrownBy(() -> cluster.start(1))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("no data directory is set for member 1; call directory(path)");
  }

  @Test
  void reportsCorruptAndUnusableDirectories() throws Exception {
    MemberConfig cluster = Clusters.of(1);
    Path file = Files.writeString(root.resolve("file"), "x");
    assertThatThrownBy(() -> cluster.directory(file.resolve("d")).start(1))
        .isInstanceOfSatisfying(
            BalsaStartException.class,
            e -> assertThat(e.kind()).isEqualTo(Kind.DIRECTORY_UNUSABLE));
    Path directory = root.resolve("corrupt");
    try (EmbeddedMember balsa = cluster.directory(directory).start(1)) {
      for (int i = 0; i < 50; i++) {
        balsa.value("x", Integer.class).set(i);
      }
    }
    Path segment;
    try (var files = Files.list(directory)) {
      segment =
          files.max(java.util.Comparator.comparingLong(f -> f.toFile().length())).orElseThrow();
    }
    byte[] content = Files.readAllBytes(segment);
    content[1024] ^= 1;
    Files.write(segment, content);
    assertThatThrownBy(() -> cluster.directory(directory).start(1))
        .isInstanceOfSatisfying(
            BalsaStartException.class, e -> assertThat(e.kind()).isEqualTo(Kind.CORRUPT))
        .hasMessageContaining(segment.getFileName().toString());
  }

  @Test
  void rejectsInvalidArgumentsWithoutSideEffects() throws Exception {
    MemberConfig cluster = MemberConfig.at("127.0.0.1:1", "127.0.0.1:2");
    assertThatThrownBy(() -> cluster.start(1)).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> cluster.directory(root.resolve("d")).start(3))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("no member 3; its members are [1, 2]");
    assertThat(root.resolve("d")).doesNotExist();
    assertThatThrownBy(() -> MemberConfig.at()).isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> MemberConfig.at("a:1", "a:1"))
        .hasMessageContaining("duplicate member address a:1");
    for (String address : java.util.List.of("a", "a:", ":1", "a:x", "::1:5", "a:0", "a:65536")) {
      assertThatThrownBy(() -> MemberConfig.at(address))
          .as(address)
          .isInstanceOf(IllegalArgumentException.class);
    }
    assertThat(MemberConfig.at("[::1]:5").member(1).address()).isEqualTo("[::1]:5");
    assertThatThrownBy(() -> cluster.listen("nowhere"))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> cluster.name("")).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void closeFailsPendingRequests() throws Exception {
    MemberConfig cluster =
        Clusters.of(3).settings(Clusters.withRequestTimeout(200)).directory(root.resolve("d"));
    EmbeddedMember alone = cluster.start(1);
    CompletableFuture<?> waiting = alone.value("x", Integer.class).setAsync(1);
    alone.close();
    alone.close();
    assertThat(waiting)
        .failsWithin(Await.TIMEOUT)
        .withThrowableThat()
        .withCauseInstanceOf(RequestFailedException.class);
    assertThatThrownBy(() -> alone.value("x", Integer.class).get())
        .isInstanceOf(RejectedException.class);
    assertThat(alone.waitUntilReady(Await.TIMEOUT)).isFalse();
    assertThat(alone.waitUntilRaftLeader(Await.TIMEOUT)).isFalse();
  }

  @Test
  void throwingObserverDoesNotAffectMember() throws Exception {
    AtomicBoolean told = new AtomicBoolean();
    try (ThreeMembers members =
        ThreeMembers.start(
            root,
            cluster ->
                cluster.observer(event -> {
                  told.set(true);
                  throw new IllegalStateException("a clumsy observer");
                }))) {
      members.get(1).value("x", Integer.class).set(1);
      assertThat(members.get(2).value("x", Integer.class).get()).isEqualTo(1);
      assertThat(members.leader()).isPositive();
      assertThat(told).isTrue();
    }
  }
}
