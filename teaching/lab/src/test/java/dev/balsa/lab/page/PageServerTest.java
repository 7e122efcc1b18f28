package dev.balsa.lab.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.net.BindException;
import java.net.InetAddress;
import java.net.Socket;
import org.junit.jupiter.api.Test;

/** Tests that only local browsers can access the page. */
class PageServerTest {
  private static final byte[] PAGE = "<!doctype html>é".getBytes(UTF_8);

  @Test
  void acceptsOnlyLoopbackHostNames() throws IOException {
    try (PageServer server = new PageServer(PAGE, 0, null)) {
      int port = server.address().getPort();
      assertThat(request(port, "GET / HTTP/1.1\r\nHost: 127.0.0.1:" + port))
          .startsWith("HTTP/1.1 200")
          .containsIgnoringCase("x-content-type-options: nosniff")
          .contains("frame-ancestors 'none'")
          .endsWith("<!doctype html>é");
      assertThat(request(port, "GET / HTTP/1.1\r\nHost: localhost:" + port)).contains(" 200 ");
      assertThat(request(port, "GET / HTTP/1.1\r\nHost: evil.example:" + port))
          .startsWith("HTTP/1.1 421")
          .doesNotContain("doctype");
      assertThat(request(port, "POST / HTTP/1.1\r\nHost: localhost")).startsWith("HTTP/1.1 405");
      assertThat(request(port, "GET /etc HTTP/1.1\r\nHost: localhost")).startsWith("HTTP/1.1 404");
      assertThatThrownBy(() -> new PageServer(PAGE, port, null)).isInstanceOf(BindException.class);
    }
  }

  private static String request(int port, String head) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.getOutputStream().write((head + "\r\nConnection: close\r\n\r\n").getBytes(UTF_8));
      InputStream in = socket.getInputStream();
      return new String(in.readAllBytes(), UTF_8);
    }
  }

  @Test
  void eventsAndActionsRequireKey() throws IOException {
    String lines = "{\"kind\":\"recording\"}\n";
    try (PageServer server = new PageServer(PAGE, 0, new PageServer.Source.Recorded(lines))) {
      int port = server.address().getPort();
      String key = server.address().getFragment().substring("key=".length());
      assertThat(key).hasSizeGreaterThanOrEqualTo(32);
      String get = "GET /events HTTP/1.1\r\nHost: localhost\r\nX-Balsa-Key: ";
      assertThat(request(port, get + key)).startsWith("HTTP/1.1 200").endsWith("recording\"}\n");
      assertThat(request(port, get + "other"))
          .startsWith("HTTP/1.1 403")
          .doesNotContain("recording");
      assertThat(request(port, "GET /events HTTP/1.1\r\nHost: localhost"))
          .startsWith("HTTP/1.1 403");
      assertThat(request(port, "GET /events HTTP/1.1\r\nHost: evil.example\r\nX-Balsa-Key: " + key))
          .startsWith("HTTP/1.1 421");
      assertThat(request(port, get + key + "\r\nOrigin: http://evil.example"))
          .startsWith("HTTP/1.1 403")
          .doesNotContain("recording");
      assertThat(request(port, get + key + "\r\nOrigin: http://localhost")).contains(" 200 ");
      assertThat(request(port, "POST /act HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0"))
          .startsWith("HTTP/1.1 403");
      assertThat(
              request(
                  port,
                  "POST /act HTTP/1.1\r\nHost: localhost\r\nContent-Length: 0\r\nX-Balsa-Key: "
                      + key))
          .startsWith("HTTP/1.1 403")
          .contains("is read-only");
    }
  }
}
