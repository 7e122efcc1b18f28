package dev.balsa.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.cli.server.InProcessMember;
import dev.balsa.net.Security;
import dev.balsa.net.tls.TlsFiles;
import dev.balsa.net.tls.TlsRules;
import dev.balsa.server.ExitCode;
import dev.balsa.server.Server;
import dev.balsa.server.cluster.ClusterDescription;
import dev.balsa.server.cluster.MemberUrl;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests TLS end to end, from generating certificates to reading a key. */
class TlsCommandsTest {
  @TempDir Path directory;

  private String path(String name) {
    return directory.resolve("certificates").resolve(name).toString();
  }

  private Run cert() {
    return Run.of("cert", "--members", "1=a:1,2=b:1", "--cluster", "tls test", "--out", path(""));
  }

  private Server startServer(String name, String cluster, String peerUrl, int clientPort) {
    return InProcessMember.start(
        List.of(
            "--name=" + name,
            cluster,
            "--data-dir=" + directory.resolve(name),
            "--listen-peer-urls=" + peerUrl,
            "--listen-client-urls=https://127.0.0.1:" + clientPort,
            "--peer-cert-file=" + path("member-" + name + ".crt"),
            "--peer-key-file=" + path("member-" + name + ".key"),
            "--peer-trusted-ca-file=" + path("ca.crt"),
            "--peer-cert-allowed-cn=member",
            "--cert-file=" + path("member-" + name + ".crt"),
            "--key-file=" + path("member-" + name + ".key"),
            "--trusted-ca-file=" + path("ca.crt")));
  }

  private BalsaMember startEmbedded(int id, List<Integer> ports) {
    String name = path("member-" + id);
    return Balsa.builder()
        .clusterName("tls test")
        .members("127.0.0.1:" + ports.get(0), "127.0.0.1:" + ports.get(1))
        .id(id)
        .directory(directory.resolve("data-" + id))
        .requestTimeout(Await.LONG_TIMEOUT)
        .tls(Path.of(name + ".crt"), Path.of(name + ".key"), Path.of(path("ca.crt")))
        .start();
  }

  private void callPeerPort(String url, String name) throws IOException {
    TlsRules rules =
        new TlsRules(
            List.of(TlsRules.TLS_1_3), List.of(), TlsRules.PeerName.HOST, List.of(), List.of());
    TlsFiles files =
        new TlsFiles(
            Path.of(path(name + ".crt")),
            Path.of(path(name + ".key")),
            Path.of(path("ca.crt")),
            null,
            rules);
    ClusterDescription.fetch(
        MemberUrl.parse(url), new Security.Tls(files), (int) Await.TIMEOUT.toMillis());
  }

  private static Run etcd(List<String> options, String... more) {
    List<String> line = new ArrayList<>(List.of("etcd"));
    line.addAll(options);
    line.addAll(List.of(more));
    return Run.of(line.toArray(String[]::new));
  }

  @Test
  @SystemTest
  void embeddedMembersReplicateOverTls() {
    Run made = cert();
    assertThat(made.code()).as(made.err()).isZero();
    assertThat(made.out()).contains("balsa://tls%20test/member/1");
    List<Integer> ports = Ports.reserve(2);
    try (BalsaMember one = startEmbedded(1, ports);
        BalsaMember two = startEmbedded(2, ports)) {
      one.counter("hits").add(7);
      assertThat(two.counter("hits").get()).isEqualTo(7);
    }
  }

