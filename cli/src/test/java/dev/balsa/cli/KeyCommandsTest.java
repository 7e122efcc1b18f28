package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.cli.client.KeyValueFormat;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads and writes keys through the client port of a real member. */
@SystemTest
class KeyCommandsTest {
  @TempDir static Path directory;
  private static Fixture fixture;

  @BeforeAll
  static void start() throws IOException {
    fixture = Fixture.start(directory.resolve("data"));
  }

  @AfterAll
  static void stop() {
    fixture.close();
  }

  @Test
  void putsGetsAndDeletesKey() {
    assertThat(fixture.run("put", "greeting", "hello wörld")).isEqualTo(new Run(0, "OK\n", ""));
    assertThat(fixture.run("get", "greeting")).isEqualTo(new Run(0, "hello wörld\n", ""));
    assertThat(fixture.run("del", "greeting")).isEqualTo(new Run(0, "1\n", ""));
    assertThat(fixture.run("del", "greeting")).isEqualTo(new Run(0, "0\n", ""));
    Run missing = fixture.run("get", "greeting");
    assertThat(missing.code()).isEqualTo(1);
    assertThat(missing.err())
        .isEqualTo("balsa: There is no key 'greeting'.\nMore: balsa faq key-not-found\n");
  }

  @Test
  void prefixPrintsKeysAndValues() {
    fixture.run("put", "p/1", "one");
    fixture.run("put", "p/2", "two");
    assertThat(fixture.run("get", "--prefix", "p/").out()).isEqualTo("p/1\tone\np/2\ttwo\n");
    assertThat(fixture.run("get", "--prefix", "p/x")).isEqualTo(new Run(0, "", ""));
    assertThat(fixture.run("del", "--prefix", "p/").out()).isEqualTo("2\n");
  }

  @Test
  void jsonIncludesAllFields() {
    assertThat(fixture.run("put", "--json", "j", "\"v\"").out())
        .matches("\\{\"revision\":\\d+,\"term\":\\d+\\}\n");
    assertThat(fixture.run("get", "--json", "j").out())
        .matches(
            "\\{\"key\":\"j\",\"value\":\"\\\\\"v\\\\\"\",\"createRevision\":\\d+,"
                + "\"modRevision\":\\d+,\"version\":1\\}\n");
    assertThat(fixture.run("get", "--json", "--serializable", "j").out())
        .matches(".*\"appliedIndex\":\\d+,\"behindEntries\":0,\"ageMillis\":0\\}\n");
    assertThat(fixture.run("del", "--json", "j").out())
        .matches("\\{\"deleted\":1,\"revision\":\\d+\\}\n");
  }

  @Test
  void serializableReadReportsStaleness() {
    fixture.run("put", "old", "v");
    Run run = fixture.run("get", "--serializable", "old");
    assertThat(run.code()).isZero();
    assertThat(run.out()).isEqualTo("v\n");
    assertThat(run.err())
        .matches(
            "May be stale: this member had applied up to entry \\d+ "
                + "and last had contact with the leader 0 ms ago.\n");
  }

  @Test
  void binaryValueIsPrintedAsBase64() {
    assertThat(KeyValueFormat.text(dev.balsa.core.Bytes.wrap(new byte[] {(byte) 0xff, 1})))
        .isEqualTo("base64:/wE=");
  }

  @Test
  void rejectedRequestExitsWith1AndReportsReason() {
    Run run = fixture.run("put", "", "v");
    assertThat(run.code()).isEqualTo(1);
    assertThat(run.err())
        .contains("Rejected: key is not provided.", "balsa faq the-request-was-rejected");
  }

  @Test
  void statusListsReachableAndUnreachableMembers() throws IOException {
    String silent = "127.0.0.1:" + Ports.reserve();
    fixture.run("put", "s", "v");
    Run run = Run.client("status", "--endpoints", fixture.endpoint() + "," + silent);
    assertThat(run.code()).as(run.err()).isZero();
    assertThat(run.out().lines())
        .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(80))
        .satisfiesExactly(
            heading -> assertThat(heading).startsWith("ENDPOINT         MEMBER"),
            leader -> assertThat(leader).matches(fixture.endpoint() + "  1 +leader +1 +1 .*"),
            other -> assertThat(other).matches(silent + "  - +\\p{L}.+"),
            gap -> assertThat(gap).isEmpty(),
            heading -> assertThat(heading).startsWith("ENDPOINT").endsWith("HEARD"),
            leader -> assertThat(leader).matches(fixture.endpoint() + " .* 0 ms ago"));
    String url = "http://" + fixture.endpoint() + "/";
    assertThat(Run.client("status", "--endpoints", url).out()).contains(fixture.endpoint());
    Run json = Run.client("status", "--json", "--endpoints", fixture.endpoint() + "," + silent);
    assertThat(json.out().lines())
        .satisfiesExactly(
            one ->
                assertThat(one)
                    .contains("\"endpoint\":\"" + fixture.endpoint(), "\"role\":\"leader\""),
            two -> assertThat(two).startsWith("{\"endpoint\":\"" + silent + "\",\"error\":\""));
  }

  @Test
  void unreachableEndpointExitsWith7() throws IOException {
    String silent = "127.0.0.1:" + Ports.reserve();
    for (String[] line :
        new String[][] {
          {"get", "--endpoints", silent, "x"},
          {"put", "--endpoints", silent, "x", "y"},
          {"del", "--endpoints", silent, "x"},
          {"status", "--endpoints", silent}
        }) {
      Run run = Run.of(line);
      assertThat(run.code()).as(run.err()).isEqualTo(7);
      assertThat(run.err())
          .matches("(?s)balsa: (No member responds|The request was not executed).*")
          .endsWith("More: balsa faq the-cluster-is-unavailable\n");
    }
  }

  @Test
  void writeWithLostResponseExitsWithUnknown() throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      Thread cutter = Thread.ofPlatform().daemon().start(() -> closeAfterFirstRequest(server));
      Run run =
          Run.client("put", "--endpoints", "127.0.0.1:" + server.getLocalPort(), "key", "value");
      cutter.join();
      assertThat(run.code()).isEqualTo(8);
      assertThat(run.err())
          .contains("More: balsa faq the-outcome-is-unknown")
          .doesNotContain("\tat ");
    }
  }

  /** Opens an HTTP/2 connection with an empty SETTINGS frame, and reads up to the first DATA. */
  private static void closeAfterFirstRequest(ServerSocket server) {
    try (Socket client = server.accept()) {
      client.getOutputStream().write(new byte[] {0, 0, 0, 4, 0, 0, 0, 0, 0});
      DataInputStream in = new DataInputStream(client.getInputStream());
      in.skipNBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".length());
      int lengthAndType;
      do {
        lengthAndType = in.readInt();
        in.skipNBytes(5 + (lengthAndType >>> 8));
      } while ((lengthAndType & 0xff) != 0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void argumentThatNamesAFileStaysText() throws IOException {
    Path file = Files.writeString(directory.resolve("asha"), "content");
    for (String text : List.of("@" + file, "@@x", "${user.home}$$")) {
      assertThat(fixture.run("put", text, text).code()).isZero();
      assertThat(fixture.run("get", "--prefix", text).out()).isEqualTo(text + "\t" + text + "\n");
    }
  }
}
