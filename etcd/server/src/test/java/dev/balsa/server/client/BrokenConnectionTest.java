package dev.balsa.server.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.server.TestSettings;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Servers that do not treat a connection as they should. */
class BrokenConnectionTest {
  private static final PutRequest PUT = PutRequest.of(Bytes.utf8("a"), Bytes.utf8("1"));
  private static final String OK =
      "HTTP/1.1 200 OK\r\nContent-Length: 30\r\n\r\n{\"header\":{\"cluster_id\":\"1\"} }";

  /** What a server does with a connection, once the head of a request has come. */
  private interface Behaviour {
    void serve(Socket client, OutputStream out) throws IOException;
  }

  /** A server with one behaviour for all requests. */
  private static final class Server implements AutoCloseable {
    private final ServerSocket socket = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final AtomicInteger requests = new AtomicInteger();

    Server(Behaviour behaviour) throws IOException {
      Thread.ofPlatform().daemon().start(() -> accept(behaviour));
    }

    private void accept(Behaviour behaviour) {
      while (!socket.isClosed()) {
        try (Socket connection = socket.accept()) {
          while (skipHead(connection.getInputStream())) {
            requests.incrementAndGet();
            behaviour.serve(connection, connection.getOutputStream());
          }
        } catch (IOException gone) {
          // The behaviour closed the connection, or the test is over.
        }
      }
    }

    private static boolean skipHead(InputStream in) throws IOException {
      int ends = 0;
      while (ends < 4) {
        int octet = in.read();
        if (octet < 0) {
          return false;
        }
        ends = octet == '\r' || octet == '\n' ? ends + 1 : 0;
      }
      return true;
    }

    GatewayClient client() {
      return new GatewayClient(
          List.of((InetSocketAddress) socket.getLocalSocketAddress()), TestSettings.CLIENT);
    }

    @Override
    public void close() throws IOException {
      socket.close();
    }
  }

  private static void write(OutputStream out, String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.US_ASCII));
  }

  @Test
  void aRefusalThatComesBeforeTheWholeRequestWasSentIsHeard() throws Exception {
    Behaviour early =
        (client, out) -> {
          write(
              out,
              "HTTP/1.1 413 Too Large\r\nConnection: close\r\nContent-Length: 8\r\n\r\ntoo long");
          throw new IOException("closes the connection");
        };
    try (Server server = new Server(early);
        GatewayClient asking = server.client()) {
      PutRequest large = PutRequest.of(Bytes.utf8("a"), Bytes.wrap(new byte[20 << 20]));
      assertThatExceptionOfType(GatewayException.Refused.class)
          .isThrownBy(() -> asking.put(large))
          .withMessage("HTTP status 413: too long");
    }
  }

  @Test
  void aWriteWhoseConnectionBreaksIsNotSentAgain() throws Exception {
    AtomicInteger served = new AtomicInteger();
    Behaviour everySecondBreaks =
        (client, out) -> {
          assertThat(client.getInputStream().readNBytes(29)).hasSize(29);
          if (served.incrementAndGet() % 2 == 0) {
            throw new IOException("closes the connection");
          }
          write(out, OK);
        };
    try (Server server = new Server(everySecondBreaks);
        GatewayClient asking = server.client()) {
      asking.put(PUT);
      assertThatExceptionOfType(GatewayException.Unknown.class)
          .isThrownBy(() -> asking.put(PUT))
          .withMessageContaining("it may have been applied")
          .matches(unknown -> !unknown.answered());
      asking.put(PUT);
      assertThat(server.requests).hasValue(3);
    }
  }

  @Test
  @SystemTest
  void anAnswerThatDripsEndsWithTheTimeForTheRequest() throws Exception {
    Behaviour dripping =
        (client, out) -> {
          write(out, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n5;");
          client.setSoTimeout(20);
          while (true) {
            write(out, "x");
            try {
              if (client.getInputStream().read() < 0) {
                throw new IOException("the client has closed the connection");
              }
            } catch (SocketTimeoutException waiting) {
              // It still waits for the rest of the answer.
            }
          }
        };
    try (Server server = new Server(dripping);
        GatewayClient asking = server.client()) {
      ClientSettings hasty =
          new ClientSettings(
              TestSettings.LONG_MILLIS, TestSettings.PAUSE_TOLERANT_MILLIS, 1 << 20, true);
      assertThatExceptionOfType(GatewayException.NotDone.class)
          .isThrownBy(() -> asking.with(hasty).range(RangeRequest.of(Bytes.utf8("a"))))
          .withMessageContaining("no answer in time");
    }
  }
}
