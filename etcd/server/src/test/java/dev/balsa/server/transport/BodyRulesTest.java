package dev.balsa.server.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.server.RawHttp;
import dev.balsa.server.Served;
import org.junit.jupiter.api.Test;

class BodyRulesTest {
  @Test
  void rejectsCompressedBody() {
    try (Served served = new Served();
        RawHttp http = served.connect()) {
      http.send(
          RawHttp.request("POST", "/v3/kv/range", "{\"key\":\"YQ==\"}")
              .replace("Host:", "Content-Encoding: gzip\r\nHost:"));
      RawHttp.Reply refused = http.receive();
      assertThat(refused.status()).isEqualTo(415);
      assertThat(refused.body()).contains("Content-Encoding gzip is not supported");
      assertThat(http.post("/v3/kv/range", "{\"key\":\"YQ==\"}").status()).isEqualTo(200);
    }
  }
}
