package dev.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Configuration;
import dev.balsa.core.Configuration.Address;
import dev.balsa.log.directory.MemberId;
import dev.balsa.server.cluster.ClusterDescription;
import dev.balsa.testing.Seeds;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ExistingClusterTest {
  private static final long ID = MemberId.successor(3, new Random(Seeds.FIRST)::nextLong);

  @Test
  void emptyDirectoryAdoptsTheIdOfAnAddedMemberButNeverThatOfAVoter() {
    assertThat(startsAs(List.of(1L), List.of(1L, ID))).isEqualTo(ID);
    assertThat(startsAs(List.of(1L, ID), List.of())).isEqualTo(3);
  }

  private static long startsAs(List<Long> voters, List<Long> next) {
    var addresses = List.of(new Address(1, "a:1"), new Address(ID, "c:1"));
    var members = new Configuration(voters, List.of(), List.of(), next, addresses);
    var cluster = new ClusterDescription(1, 1, 1, members, List.of(), List.of(1L));
    return ExistingCluster.identity(cluster, ID, true).id();
  }
}
