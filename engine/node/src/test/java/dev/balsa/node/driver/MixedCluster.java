package dev.balsa.node.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.RecordedLevel;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.node.Build;
import dev.balsa.node.ListMachine;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.node.driver.SteppedCluster.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** A cluster of three whose members can be restarted with other builds. */
final class MixedCluster implements AutoCloseable {
  static final Build OLD = new Build("1.0.0", ClusterLevel.FIRST);
  static final Build NEW = new Build("1.1.0", 2);
  static final Build NEWER = new Build("1.2.0", 3);

  /** The only build above the first level whose snapshots the sessions can restore. */
  static final Build TEST = new Build("1.3.0", ClusterLevel.TEST);

  /** Takes a snapshot every 4 KiB and retains no log. */
  private static final SnapshotLimits OFTEN = new SnapshotLimits(4096, 0, 1024, 2, 100, 1000);

  final SteppedCluster stepped;

  /** Stands in for an identity file, and checks that no snapshot precedes its level. */
  final class Identity implements RecordedLevel {
    private final long member;
    int level = ClusterLevel.FIRST;
    boolean fails;

    Identity(long member) {
      this.member = member;
    }

    @Override
    public int level() {
      return level;
    }

    @Override
    public void raiseLevel(int newLevel) throws IOException {
      if (newLevel <= level) {
        return;
      }
      if (fails) {
        throw new IOException("the disk failed");
      }
      Member running = stepped.member(member);
      SnapshotMeta newest = running.log().snapshots().newest();
      assertThat(newest == null ? level : newest.configuration().level()).isLessThan(newLevel);
      assertThat(running.node().level()).isLessThan(newLevel);
      level = newLevel;
    }
  }

  /** Starts members 1, 2, and so on with the given builds; the rest of the three stay down. */
  MixedCluster(Path directory, Build... builds) {
    stepped = new SteppedCluster(directory, 3, 39, OFTEN, 16, id -> new ListMachine());
    List.of(1L, 2L, 3L).forEach(stepped::kill);
    for (int i = 0; i < builds.length; i++) {
      restart(i + 1, builds[i]);
    }
  }

  /** Returns a cluster that old builds have formed, and whose members all run the new build. */
  static MixedCluster updated(Path directory) {
    MixedCluster cluster = new MixedCluster(directory, OLD, OLD, OLD);
    cluster.write(1);
    List.of(1L, 2L, 3L).forEach(id -> cluster.restart(id, NEW));
    cluster.write(1);
    return cluster;
  }

  Identity identity(long id) {
    return (Identity) stepped.levels.computeIfAbsent(id, Identity::new);
  }

  /** Kills a member if it is running, and starts it. Members above 3 wait to be added. */
  Member restart(long id, Build build) {
    if (stepped.members.containsKey(id)) {
      stepped.kill(id);
    }
    stepped.builds.put(id, build);
    identity(id);
    return id > 3 ? stepped.join(id) : stepped.start(id);
  }

  /** Returns the two other initial members. */
  static List<Long> others(Member member) {
    return List.of(member.id() % 3 + 1, (member.id() + 1) % 3 + 1);
  }

  /** Advances time until a request has completed, and returns it. */
  <T> CompletableFuture<T> await(CompletableFuture<T> request) {
    stepped.until("the request completes", request::isDone);
    return request;
  }

  /** Commits commands of about 200 bytes each. */
  void write(int count) {
    write(stepped.leader(), count);
  }

  void write(Member at, int count) {
    for (int i = 0; i < count; i++) {
      assertThat(await(at.node().propose(Bytes.utf8("x".repeat(200))))).isCompleted();
    }
  }

  /** Checks that after two seconds all members run and have recorded exactly the given level. */
  void assertLevel(int level) {
    stepped.advance(2000);
    for (Member member : stepped.members.values()) {
      assertThat(member.failure()).isNull();
      assertThat(member.node().status().levels().level()).isEqualTo(level);
      assertThat(member.node().status().members().configuration().level()).isEqualTo(level);
      assertThat(identity(member.id()).level).isEqualTo(level);
    }
  }

  /** Checks that a member stops as too old with no higher level recorded, and kills it. */
  void assertStopsAsTooOld(Member member) {
    stepped.until("the old member stops", () -> member.failure() != null);
    assertThat(Objects.requireNonNull(member.failure()).getCause())
        .isInstanceOf(UnsupportedFormatException.class)
        .hasMessageContaining(", but this build (1.0.0) supports levels up to 1");
    assertThat(identity(member.id()).level).isEqualTo(ClusterLevel.FIRST);
    assertThat(member.node().level()).isEqualTo(ClusterLevel.FIRST);
    stepped.kill(member.id());
  }

  @Override
  public void close() {
    stepped.close();
  }
}
