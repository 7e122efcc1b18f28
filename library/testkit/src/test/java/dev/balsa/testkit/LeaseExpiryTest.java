package dev.balsa.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.testing.FaultsTest;
import java.time.Duration;
import org.junit.jupiter.api.Test;

@BalsaTest
@FaultsTest
class LeaseExpiryTest {
  @Test
  void newLeaderNeitherShortensNorRestartsLease(TestCluster cluster) {
    int first = cluster.leader();
    Store other = ((EmbeddedMember) cluster.member(first % 3 + 1)).store();
    var granted =
        ((EmbeddedMember) cluster.member(first))
            .raftNode()
            .propose(Commands.encode(new LeaseGrantRequest(7, 60), StoreLimits.DEFAULT));
    cluster.advance(Duration.ofSeconds(30));
    assertThat(granted).isCompleted();
    cluster.kill(first);
    cluster.advance(Duration.ofSeconds(30));
    assertThat(other.view().leases().get(7)).isNotNull();
    cluster.advance(Duration.ofSeconds(10));
    assertThat(other.view().leases().get(7)).isNull();
    long applied = other.appliedIndex();
    cluster.advance(Duration.ofSeconds(10));
    assertThat(other.appliedIndex())
        .as("ticks stop after the last lease expires")
        .isEqualTo(applied);
  }
}
