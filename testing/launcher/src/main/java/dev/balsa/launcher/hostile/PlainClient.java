package dev.balsa.launcher.hostile;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Base64;
import java.util.Locale;

/** A client as a stranger would write it: JSON over one connection that stays open. */
final class PlainClient implements AutoCloseable {
  private static final int TIMEOUT_MILLIS = 30_000;

  private final Socket socket;
  private final InputStream in;

  /** Connects to a client port of this machine. */
  PlainClient(int port) throws IOException {
    socket = new Socket(InetAddress.getLoopbackAddress(), port);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    in = new BufferedInputStream(socket.getInputStream());
  }

  /** An answer. */
  record Reply(int status, String body) {
    boolean isDone() {
      return status == 200;
    }
  }

  Reply put(String key, String value) throws IOException {
    return ask(
        "POST",
        "/v3/kv/put",
        "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(coded(key), coded(value)));
  }

  /** Reads one key; its value stands in the answer in base64. */
  Reply get(String key) throws IOException {
    return ask("POST", "/v3/kv/range", "{\"key\":\"%s\"}".formatted(coded(key)));
  }

  Reply delete(String key) throws IOException {
    return ask("POST", "/v3/kv/deleterange", "{\"key\":\"%s\"}".formatted(coded(key)));
  }

  /** The number of keys that begin with a text that ends in a slash. */
  long count(String prefix) throws IOException {
    String end = prefix.substring(0, prefix.length() - 1) + "0"; // the character after the slash
    String body =
        "{\"key\":\"%s\",\"range_end\":\"%s\",\"count_only\":true}"
            .formatted(coded(prefix), coded(end));
    Reply reply = ask("POST", "/v3/kv/range", body);
    if (!reply.isDone()) {
      throw new IOException("cannot count: " + reply);
    }
    return Long.parseLong(reply.body().replaceAll("(?s).*\"count\":\\s*\"?(\\d+).*", "$1"));
  }

  boolean isReady() throws IOException {
    return ask("GET", "/readyz", "").isDone();
  }

  static String coded(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  private Reply ask(String method, String path, String body) throws IOException {
    byte[] bytes = body.getBytes(UTF_8);
    String head =
        "%s %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n"
            .formatted(method, path, bytes.length);
    socket.getOutputStream().write(head.getBytes(UTF_8));
    socket.getOutputStream().write(bytes);
    int status = Integer.parseInt(line().split(" ", 3)[1]);
    int length = 0;
    for (String header = line(); !header.isEmpty(); header = line()) {
      String lower = header.toLowerCase(Locale.ROOT);
      if (lower.startsWith("content-length:")) {
        length = Integer.parseInt(header.substring("content-length:".length()).strip());
      }
    }
    return new Reply(status, new String(in.readNBytes(length), UTF_8).strip());
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int c = in.read(); c != '\n'; c = in.read()) {
      if (c < 0) {
        throw new EOFException("the member closed the connection");
      }
      line.append((char) c);
    }
    return line.toString().stripTrailing();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
