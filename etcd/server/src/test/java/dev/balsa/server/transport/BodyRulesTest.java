package dev.balsa.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.server.RawHttp;
import dev.balsa.server.TestServer;
import org.junit.jupiter.api.Test;

class BodyRulesTest {
  @Test
  void rejectsCompressedBody() {
    try (TestServer served = new TestServer();
        RawHttp http = served.connect()) {
      http.send(
          RawHttp.request("POST", "/v3/kv/range", "{\"key\":\"YQ==\"}")
              .replace("Host:", "Content-Encoding: gzip\r\nHost:"));
      RawHttp.Reply rejected = http.receive();
      assertThat(rejected.status()).isEqualTo(415);
      assertThat(rejected.body()).contains("Content-Encoding gzip is not supported");
      assertThat(http.post("/v3/kv/range", "{\"key\":\"YQ==\"}").status()).isEqualTo(200);
    }
  }
}
