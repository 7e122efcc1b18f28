package dev.balsa.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.balsa.etcd.admin.MemberStatus;
import dev.balsa.etcd.admin.MemberStatusRequest;
import dev.balsa.etcd.client.AdminRpc;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.AuthUserAddRequest;
import dev.balsa.etcd.rpc.AuthUserGrantRoleRequest;
import dev.balsa.faults.Launch;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.LocalMember;
import dev.balsa.faults.MemberCommand;
import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.testing.Await;
import dev.balsa.testing.BrowserTest;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.Ports;
import dev.balsa.testing.Seeds;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Stops, restarts and isolates three {@code balsa etcd} processes, and compares what {@code balsa
 * page --endpoints} shows with their own status. Even seeds use TLS and a password.
 */
@BrowserTest
@CampaignPart("live-page")
final class OperatorPageTest {
  private static final JsonMapper JSON = new JsonMapper();
  private static final String SHOWN =
      """
      JSON.stringify({
        title: document.querySelector('#story h2')?.textContent,
        caption: document.getElementById('sentence').textContent,
        members: Object.fromEntries([...document.querySelectorAll('.members button')]
          .map(row => [row.children[0].textContent, row.children[1].textContent.split(',')[0]])),
        outages: balsa.playback.outages.allUntil(balsa.playback.run.end),
        stops: balsa.playback.run.lines.filter(line => line.kind === 'stopped').length,
        senders: [...new Set(balsa.playback.run.lines.slice(-100).filter(line => line.message).map(line => line.node))],
      })
      """;

  private enum Fault {
    LEADER_STOPS,
    FOLLOWER_STOPS,
    TWO_STOP,
    LEADER_ISOLATED,
    FOLLOWER_ISOLATED
  }

  @TempDir private Path directory;
  private final List<Integer> tlsPorts = Ports.reserve(3);
  private final Set<Long> withEvents = new HashSet<>();
  private LocalCluster cluster;
  private Chromium chromium;
  private Random random;