  @Test
  @SystemTest
  void serversWriteAndReadKeyOverTls() throws IOException {
    List<Integer> ports = Ports.reserve(4);
    String a = "https://127.0.0.1:" + ports.get(2);
    String b = "https://127.0.0.1:" + ports.get(3);
    String cluster = "--initial-cluster=a=" + a + ",b=" + b;
    Run made = Run.of("cert", cluster, "--out", path(""));
    assertThat(made.out()).as(made.err()).contains("--peer-cert-allowed-cn=member");
    String endpoint = "127.0.0.1:" + ports.get(1);
    try (Server _ = startServer("a", cluster, a, ports.get(0));
        Server _ = startServer("b", cluster, b, ports.get(1))) {
      String[] tls = {
        "--endpoints",
        endpoint,
        "--cacert",
        path("ca.crt"),
        "--cert",
        path("client.crt"),
        "--key",
        path("client.key")
      };
      Run put = Run.client(line("put", tls, "greeting", "hello"));
      assertThat(put.code()).as(put.err()).isZero();
      tls[1] = "https://" + endpoint;
      Run get = Run.client(line("get", tls, "greeting"));
      assertThat(get.out()).as(get.err()).contains("hello");

      callPeerPort(a, "member-b");
      assertThatIOException().isThrownBy(() -> callPeerPort(a, "client"));

      Run nameless = Run.client("get", "--endpoints", endpoint, "--cacert", path("ca.crt"), "a");
      assertThat(nameless.code()).isEqualTo(ExitCode.UNAVAILABLE.number());
      Run plain = Run.client("get", "--endpoints", endpoint, "greeting");
      assertThat(plain.code()).isEqualTo(ExitCode.UNAVAILABLE.number());
      Run status = Run.client("status", "--endpoints", endpoint);
      assertThat(List.of(nameless, plain, status))
          .allSatisfy(run -> assertThat(run.err()).contains("check --cacert, --cert and --key"));
      Run untrusting =
          Run.client(
              "get", "--endpoints", "localhost:" + ports.get(1), "--cert", path("client.crt"), "a");
      assertThat(untrusting.code()).isEqualTo(ExitCode.USAGE.number());
      assertThat(untrusting.err()).contains("--cert and --key require --cacert");
    }
  }

  @Test
  void httpsEndpointIsNeverUsedWithoutTls() {
    String url = "https://127.0.0.1:1";
    assertThat(
            List.of(
                Run.client("get", "--endpoints", url, "a"),
                Run.client("status", "--endpoints", url),
                Run.of("import", "--from", url, "--data-dir", path("new"))))
        .allSatisfy(run -> {
          assertThat(run.code()).isEqualTo(ExitCode.USAGE.number());
          assertThat(run.err()).contains(url + " requires --cacert");
        });
  }

  private static String[] line(String command, String[] options, String... rest) {
    List<String> line = new ArrayList<>(List.of(command));
    line.addAll(List.of(options));
    line.addAll(List.of(rest));
    return line.toArray(String[]::new);
  }

  @Test
  void neverOverwritesFilesAndRestrictsKeyPermissions() throws IOException {
    assertThat(cert().code()).isZero();
    String key = Files.readString(Path.of(path("member-1.key")));
    Run again = cert();
    assertThat(again.code()).isEqualTo(ExitCode.FAILED.number());
    assertThat(again.err()).contains("ca.crt already exists");
    assertThat(Files.readString(Path.of(path("member-1.key")))).isEqualTo(key);
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      assertThat(
              PosixFilePermissions.toString(
                  Files.getPosixFilePermissions(Path.of(path("member-1.key")))))
          .isEqualTo("rw-------");
    }
    Run forever = Run.of("cert", "--members", "1=a:1", "--out", path("x"), "--days", "0");
    assertThat(forever.code()).isEqualTo(ExitCode.USAGE.number());
    assertThat(forever.err()).contains("--days is 0; it must be from 1 to 3650");
  }

  @Test
  void rejectsIncompleteTlsOptions() throws IOException {
    List<String> options =
        List.of(
            "--data-dir=" + directory.resolve("data"),
            "--listen-peer-urls=http://127.0.0.1:0",
            "--listen-client-urls=https://127.0.0.1:0");
    assertThat(etcd(options, "--auto-tls", "--listen-peer-urls=https://127.0.0.1:0").err())
        .contains("TLS requires --peer-cert-file and --peer-key-file");
    assertThat(etcd(options, "--cert-file", "a").err())
        .contains("TLS requires --cert-file and --key-file");
    assertThat(etcd(options, "--client-cert-auth").err())
        .contains("--client-cert-auth requires --trusted-ca-file");
    assertThat(
            etcd(options, "--cert-file", "a", "--key-file", "b", "--tls-min-version", "SSL3").err())
        .contains("--tls-min-version is SSL3; it must be TLS1.2 or TLS1.3");
    Run missing = etcd(options, "--cert-file", "a", "--key-file", "b");
    assertThat(missing.code()).as(missing.err()).isEqualTo(2);
    assertThat(missing.err())
        .contains("cannot open a: no such file", "balsa faq certificates-cannot-be-used");
  }
}
