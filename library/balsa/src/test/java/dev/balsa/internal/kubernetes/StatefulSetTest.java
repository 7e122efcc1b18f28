package dev.balsa.internal.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.balsa.BalsaMember;
import dev.balsa.Clusters;
import dev.balsa.Member;
import dev.balsa.MemberStatus.Role;
import dev.balsa.StableLeader;
import dev.balsa.ThreeMembers;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.log.directory.MemberId;
import dev.balsa.testing.Await;
import dev.balsa.testing.Sources;
import dev.balsa.testing.SystemTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StatefulSetTest {
  private final StatefulSet set = new StatefulSet("peers.shop.svc.cluster.local", 2380, 3);
  private final Map<Long, EmbeddedMember> running = new ConcurrentHashMap<>();
  private final StableLeader stableLeader = new StableLeader();

  @TempDir Path volumes;

  @AfterEach
  void stop() {
    running.values().forEach(EmbeddedMember::close);
  }

  @Test
  void hostNameDeterminesTheIdAndTheAddresses() {
    StatefulSet.Pod pod = set.pod("order-v2-1.peers.shop.svc.cluster.local");
    MemberConfig config = set.config(MemberConfig.at("localhost:1"), pod);

    assertThat(pod.id()).isEqualTo(2);
    assertThat(config.member(3).address())
        .isEqualTo("order-v2-2.peers.shop.svc.cluster.local:2380");
    assertThat(config.network().listen()).isEqualTo("0.0.0.0:2380");
    assertThat(config.part().joins()).isFalse();
    assertThat(set.config(config, set.pod("orders-3")).part().joins()).isTrue();
  }

  @Test
  void otherHostNamesAreRejected() {
    assertThatIllegalStateException()
        .isThrownBy(() -> set.pod("orders-7d9f-x2k"))
        .withMessageContaining("not that of a StatefulSet pod");
    assertThat(set.pod("orders-18").id()).isEqualTo(19);
    assertThatIllegalStateException()
        .isThrownBy(() -> set.pod("orders-19"))
        .withMessageContaining("at most 16 pods");
  }

  @Test
  void manifestInTheGuideMatchesItsBuilderCall() throws Exception {
    String page = Files.readString(Sources.root().resolve("docs/library/kubernetes.md"));
    String service = find(page, "(?s)(kind: Service\n.*?)\n---");
    String pods = find(page, "(?s)(kind: StatefulSet\n.*?)```");
    String[] call = find(page, "\\.statefulSet\\(\"(.*)\\)").split("\"?, ", -1);
    var documented = new StatefulSet(call[0], Integer.parseInt(call[1]), Integer.parseInt(call[2]));
    String name = find(pods, "name: (\\S+)");

    assertThat(documented.pod(name + "-0").members().apply(1).address())
        .isEqualTo(
            "%s-0.%s.%s.svc.cluster.local:%s"
                .formatted(
                    name,
                    find(pods, "serviceName: (\\S+)"),
                    find(pods, "namespace: (\\S+)"),
                    find(pods, "name: raft\\s+containerPort: (\\d+)")));
    assertThat(service)
        .contains("clusterIP: None", "publishNotReadyAddresses: true")
        .contains("name: " + find(pods, "serviceName: (\\S+)") + "\n")
        .contains("namespace: " + find(pods, "namespace: (\\S+)") + "\n")
        .contains("app: " + find(pods, "app: (\\S+)") + "\n");
    assertThat(pods)
        .contains("podManagementPolicy: Parallel", "replicas: " + call[2] + "\n")
        .contains("volumeClaimTemplates:");
    assertThat(find(page, "\\.directory\\(Path.of\\(\"(.*?)\""))
        .startsWith(find(pods, "name: data\\s+mountPath: (\\S+)") + "/");
  }

  private static String find(String text, String regex) {
    Matcher matcher = Pattern.compile(regex).matcher(text);
    assertThat(matcher.find()).as(regex).isTrue();
    return matcher.group(1);
  }

  @Test
  @SystemTest
  void podsBootstrapRejoinAndScaleWithOneStartEach() throws Exception {
    List<String> addresses = Clusters.addresses(4);
    Await.result(
        CompletableFuture.allOf(
            start(addresses, 1, "a"), start(addresses, 2, "a"), start(addresses, 3, "a")));
    BalsaMember first = member(1);
    first.counter("hits").add(7);
    // Only a peer that has met a member can tell that it has lost its volume.
    for (EmbeddedMember each : running.values()) {
      assertThat(each.counter("hits").get()).isEqualTo(7);
    }

    member(3).close();
    EmbeddedMember third = Await.result(start(addresses, 3, "empty"));
    Await.until("pod 2 votes again", () -> isHealthy(third, Role.FOLLOWER));
    assertThat(MemberId.isSuccessor(third.identity().memberId())).isTrue();
    assertThat(third.counter("hits").get()).isEqualTo(7);

    // A new pod knows the rejoined leader only by its original ID.
    ThreeMembers.handOver(third, member(1), member(2));
    EmbeddedMember fourth = Await.result(start(addresses, 4, "a"));
    assertThat(fourth.counter("hits").addAndGet(1)).isEqualTo(8);
    Await.until("pod 3 is a learner", () -> isHealthy(fourth, Role.LEARNER));
    assertThat(fourth.status().voters()).containsExactly(1L, 2L, 3L);
    assertThat(fourth.status().learners()).containsExactly(4L);

    // Scale down, remove the learner, and scale up again with a new volume.
    fourth.close();
    first.removeMember(4);
    assertThat(Await.result(start(addresses, 4, "empty")).counter("hits").addAndGet(1))
        .isEqualTo(9);
  }

  private static boolean isHealthy(BalsaMember member, Role role) {
    return member.status().role() == role && member.status().isHealthy();
  }

  private EmbeddedMember member(long id) {
    return Objects.requireNonNull(running.get(id));
  }

  /** Starts a pod on loopback, because the names of the service do not resolve here. */
  private CompletableFuture<EmbeddedMember> start(List<String> addresses, int id, String volume) {
    MemberConfig base =
        Clusters.at(addresses)
            .observing(stableLeader)
            .listen(addresses.get(id - 1))
            .directory(volumes.resolve(volume + id));
    var pod =
        new StatefulSet.Pod(
            set.pod("orders-" + (id - 1)).id(),
            each -> Member.of(each, addresses.get((int) each - 1)));
    return CompletableFuture.supplyAsync(
        () -> {
          EmbeddedMember member = set.start(base, pod);
          running.put(pod.id(), member);
          return member;
        },
        Thread.ofPlatform().daemon()::start);
  }
}
