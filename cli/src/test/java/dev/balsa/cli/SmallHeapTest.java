package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.rpc.DeleteRangeRequest;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.RangeRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.faults.Launch;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.MemberCommand;
import dev.balsa.server.process.ExitCode;
import dev.balsa.testing.Await;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs a member process with a small heap. */
@SystemTest
class SmallHeapTest {
  /** Under ZGC with a small heap, an array of this length occupies 2 MiB. */
  private static final int VALUE_BYTES = 270_000;

  @TempDir Path directory;

  @Test
  void memberAtQuotaKeepsServingAndRestarts() throws Exception {
    try (LocalCluster cluster = start(64, "Serial", 15)) {
      EtcdClient client = cluster.client(1);
      int stored = fill(client);

      assertThat(stored).isBetween(50, 16 << 20);
      assertThat(get(client, key(0)).getCount()).isOne();
      rejectsAResponseThatIsLargerThanTheHeap(client);
      client.call(Rpc.DELETE_RANGE, DeleteRangeRequest.newBuilder().setKey(key(0)).build());
      put(client, 0);
      // Every value is replaced while snapshots retain the old ones.
      for (int i = 0; i < stored; i++) {
        put(client, i);
      }

      cluster.kill(1);
      cluster.start(1);
      cluster.awaitLeader();

      for (int i = 0; i < stored; i++) {
        assertThat(get(client, key(i)).getKvs(0).getValue()).isEqualTo(value(i));
      }
      assertThat(get(client, ByteString.copyFromUtf8("never")).getCount()).isZero();
      cluster.requireAlive();
    }
  }

  @Test
  void largeValuesFitUnderZgcAndASmallerHeapIsRejected() throws Exception {
    try (LocalCluster cluster = start(96, "Z", 24)) {
      assertThat((long) fill(cluster.client(1)) * VALUE_BYTES).isGreaterThan(23 << 20);
      cluster.kill(1);

      try (LocalCluster tooSmall = LocalCluster.of(cluster.members(), command(64, "Serial"))) {
        assertThat(tooSmall.start(1).awaitExit()).isEqualTo(ExitCode.USAGE.number());
      }
      assertThat(cluster.member(1).output())
          .content()
          .containsSubsequence("cannot run: the cluster's store is at least", "-Xmx");
    }
  }

  /** Writes until the store is full, and returns the number of keys. */
  private static int fill(EtcdClient client) {
    for (int stored = 0; ; stored++) {
      try {
        put(client, stored);
      } catch (ClientException full) {
        assertThat(full).hasMessageContaining("mvcc: database space exceeded");
        return stored;
      }
    }
  }

  /** Reads the whole store 127 times, in a transaction that also writes. */
  private static void rejectsAResponseThatIsLargerThanTheHeap(EtcdClient client) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    txn.addSuccessBuilder().getRequestDeleteRangeBuilder().setKey(ByteString.copyFromUtf8("never"));
    for (int i = 0; i < 127; i++) {
      txn.addSuccessBuilder()
          .getRequestRangeBuilder()
          .setKey(ByteString.copyFromUtf8("key/"))
          .setRangeEnd(ByteString.copyFromUtf8("key0"));
    }
    assertThatThrownBy(() -> client.call(Rpc.TXN, txn.build()))
        .isInstanceOf(ClientException.Rejected.class)
        .hasMessageContaining("response is too large");
  }

  private static void put(EtcdClient client, int i) {
    client.call(Rpc.PUT, PutRequest.newBuilder().setKey(key(i)).setValue(value(i)).build());
  }

  private static RangeResponse get(EtcdClient client, ByteString key) {
    return client.call(Rpc.RANGE, RangeRequest.newBuilder().setKey(key).build());
  }

  private static ByteString key(int i) {
    return ByteString.copyFromUtf8("key/" + i);
  }

  private static ByteString value(int i) {
    byte[] value = new byte[VALUE_BYTES];
    value[0] = (byte) i;
    value[VALUE_BYTES - 1] = (byte) (i >> 8);
    return ByteString.copyFrom(value);
  }

  private static MemberCommand command(int heapMib, String collector) {
    Launch java =
        Launch.java(
            Main.class,
            "-Xmx" + heapMib + "m",
            "-XX:+Use" + collector + "GC",
            "-XX:+ExitOnOutOfMemoryError");
    return MemberCommand.node(java.with("node"), "--snapshot-every=4MiB");
  }

  private LocalCluster start(int heapMib, String collector, int quotaMib)
      throws IOException, InterruptedException {
    LocalCluster cluster = LocalCluster.start(1, command(heapMib, collector), directory);
    Path log = cluster.member(1).output();
    Await.until(
        "the member logs its quota", () -> Files.readString(log).contains("store quota is "));
    assertThat(log).content().contains("store quota is " + quotaMib + " MiB;");
    return cluster;
  }
}
