package dev.balsa.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.server.TestServer;
import dev.balsa.server.TestSettings;
import dev.balsa.server.config.GrpcSettings;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests misbehaving gRPC clients by writing raw HTTP/2 frames. */
class GrpcFramesTest {
  private static final int REFUSED_STREAM = 7;

  @Test
  void acceptsAuthorityOfOldGoClients() throws IOException {
    try (TestServer served = new TestServer();
        RawHttp2 client = new RawHttp2(served)) {
      byte[] headers = RawHttp2.headers("KV/Put", "#initially=[127.0.0.1:2379;127.0.0.1:22379]");
      client.send(RawHttp2.HEADERS, RawHttp2.END_HEADERS, 1, headers);
      client.data(1, PutRequest.getDefaultInstance());
      assertThat(client.await(RawHttp2.HEADERS, 1).payload())
          .contains("etcdserver: key is not provided");
    }
  }

  /** CVE-2026-47244: this client never acknowledges the settings that announce the limit. */
  @Test
  void enforcesStreamLimitWithoutSettingsAck() throws IOException {
    GrpcSettings twoStreams = new GrpcSettings(2, 0, 0, 0);
    try (TestServer served = new TestServer(TestSettings.SERVER.with(twoStreams));
        RawHttp2 client = new RawHttp2(served)) {
      for (int stream : List.of(1, 3, 5)) {
        client.open(stream, "KV/Put");
      }
      client.data(5, PutRequest.getDefaultInstance());
      assertThat(client.await(RawHttp2.RST_STREAM, 5).number()).isEqualTo(REFUSED_STREAM);
    }
  }
}
