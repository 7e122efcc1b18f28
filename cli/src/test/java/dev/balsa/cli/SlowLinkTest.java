package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.faults.Launch;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.MemberCommand;
import dev.balsa.testing.Await;
import dev.balsa.testing.RateLimitingProxy;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs three server processes, the third behind a 40 Mbit/s link. */
@SystemTest
class SlowLinkTest {
  private static final long LINK_BYTES_PER_SECOND = 40_000_000 / 8;
  private static final int VALUES = 100;
  private static final int VALUE_BYTES = 200_000;
  private static final long MISSED_BYTES = (long) VALUES * VALUE_BYTES;
  private static final long MAX_SENT_BYTES = MISSED_BYTES * 13 / 10;

  @TempDir Path directory;

  @Test
  void followerCatchesUpWithoutDuplicateEntries() throws Exception {
    MemberCommand command =
        MemberCommand.etcd(
            Launch.java(Main.class, "-Xmx384m").with("etcd"), "--election-timeout=3000");
    try (LocalCluster direct = LocalCluster.create(3, command, directory);
        var link = new RateLimitingProxy(direct.member(3).peerPort(), LINK_BYTES_PER_SECOND);
        LocalCluster cluster =
            LocalCluster.of(
                List.of(
                    direct.member(1),
                    direct.member(2),
                    direct.member(3).withAdvertisedPort(link.port())),
                command)) {
      cluster.start(1);
      cluster.start(2);
      write(cluster.client(cluster.awaitLeader()));

      cluster.start(3);
      // A member is ready after its first linearizable read, which needs all committed entries.
      Await.until(
          "it has caught up", () -> isReady(cluster) || link.forwardedBytes() > MAX_SENT_BYTES);

      System.out.println("sent " + link.forwardedBytes() + " bytes for " + MISSED_BYTES);
      assertThat(link.forwardedBytes()).isBetween(MISSED_BYTES, MAX_SENT_BYTES);
    }
  }

  private static void write(EtcdClient client) {
    Random random = new Random(1);
    for (int i = 0; i < VALUES; i++) {
      byte[] value = new byte[VALUE_BYTES];
      random.nextBytes(value);
      ByteString key = ByteString.copyFromUtf8("key " + i);
      client.call(
          Rpc.PUT,
          PutRequest.newBuilder().setKey(key).setValue(ByteString.copyFrom(value)).build());
    }
  }

  private static boolean isReady(LocalCluster cluster) throws IOException {
    cluster.requireAlive();
    return Files.readString(cluster.member(3).output()).contains("ready to serve client requests");
  }
}