  static LongStream seeds() {
    return Seeds.take(Effort.choose(1, 1, 10));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void pageAgreesWithTheMembers(long seed, @TempDir Path profile) throws Exception {
    random = new Random(new SplittableRandom(seed).nextLong());
    boolean isSecure = seed % 2 == 0;
    String page = Path.of(URI.create(BuiltPage.address())).toString();
    // The program is not a dependency in the other tiers.
    Launch balsa = Launch.java(Class.forName("dev.balsa.cli.Main"), "-Dbalsa.page=" + page);
    issueCertificates();
    MemberCommand command =
        MemberCommand.etcd(balsa.with("etcd"), List.of("--bcrypt-cost=4"), this::addTlsPort);
    try (LocalCluster members = LocalCluster.createWithProxies(3, command, directory);
        Chromium browser = new Chromium(Chromium.program(), profile)) {
      cluster = members;
      chromium = browser;
      // Painting a large window in software would take processor time from the members.
      chromium.resize(360, 200);
      withEvents.addAll(Seeds.subset(random, cluster.ids()));
      for (long id : cluster.ids()) {
        start(id);
      }
      cluster.awaitLeader();
      if (isSecure) {
        enableAuthentication();
      }
      long term = highestTerm();
      chromium.open(serve(balsa, isSecure));
      JsonNode first = awaitAgreement();
      if (highestTerm() == term && first.path("stops").asInt() == 0) {
        assertThat(first.path("outages")).as("outages before any fault").isEmpty();
      }

      List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
      Collections.shuffle(faults, random);
      for (Fault fault : faults.subList(0, Effort.choose(2, 2, faults.size()))) {
        injectAndHeal(fault);
      }
    }
  }

  private void injectAndHeal(Fault fault) throws Exception {
    long leader = cluster.awaitLeader();
    long follower = (leader + random.nextInt(2)) % 3 + 1;
    long term = highestTerm();
    long startNanos = System.nanoTime();
    JsonNode before = awaitAgreement();
    System.out.printf(
        "%s; leader %d, follower %d, events %s%n", fault, leader, follower, withEvents);
    switch (fault) {
      case LEADER_STOPS -> cluster.kill(leader);
      case FOLLOWER_STOPS -> cluster.kill(follower);
      case TWO_STOP -> cluster.kill(leader, follower);
      case LEADER_ISOLATED -> cluster.isolate(leader);
      case FOLLOWER_ISOLATED -> cluster.isolate(follower);
    }
    awaitAgreement();
    cluster.healPartitions();
    for (long id : cluster.ids()) {
      if (!cluster.isAlive(id)) {
        // The member returns with events if it had none, and without them if it had.
        var _ = withEvents.add(id) || withEvents.remove(id);
        start(id);
      }
    }
    cluster.awaitLeader();
    JsonNode after = awaitAgreement();
    System.out.println(after);

    List<JsonNode> outages =
        after.path("outages").valueStream().skip(before.path("outages").size()).toList();
    int stops = after.path("stops").asInt() - before.path("stops").asInt();
    if (highestTerm() == term && stops <= (fault == Fault.FOLLOWER_STOPS ? 1 : 0)) {
      assertThat(outages).as("outages within one term").isEmpty();
    }
    if (fault == Fault.TWO_STOP) {
      assertThat(outages).as("outages without a quorum").isNotEmpty();
    }
    // The page lags, and a poll places an outage's start up to one interval earlier.
    double micros = (System.nanoTime() - startNanos) / 1e3 + 5e6;
    assertThat(outages)
        .allMatch(each -> each.path("to").asDouble() - each.path("from").asDouble() < micros);
  }

  /** Waits until the cluster has reacted to its faults and the page shows its state. */
  private JsonNode awaitAgreement() {
    JsonNode[] shown = {JSON.nullNode()};
    try {
      Await.until(
          "the page agrees with the members",
          () -> {
            shown[0] = JSON.readTree(chromium.value(SHOWN));
            return agrees(shown[0]);
          });
    } catch (AssertionError disagreement) {
      throw new AssertionError(shown[0] + " is shown for " + roles(), disagreement);
    }
    return shown[0];
  }

  private boolean agrees(JsonNode shown) {
    Map<Long, String> roles = roles();
    List<Long> absent =
        cluster.ids().stream()
            .filter(id -> !cluster.isAlive(id) || !cluster.partitionedFrom(id).isEmpty())
            .toList();
    for (long id : cluster.ids()) {
      String role = roles.get(id);
      boolean isWaiting = cluster.isAlive(id) && (absent.contains(id) || absent.size() > 1);
      String look =
          shown
              .path("members")
              .path("m" + id)
              .asString("")
              .replaceAll(".*candidate|follower without a leader", "waiting");
      boolean isCalledSilent =
          shown.path("caption").asString().matches(".*m" + id + " is not resp.*");
      if (!look.equals(role)
          || role.equals("waiting") != isWaiting
          || (isCalledSilent && cluster.isAlive(id))) {
        return false;
      }
    }
    String title = shown.path("title").asString("");
    return switch (absent.size()) {
      case 0 ->
          title.equals("All members are up") && shown.path("senders").size() == withEvents.size();
      case 1 ->
          title.matches(
              "Member m%d is %s"
                  .formatted(
                      absent.getFirst(),
                      cluster.isAlive(absent.getFirst())
                          ? "(not following.*|behind)"
                          : "unavailable"));
      default -> title.equals("No quorum");
    };
  }

  private Map<Long, String> roles() {
    Map<Long, String> roles = new TreeMap<>();
    for (long id : cluster.ids()) {
      try {
        MemberStatus status = cluster.isAlive(id) ? status(id) : null;
        roles.put(
            id,
            status == null
                ? "unreachable"
                : status.getLeader() == 0 ? "waiting" : status.getRole());
      } catch (ClientException starting) {
        roles.put(id, "starting");
      }
    }
    return roles;
  }

  private MemberStatus status(long id) {
    return cluster.client(id).call(AdminRpc.STATUS, MemberStatusRequest.getDefaultInstance());
  }

  private long highestTerm() {
    return cluster.aliveIds().stream().mapToLong(id -> status(id).getTerm()).max().orElseThrow();
  }

  private void start(long id) throws IOException {
    cluster.start(id, "--enable-events=" + withEvents.contains(id));
  }

  /** Starts the command, and returns the URL that it prints. */
  private String serve(Launch balsa, boolean isSecure) throws IOException {
    String endpoints =
        cluster.members().stream()
            .map(member -> isSecure ? tlsUrl(member) : member.endpoint())
            .collect(Collectors.joining(","));
    List<String> line =
        new ArrayList<>(balsa.with("page", "--no-browser", "--endpoints", endpoints));
    line.add("--timeout=" + Await.TIMEOUT.toSeconds());
    if (isSecure) {
      line.addAll(List.of("--cacert=" + directory.resolve("ca.crt"), "--user=root:secret"));
    }
    Path output = directory.resolve("page.log");
    var process =
        cluster.spawn(
            new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(output.toFile()));
    Matcher url = Pattern.compile("The page is at (\\S+) ").matcher("");
    Await.until(
        "the page is served",
        () -> url.reset(Files.readString(output)).find() || !process.isAlive());
    assertThat(process.isAlive()).as(Files.readString(output)).isTrue();
    return url.group(1);
  }

  private void issueCertificates() throws IOException {
    Instant now = Instant.now();
    var ca = SelfSignedCa.create("test", now.minusSeconds(3600), now.plusSeconds(3600));
    ca.write(directory.resolve("ca.crt"));
    ca.issue("server", "", List.of("127.0.0.1")).write(directory, "server");
  }

  private String tlsUrl(LocalMember member) {
    return "https://127.0.0.1:" + tlsPorts.get((int) member.id() - 1);
  }

  private void addTlsPort(ProcessBuilder process, LocalMember member) {
    List<String> line = process.command();
    line.replaceAll(
        word -> word.startsWith("--listen-client") ? word + "," + tlsUrl(member) : word);
    line.add("--cert-file=" + directory.resolve("server.crt"));
    line.add("--key-file=" + directory.resolve("server.key"));
  }

  private void enableAuthentication() {
    auth("UserAdd", AuthUserAddRequest.newBuilder().setName("root").setPassword("secret"));
    auth("UserGrantRole", AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root"));
    auth("AuthEnable", Empty.newBuilder());
    cluster.ids().forEach(id -> cluster.client(id).login("root", "secret"));
  }

  private void auth(String method, Message.Builder request) {
    cluster
        .client(1)
        .call(
            Rpc.write("etcdserverpb.Auth/" + method, Empty.getDefaultInstance()), request.build());
  }
}
