package dev.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.cli.Fixture;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.CompactionRequest;
import dev.balsa.etcd.rpc.StatusRequest;
import dev.balsa.etcd.rpc.StatusResponse;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreSizeTest {
  @Test
  @SystemTest
  void statusCountsCompactedDataThatIsInTablesUpToNinetyPercentOfTheQuota(@TempDir Path directory) {
    try (Fixture member =
            Fixture.start(directory, "--store-memory-bytes=0", "--quota-backend-bytes=1100000");
        EtcdClient client =
            new EtcdClient(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), member.ports.get(1)))) {
      member.run("put", "a", "v".repeat(1_000_000));
      assertThat(member.run("snapshot").code()).isZero();
      member.run("del", "a");
      member.run("put", "b", "v");
      long revision = status(client).getHeader().getRevision();
      client.call(Rpc.COMPACT, CompactionRequest.newBuilder().setRevision(revision).build());

      assertThat(status(client).getDbSizeInUse()).isLessThan(1000);
      Await.until("the size includes the table", () -> status(client).getDbSize() == 990_000);
    }
  }

  private static StatusResponse status(EtcdClient client) {
    return client.call(Rpc.STATUS, StatusRequest.getDefaultInstance());
  }
}
