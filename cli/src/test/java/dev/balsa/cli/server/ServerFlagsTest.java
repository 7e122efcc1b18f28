package dev.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.cli.output.Failure;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.member.MemberSettings;
import dev.balsa.kv.AutoCompaction;
import dev.balsa.kv.StoreLimits;
import dev.balsa.node.Build;
import dev.balsa.node.ScrubLimits;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.server.Advertisement;
import dev.balsa.server.ExitCode;
import dev.balsa.server.ServerConfig;
import dev.balsa.server.config.RateLimits;
import dev.balsa.server.config.ServiceSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ServerFlagsTest {
  @TempDir Path directory;

  private static List<String> words(String line) {
    return line.isEmpty() ? List.of() : List.of(line.strip().split(" ", -1));
  }

  private static ServerConfig config(String line, Map<String, String> environment)
      throws Exception {
    return ServerFlags.config(Flags.of(words(line), environment));
  }

  private ServerConfig config(String more) throws Exception {
    return config("--name a " + more, Map.of("ETCD_DATA_DIR", data()));
  }

  private String data() {
    return directory.resolve("data").toString();
  }

  @Test
  void defaultsMatchEtcd() throws Exception {
    ServerConfig config = config("");
    MemberSettings member = config.cluster().memberSettings();
    assertThat(member.consensus().electionTimeoutMillis()).isEqualTo(1000);
    assertThat(member.node().timeouts().requestTimeoutMillis()).isEqualTo(7000);
    assertThat(member.compaction()).isEqualTo(AutoCompaction.OFF);
    assertThat(member.store().historyBytesMax()).isEqualTo(StoreLimits.HISTORY_UNLIMITED);
    assertThat(config.settings().rates())
        .isEqualTo(RateLimits.DEFAULT.withRequests(0, 1).withBytes(0, 1));
    assertThat(config.advertisement())
        .isEqualTo(new Advertisement("a", List.of("http://localhost:2379"), List.of()));
  }

  @ParameterizedTest
  @CsvSource({"1000, 7000", "50000, 105000"})
  void healthCheckWaitsAsLongAsOtherReads(int electionMillis, int requestMillis) throws Exception {
    var timeouts = config("--election-timeout " + electionMillis).settings().timeouts();
    assertThat(timeouts.healthTimeoutMillis())
        .isEqualTo(requestMillis)
        .isLessThan(timeouts.responseTimeoutMillis());
  }

  @Test
  void flagsBecomeSettings() throws Exception {
    String line =
        "--election-timeout 900 --client-rate 50 --client-bytes 1MiB"
            + " --scrub-rate 8MiB --scrub-every 90.5 --quota-backend-bytes 16MiB"
            + " --store-memory-bytes 0 --store-cache-bytes 1MiB --quota-memory-bytes 2MiB"
            + " --auto-compaction-retention 1h --keep-history --enable-events";
    ServerConfig config = config(line);
    MemberSettings member = config.cluster().memberSettings();
    assertThat(config.cluster().part())
        .isEqualTo(
            new MemberConfig.Part(
                false, false, List.of(), Build.current(), List.of(0x8e9e05c52164694dL), null));
    assertThat(member.consensus().electionTimeoutMillis()).isEqualTo(900);
    assertThat(member.scrub()).isEqualTo(new ScrubLimits(8 << 20, 90_500));
    assertThat(member.store().storeBytesMax()).isEqualTo(16 << 20);
    assertThat(member.store().memoryQuotaBytes()).isEqualTo(2 << 20);
    assertThat(member.memory().memoryBytes()).isZero();
    assertThat(member.memory().cacheBytes()).isEqualTo(1 << 20);
    assertThat(member.store().historyBytesMax()).isEqualTo(StoreLimits.HISTORY_UNLIMITED);
    assertThat(member.compaction())
        .isEqualTo(AutoCompaction.periodic(Duration.ofHours(1)).keepingHistoryAtQuota());
    assertThat(config.settings().rates())
        .isEqualTo(RateLimits.DEFAULT.withRequests(50, 100).withBytes(1 << 20, 2 << 20));
    assertThat(config.settings().services().events()).isEqualTo(ServiceSettings.Events.ENABLED);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--force-new-cluster",
        "--rejoin",
        "--rejoin --initial-cluster=a=http://localhost:2380"
      })
  void recoveryNeverStartsAnEmptyCluster(String line) throws Exception {
    String flag = words(line).getFirst();
    assertThatThrownBy(() -> config(line))
        .hasMessageContainingAll(flag + " found no data in " + data(), "--data-dir")
        .satisfies(e -> assertThat(Failure.of(e).code()).isEqualTo(ExitCode.USAGE));
    assertThat(directory).isEmptyDirectory();

    Files.createDirectories(Path.of(data(), "member"));
    assertThatThrownBy(() -> config(line)).hasMessageContaining(flag + " found no data");
  }

  @Test
  void limitsCanBeTurnedOff() throws Exception {
    ServerConfig config = config("--client-rate 0 --client-bytes 0 --scrub-rate 0");
    assertThat(config.settings().rates())
        .isEqualTo(RateLimits.DEFAULT.withRequests(0, 1).withBytes(0, 1));
    assertThat(config.cluster().memberSettings().scrub()).isEqualTo(ScrubLimits.NEVER);
    assertThat(config("--client-rate 9 --client-burst 7").settings().rates())
        .isEqualTo(RateLimits.DEFAULT.withRequests(9, 7).withBytes(0, 1));
  }

  @Test
  void sizesAreBytesOrHaveAUnit() throws Exception {
    String line =
        "--snapshot-every=65536 --snapshot-kept=4KiB --snapshot-free-min=2GiB --snapshot-rate=8mib"
            + " --snapshot-write-rate=16mib";
    SnapshotLimits limits = config(line).cluster().memberSettings().snapshots();
    assertThat(limits.everyBytes()).isEqualTo(65_536);
    assertThat(limits.keptBytes()).isEqualTo(4 << 10);
    assertThat(limits.space().freeBytesMin()).isEqualTo(2L << 30);
    assertThat(limits.sending().sendBytesPerSecond()).isEqualTo(8 << 20);
    assertThat(limits.writeBytesPerSecond()).isEqualTo(16 << 20);
  }

  @Test
  void variablesAndTheConfigurationFileSetEveryFlag() throws Exception {
    String members = "a=http://127.0.0.1:1,b=http://127.0.0.1:2";
    Path file =
        Files.writeString(
            directory.resolve("balsa.yml"),
            "name: b\nlisten-peer-urls: http://127.0.0.1:2\nrejoin: true\ninitial-cluster: %s\ndata-dir: %s"
                .formatted(members, data()));
    ServerConfig fromVariables =
        config(
            "",
            Map.of(
                "BALSA_NAME",
                "b",
                "ETCD_LISTEN_PEER_URLS",
                "http://127.0.0.1:2",
                "ETCD_INITIAL_CLUSTER",
                members,
                "BALSA_REJOIN",
                "true",
                "BALSA_DATA_DIR",
                data()));
    assertThat(fromVariables).isEqualTo(config("--config-file " + file, Map.of()));
    assertThat(fromVariables.cluster().part().rejoins()).isTrue();
    assertThat(fromVariables.cluster().network().listen()).isEqualTo("127.0.0.1:2");
  }

  @Test
  void clientCertAuthLogsClientsIn() throws Exception {
    String line = "--cert-file c --key-file k --trusted-ca-file t --client-cert-auth";
    assertThat(config("").settings().services().auth().commonNameIsUser()).isFalse();
    assertThat(config(line).settings().services().auth().commonNameIsUser()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--client-rate 10000001 | requestsPerSecond is 10000001; it must be from 0 to 10000000",
        "--scrub-every 0.01 | --scrub-every is 0.01; it must be from 0.1 to 2000000 seconds",
        "--scrub-rate 1KiB | bytesPerSecond is 1024; it must be from 4096 to 1099511627776",
        "--snapshot-every many | --snapshot-every is many; it must be a size such as 65536, 64KiB",
        "--snapshot-every 1 | everyBytes is 1; it must be from 1024",
        "--snapshot-kept 16777216TiB | --snapshot-kept is 16777216TiB; it must be from 0"
      })
  void rejectsInvalidFlagBeforeWritingAnything(String line, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> config(line))
        .withMessageContaining(message);
    assertThat(directory).isEmptyDirectory();
  }
}
