package dev.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.net.tls.TlsRules;
import dev.balsa.net.tls.TlsSockets;
import dev.balsa.server.TextClient;
import dev.balsa.server.cluster.MemberUrl;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.Ports;
import dev.balsa.testing.Seeds;
import dev.balsa.testing.SystemTest;
import dev.balsa.testing.TestConfiguration;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Restarts a member that has the chart's flags for TLS, and authentication, with drawn subsets of
 * other flags. Clients must see the effect of exactly those that are set. {@link
 * FlagIndependenceTest} covers all flags, but only as far as the configuration.
 */
@SystemTest
@CampaignPart("models")
class FlagCombinationsTest {
  private final List<Integer> metricsPorts = Ports.reserve(2);
  private EtcdFixture member;
  private TextClient root;

  @TempDir Path directory;

  static LongStream seeds() {
    return Seeds.take(Effort.choose(1, 1, 16));
  }

  /**
   * Returns a test for the effect of each flag, in which {@code ~} is the path of the directory and
   * a slash.
   */
  private Map<String, Callable<Boolean>> effects() {
    String client = "https://127.0.0.1:" + member.clientPort;
    List<String> metrics =
        List.of(
            "http://127.0.0.1:" + metricsPorts.get(0), "https://127.0.0.1:" + metricsPorts.get(1));
    Map<String, Callable<Boolean>> effects = new LinkedHashMap<>();
    effects.put("--client-crl-file=~crl", () -> get(client + "/version", "revoked").isEmpty());
    effects.put(
        "--client-cert-allowed-hostname=x,127.0.0.1",
        () -> get(client + "/version", "far").isEmpty());
    effects.put("--peer-crl-file=~crl", () -> !admitsPeer("revoked"));
    effects.put("--peer-cert-allowed-cn=root,far,revoked,forged", () -> !admitsPeer("other"));
    effects.put("--peer-skip-client-san-verification", () -> admitsPeer("far"));
    effects.put(
        "--listen-metrics-urls=" + String.join(",", metrics),
        () -> metrics.stream().allMatch(url -> get(url + "/readyz", "root").startsWith("ok")));
    effects.put(
        "--metrics=extensive",
        () -> get(client + "/metrics", "root").contains("grpc_server_handling_seconds"));
    effects.put(
        "--max-txn-ops=2",
        () ->
            fails(
                "KV/Txn",
                "success{request_txn{" + "success{request_range{key:'k'}}".repeat(3) + "}}"));
    effects.put(
        "--max-request-bytes=70000",
        () -> fails("KV/Put", "key:'k' value:'" + "v".repeat(80_000) + "'"));
    effects.put(
        "--auth-token=jwt,sign-method=HS256,priv-key=~root.key,ttl=1h",
        () -> logIn().split("\\.", -1).length == 3);
    effects.put(
        "--quota-backend-bytes=33MiB",
        () -> root.callOk("Maintenance/Status", "").number("dbSizeQuota") == 33 << 20);
    effects.put(
        "--advertise-client-urls=https://a:1,https://b:2",
        () ->
            root.callOk("Cluster/MemberList", "linearizable:true")
                .fields()
                .containsValue("https://b:2"));
    return effects;
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void eachFlagHasItsEffectAmongOthers(long seed) throws Exception {
    member = EtcdFixture.of(directory, 1).getFirst();
    member.peerScheme = "https";
    writeCertificates();
    List<String> all = List.copyOf(effects().keySet());
    List<String> some = Seeds.subset(new SplittableRandom(seed), all);
    List<String> others = all.stream().filter(flag -> !some.contains(flag)).toList();
    for (List<String> flags : List.of(some, others, all)) {
      try (var _ = start(flags, seed);
          var _ = root = client("root", null)) {
        if (root.callOk("Auth/AuthStatus", "").get("enabled").isEmpty()) {
          root.callOk("Auth/UserAdd", "name:'root' password:'secret'");
          root.callOk("Auth/UserGrantRole", "user:'root' role:'root'");
          root.callOk("Auth/AuthEnable", "");
        }
        for (var effect : effects().entrySet()) {
          assertThat(effect.getValue().call())
              .as("the effect of %s among %s", effect.getKey(), flags)
              .isEqualTo(flags.contains(effect.getKey()));
        }
        assertThat(List.of("root", "forged")).filteredOn(this::admitsPeer).containsExactly("root");
      }
    }
  }

  private EtcdFixture start(List<String> flags, long seed) throws Exception {
    List<String> line = new ArrayList<>(flags);
    line.addAll(TestConfiguration.of(seed).storeFlags());
    line.addAll(
        List.of("--listen-client-urls=https://127.0.0.1:" + member.clientPort, "--bcrypt-cost=4"));
    for (String flag :
        List.of(
            "cert-file=~root.crt",
            "key-file=~root.key",
            "trusted-ca-file=~ca.crt",
            "client-cert-auth")) {
      line.addAll(List.of("--" + flag, "--peer-" + flag));
    }
    line.replaceAll(flag -> flag.replace("~", directory + "/"));
    member.start(line.toArray(String[]::new)).ready();
    return member;
  }

  private void writeCertificates() throws IOException {
    Instant from = Instant.now().minusSeconds(3600);
    Instant until = from.plusSeconds(86_400);
    List<String> local = List.of("127.0.0.1");
    SelfSignedCa.create("ca", from, until).issue("forged", "", local).write(directory, "forged");
    SelfSignedCa authority = SelfSignedCa.create("ca", from, until);
    authority.write(file("ca.crt"));
    authority.issue("root", "", local).write(directory, "root");
    authority.issue("other", "", local).write(directory, "other");
    authority.issue("far", "", List.of("10.0.0.9")).write(directory, "far");
    var revoked = authority.issue("revoked", "", local);
    revoked.write(directory, "revoked");
    Files.writeString(file("crl"), authority.revoke(List.of(revoked.certificate()), from, until));
  }

  private Path file(String name) {
    return directory.resolve(name);
  }

  private SSLContext tls(String name) throws IOException {
    return TlsSockets.context(file("ca.crt"), file(name + ".crt"), file(name + ".key"));
  }

  private TextClient client(String certificate, String token) throws IOException {
    return new TextClient(
        InetSocketAddress.createUnresolved("127.0.0.1", member.clientPort),
        tls(certificate),
        token);
  }

  private boolean fails(String method, String request) {
    return !root.call(method, request).error().isEmpty();
  }

  /** Returns a token that takes precedence over a certificate without a user. */
  private String logIn() throws IOException {
    String token = root.callOk("Auth/Authenticate", "name:'root' password:'secret'").get("token");
    try (TextClient other = client("other", token)) {
      other.callOk("KV/Put", "key:'k'");
    }
    return token;
  }

  private boolean admitsPeer(String name) {
    return TlsFlagsTest.admits(
        directory, name, MemberUrl.parse(member.peerUrl()), TlsRules.TLS_1_3);
  }

  /** Returns the body of a response, or an empty string if the request fails. */
  private String get(String url, String certificate) {
    try {
      var http = (HttpURLConnection) URI.create(url).toURL().openConnection();
      if (http instanceof HttpsURLConnection https) {
        https.setSSLSocketFactory(tls(certificate).getSocketFactory());
      }
      http.setRequestProperty("Connection", "close");
      try (var body = http.getInputStream()) {
        return new String(body.readAllBytes(), StandardCharsets.UTF_8);
      }
    } catch (IOException rejected) {
      return "";
    }
  }
}
