package dev.balsa.cli.simulate;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.cli.Main;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.faults.Launch;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.MemberCommand;
import dev.balsa.faults.workload.TextRequests;
import dev.balsa.testing.SystemTest;
import dev.balsa.testing.TestConfiguration;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** If the proxies let traffic through, {@code check-faults} would pass without a partition. */
@SystemTest
class PartitionTest {
  @Test
  void partitionedLeaderStepsDownUntilHealed(@TempDir Path directory) throws Exception {
    MemberCommand command =
        MemberCommand.etcd(
            Launch.java(Main.class).with("etcd"),
            TestConfiguration.CURRENT.storeFlags(),
            (_, _) -> {});
    try (LocalCluster cluster = LocalCluster.createWithProxies(2, command, directory)) {
      cluster.startAll();
      long leader = cluster.awaitLeader();

      cluster.isolate(leader);
      assertThatThrownBy(
              () -> cluster.client(leader).call(Rpc.PUT, TextRequests.put("key", "value")))
          .isInstanceOf(ClientException.class);
      cluster.await("no member leads", () -> cluster.leader().isEmpty());

      cluster.healPartitions();
      cluster.awaitLeader();
    }
  }
}
