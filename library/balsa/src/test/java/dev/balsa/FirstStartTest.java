package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.balsa.internal.builder.EmbeddedMemberBuilder;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Which members it takes to form a new cluster. */
@SystemTest
@Execution(ExecutionMode.CONCURRENT)
@SuppressWarnings("try") // Some members only have to run.
class FirstStartTest {
  /** Is no loopback address, but keeps attempts to reach the third member on this machine. */
  private static final String OTHER_HOST = "0.0.0.0";

  private static final String LOOPBACK = "127.0.0.1";

  @TempDir Path directory;
  private final List<Integer> ports = Ports.reserve(3);

  private MemberBuilder member(MemberBuilder builder, String thirdHost, int id, String volume) {
    return builder
        .members(
            LOOPBACK + ":" + ports.get(0),
            LOOPBACK + ":" + ports.get(1),
            thirdHost + ":" + ports.get(2))
        .id(id)
        .requestTimeout(Await.LONG_TIMEOUT)
        .directory(directory.resolve(volume + id));
  }

  private MemberBuilder member(String thirdHost, int id) {
    return member(Balsa.builder(), thirdHost, id, "m");
  }

  /** Starts a member on a loopback address, with the rule for other addresses. */
  private BalsaMember start(int id, String volume) {
    var builder = new EmbeddedMemberBuilder(MemberConfig.at("localhost:1").formingWithAll());
    return member(builder, LOOPBACK, id, volume).start();
  }

  private static void assertWaitsForThird(BalsaMember member) throws InterruptedException {
    Await.until(
        "the member says for whom it waits",
        () -> member.status().problems().toString().contains("waiting for members [3]"));
    assertThat(member.waitUntilReady(Duration.ofSeconds(2))).isFalse();
  }

  @Test
  void emptyMajorityNeverReplacesTheCluster() throws Exception {
    try (BalsaMember one = start(1, "mounted")) {
      assertThat(one.status().problems().getFirst()).contains("waiting for members [2, 3]");
      try (var other = start(2, "mounted")) {
        assertWaitsForThird(one);
        try (BalsaMember three = start(3, "mounted")) {
          three.counter("invoices").set(4711);
          assertThat(one.counter("invoices").get()).isEqualTo(4711);
          Await.until("the member is healthy", () -> one.status().isHealthy());
        }
      }
    }
    try (var third = start(3, "mounted")) {
      try (BalsaMember one = start(1, "unmounted");
          var other = start(2, "unmounted")) {
        assertWaitsForThird(one);
      }
      try (BalsaMember one = start(1, "mounted")) {
        assertThat(one.counter("invoices").addAndGet(1)).isEqualTo(4712);
      }
    }
  }

  @Test
  void membersOnSeveralHostsWaitForAllUnlessAMajorityIsAllowed() throws Exception {
    try (BalsaMember one = member(OTHER_HOST, 1).start();
        var other = member(OTHER_HOST, 2).start()) {
      assertWaitsForThird(one);
    }
    try (BalsaMember one = member(OTHER_HOST, 1).formWithMajority().start();
        var other = member(OTHER_HOST, 2).formWithMajority().start()) {
      one.counter("c").set(1);
    }
    try (BalsaMember one = member(OTHER_HOST, 1).start();
        var other = member(OTHER_HOST, 2).start()) {
      assertThat(one.counter("c").get()).isEqualTo(1);
    }
  }

  @Test
  void majorityFormsAClusterOnLoopbackAddressesAndTheLastMemberJoinsIt() {
    try (BalsaMember one = member(LOOPBACK, 1).start();
        var other = member(LOOPBACK, 2).start()) {
      one.counter("c").set(1);
    }
    try (var first = start(1, "m");
        BalsaMember three = start(3, "m")) {
      assertThat(three.counter("c").get()).isEqualTo(1);
    }
  }

  @Test
  void majorityContradictsRejoining() {
    assertThatIllegalStateException()
        .isThrownBy(member(OTHER_HOST, 1).rejoin().formWithMajority()::start)
        .withMessageContaining("formWithMajority()");
  }
}
