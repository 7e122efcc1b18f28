package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.ClusterLevel;
import dev.balsa.core.MembershipTarget;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.node.Build;
import dev.balsa.node.RequestException;
import dev.balsa.testing.Await;
import dev.balsa.testing.TestConfiguration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Three members in this process, with real connections and real disks. */
public final class ThreeMembers implements AutoCloseable {

  final MemberConfig cluster;
  private final Path root;
  private final @Nullable EmbeddedMember[] running = new @Nullable EmbeddedMember[3];

  private ThreeMembers(Path root, MemberConfig cluster) {
    this.root = root;
    this.cluster = cluster;
  }

  /** Starts three members, applying the same configuration changes to each. */
  public static ThreeMembers start(Path root, UnaryOperator<MemberConfig> changes)
      throws Exception {
    MemberConfig base = Clusters.of(3).observing(new StableLeader());
    if (TestConfiguration.CURRENT.upgraded()) {
      base = base.build(new Build(Build.current().version(), ClusterLevel.TEST));
    }
    ThreeMembers members = new ThreeMembers(root, changes.apply(base));
    for (int member = 1; member <= 3; member++) {
      members.start(member);
    }
    assertThat(members.get(1).waitUntilReady(Await.TIMEOUT)).isTrue();
    if (members.cluster.part().build().supports(ClusterLevel.TEST)) {
      Await.until(
          "all members are connected",
          () -> members.all().stream().allMatch(each -> each.status().versions().size() == 3));
      assertThat(members.get(1).upgrade()).isEqualTo(ClusterLevel.TEST);
    }
    return members;
  }

  static ThreeMembers start(Path root) throws Exception {
    return start(root, UnaryOperator.identity());
  }

  /** Transfers leadership to a member from whichever of the others is the leader. */
  public static void handOver(EmbeddedMember to, EmbeddedMember... others) {
    Await.until(
        "member " + to.self().id() + " leads",
        () -> {
          for (EmbeddedMember other : others) {
            if (other.isRaftLeader()) {
              Await.result(
                  other
                      .raftNode()
                      .transferLeadership(to.identity().memberId())
                      .exceptionally(ThreeMembers::ignorePause));
            }
          }
          return to.isRaftLeader();
        });
  }

  /**
   * Returns 0 if a leadership transfer failed because the target was silent for an election
   * timeout, before or during the transfer, and rethrows any other failure.
   */
  private static long ignorePause(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof RequestException.Unknown || reportsSilentTarget(cause)) {
      return 0;
    }
    throw new CompletionException(cause);
  }

  /** Returns whether a transfer was rejected because its target is paused or not yet connected. */
  static boolean reportsSilentTarget(@Nullable Throwable failure) {
    return String.valueOf(failure).contains("has been unresponsive for an election timeout");
  }

  /**
   * Changes the membership on the current leader. Retries, because a leader rejects a change if the
   * new voters have not responded within an election timeout, as after a pause.
   */
  static void change(UnaryOperator<MembershipTarget> change, EmbeddedMember... members) {
    Await.until(
        "a leader accepts the membership change",
        () -> {
          for (EmbeddedMember each : members) {
            if (each.isRaftLeader()) {
              return Await.result(
                  each.raftNode().changeMembers(change).handle(ThreeMembers::wasAccepted));
            }
          }
          return false;
        });
  }

  private static boolean wasAccepted(@Nullable Object result, @Nullable Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause != null && !(cause instanceof RequestException.NotDone)) {
      throw new CompletionException(cause);
    }
    return cause == null;
  }

  Path directory(int member) {
    return root.resolve("member-" + member);
  }

  public EmbeddedMember start(int member) {
    return start(member, cluster.memberSettings());
  }

  public EmbeddedMember start(int member, MemberSettings settings) {
    return start(member, cluster.settings(settings));
  }

  EmbeddedMember start(int member, Build build) {
    return start(member, cluster.build(build));
  }

  private EmbeddedMember start(int member, MemberConfig config) {
    EmbeddedMember balsa = config.directory(directory(member)).start(member);
    running[member - 1] = balsa;
    return balsa;
  }

  public void stop(int member) {
    get(member).close();
    running[member - 1] = null;
  }

  public EmbeddedMember get(int member) {
    EmbeddedMember balsa = running[member - 1];
    if (balsa == null) {
      throw new IllegalStateException("member " + member + " is stopped");
    }
    return balsa;
  }

  List<EmbeddedMember> all() {
    List<EmbeddedMember> all = new ArrayList<>();
    for (EmbeddedMember balsa : running) {
      if (balsa != null) {
        all.add(balsa);
      }
    }
    return all;
  }

  /** Waits for a leader that has applied all earlier entries, and returns its number. */
  public int leader() {
    AtomicInteger leader = new AtomicInteger();
    Await.until(
        "a member leads",
        () -> {
          all().stream()
              .filter(EmbeddedMember::isRaftLeader)
              .forEach(each -> leader.set((int) each.self().id()));
          return leader.get() != 0;
        });
    return leader.get();
  }

  int follower() {
    int leader = leader();
    return all().stream()
        .mapToInt(b -> (int) b.self().id())
        .filter(m -> m != leader)
        .findFirst()
        .orElseThrow();
  }

  @Override
  public void close() {
    all().forEach(EmbeddedMember::close);
  }
}
