package dev.balsa.cli.launcher;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Serves one archive on loopback. The first segment of the request path selects a behavior. */
final class JdkMirror implements AutoCloseable {
  final List<String> requests = new CopyOnWriteArrayList<>();

  /** Opens when a request for {@code /stalled} has received half of the archive. */
  final CountDownLatch stalled = new CountDownLatch(1);

  /** Lets that request complete. */
  final CountDownLatch resume = new CountDownLatch(1);

  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final HttpServer server;
  private final byte[] archive;

  JdkMirror(byte[] archive) throws IOException {
    this.archive = archive.clone();
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    server.setExecutor(threads);
    server.createContext("/", this::serve);
    server.start();
  }

  String url(String path) {
    return "http://127.0.0.1:" + server.getAddress().getPort() + path;
  }

  private void serve(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath();
    requests.add(path);
    try (exchange) {
      switch (path.substring(1).replaceFirst("/.*", "")) {
        case "missing" -> exchange.sendResponseHeaders(404, -1);
        case "releases" -> {
          // GitHub redirects release downloads, too.
          exchange.getResponseHeaders().add("Location", url("/storage"));
          exchange.sendResponseHeaders(302, -1);
        }
        case "truncated" -> sendFirstHalf(exchange);
        case "stalled" -> {
          sendFirstHalf(exchange);
          stalled.countDown();
          resume.await();
          sendSecondHalf(exchange);
        }
        default -> {
          sendFirstHalf(exchange);
          sendSecondHalf(exchange);
        }
      }
    } catch (InterruptedException closed) {
      Thread.currentThread().interrupt();
    }
  }

  private void sendFirstHalf(HttpExchange exchange) throws IOException {
    exchange.sendResponseHeaders(200, archive.length);
    exchange.getResponseBody().write(archive, 0, archive.length / 2);
    exchange.getResponseBody().flush();
  }

  private void sendSecondHalf(HttpExchange exchange) throws IOException {
    int half = archive.length / 2;
    exchange.getResponseBody().write(archive, half, archive.length - half);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    server.stop(0);
  }
}
