package dev.balsa.server.watch;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.WatchCreateRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.server.EtcdCalls;
import dev.balsa.server.TestServer;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class WatchLoopTest {
  /** This thread applies the writes, so they arrive at any point of the event loop's steps. */
  @Test
  @FaultsTest
  void everyBurstOfWritesIsDeliveredWithoutALaterWriteOrATimer() {
    SplittableRandom random = new SplittableRandom(Seeds.FIRST);
    PutRequest put = PutRequest.of(Bytes.utf8("k"), Bytes.EMPTY);
    try (TestServer served = new TestServer();
        EtcdCalls client = new EtcdCalls(served.address())) {
      var watch = client.watch(WatchCreateRequest.newBuilder().setKey(copyFromUtf8("k")));
      for (int burst = 0; burst < 100; burst++) {
        int writes = random.nextInt(1, 20);
        for (int i = 0; i < writes; i++) {
          served.cluster.await(served.local.propose(put));
        }
        int events = 0;
        while (events < writes) {
          events += EtcdCalls.next(watch).getEventsCount();
        }
        assertThat(events).isEqualTo(writes);
      }
    }
  }
}
