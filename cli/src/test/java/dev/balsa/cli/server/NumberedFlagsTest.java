package dev.balsa.cli.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.balsa.Member;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.member.MemberSettings;
import dev.balsa.internal.member.StoreMemory;
import dev.balsa.kv.AutoCompaction;
import dev.balsa.kv.StoreLimits;
import dev.balsa.net.Security;
import dev.balsa.net.tls.TlsFiles;
import dev.balsa.node.Build;
import dev.balsa.node.ScrubLimits;
import dev.balsa.node.SnapshotLimits;
import dev.balsa.server.Advertisement;
import dev.balsa.server.ServerConfig;
import dev.balsa.server.ServerConfig.Listener;
import dev.balsa.server.ServerConfig.Serves;
import dev.balsa.server.config.RateLimits;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.config.ServiceSettings;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the flags of a member that is identified by {@code --id}, and the flags that Balsa adds.
 */
class NumberedFlagsTest {
  @TempDir Path directory;

  private static List<String> words(String line) {
    return line.isEmpty() ? List.of() : List.of(line.strip().split(" ", -1));
  }

  private static ServerConfig config(String line, Map<String, String> environment)
      throws Exception {
    return ServerFlags.config(Flags.of(words(line), environment));
  }

  private ServerConfig numbered(String more) throws Exception {
    return config("--id 1 --members 1=127.0.0.1:1 " + more, Map.of("BALSA_DATA_DIR", data()));
  }

  private ServerConfig named(String more) throws Exception {
    return config("--name a " + more, Map.of("ETCD_DATA_DIR", data()));
  }

  private String data() {
    return directory.resolve("data").toString();
  }

  @Test
  void defaultsMatchLibrary() throws Exception {
    ServerConfig config = numbered("--client 127.0.0.1:2");
    MemberSettings member = config.cluster().memberSettings();
    assertThat(withLibrarySizes(member)).isEqualTo(MemberSettings.DEFAULT);
    assertThat(config.settings()).isEqualTo(ServerSettings.DEFAULT);
    assertThat(config.cluster().name()).isEqualTo(MemberConfig.NAME_DEFAULT);
    assertThat(config.cluster().network().security()).isEqualTo(new Security.LoopbackOnly());
    assertThat(config.listeners())
        .containsExactly(
            new Listener(
                Serves.EVERYTHING,
                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 2),
                new Security.LoopbackOnly()));
    assertThat(config.advertisement()).isNull();
    MemberSettings lab = FlagSettings.member(Flags.ofLab(List.of()));
    assertThat(withLibrarySizes(lab)).isEqualTo(MemberSettings.DEFAULT);
    assertThat(lab.memory().memoryBytes()).isEqualTo(StoreMemory.UNLIMITED);
    assertThat(lab.store().storeBytesMax()).isLessThan(Runtime.getRuntime().maxMemory() / 2);
  }

  /** Replaces the sizes of the store, which depend on the volume and on who shares the heap. */
  private static MemberSettings withLibrarySizes(MemberSettings member) {
    StoreLimits library = MemberSettings.DEFAULT.store();
    StoreLimits store = member.store();
    return member
        .with(MemberSettings.DEFAULT.memory())
        .with(
            new StoreLimits(
                store.keyBytesMax(),
                store.valueBytesMax(),
                store.commandBytesMax(),
                store.txnOpsMax(),
                store.txnDepthMax(),
                library.storeBytesMax(),
                store.responseBytesMax(),
                library.visitedKeysMax(),
                store.historyBytesMax(),
                library.memoryQuotaBytes()));
  }

  @Test
  void namedMemberHasEtcdDefaults() throws Exception {
    ServerConfig config = named("");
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

  @Test
  void bothFormsAcceptTheFlagsOfTheOther() throws Exception {
    String line =
        "--rejoin --election-timeout 900 --client-rate 50 --client-bytes 1MiB"
            + " --scrub-rate 8MiB --scrub-every 90.5 --quota-backend-bytes 16MiB"
            + " --store-memory-bytes 0 --store-cache-bytes 1MiB --quota-memory-bytes 2MiB"
            + " --auto-compaction-retention 1h --keep-history --enable-events";
    for (ServerConfig config : List.of(numbered(line), named(line))) {
      MemberSettings member = config.cluster().memberSettings();
      assertThat(config.cluster().part())
          .isEqualTo(new MemberConfig.Part(false, true, List.of(), Build.current()));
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
  }

  @Test
  void limitsCanBeTurnedOff() throws Exception {
    ServerConfig config = numbered("--client-rate 0 --client-bytes 0 --scrub-rate 0");
    assertThat(config.settings().rates())
        .isEqualTo(RateLimits.DEFAULT.withRequests(0, 1).withBytes(0, 1));
    assertThat(config.cluster().memberSettings().scrub()).isEqualTo(ScrubLimits.NEVER);
    assertThat(numbered("--client-burst 7").settings().rates())
        .isEqualTo(RateLimits.DEFAULT.withRequests(10_000, 7));
  }

  @Test
  void sizesAreBytesOrHaveAUnit() {
    String line =
        "--snapshot-every=65536 --snapshot-kept=4KiB --snapshot-free-min=2GiB --snapshot-rate=8mib"
            + " --snapshot-write-rate=16mib";
    SnapshotLimits limits = FlagSettings.member(Flags.ofLab(words(line))).snapshots();
    assertThat(limits.everyBytes()).isEqualTo(65_536);
    assertThat(limits.keptBytes()).isEqualTo(4 << 10);
    assertThat(limits.space().freeBytesMin()).isEqualTo(2L << 30);
    assertThat(limits.sending().sendBytesPerSecond()).isEqualTo(8 << 20);
    assertThat(limits.writeBytesPerSecond()).isEqualTo(16 << 20);
  }

  @Test
  void variablesAndTheConfigurationFileSetEveryFlag() throws Exception {
    Path file =
        Files.writeString(
            directory.resolve("balsa.yml"),
            "id: 2\nmembers: [1=127.0.0.1:1, 2=127.0.0.1:2]\nrejoin: true\ndata-dir: " + data());
    ServerConfig fromVariables =
        config(
            "",
            Map.of(
                "BALSA_ID", "2",
                "BALSA_MEMBERS", "1=127.0.0.1:1,2=127.0.0.1:2",
                "BALSA_REJOIN", "true",
                "BALSA_DATA_DIR", data()));
    assertThat(fromVariables).isEqualTo(config("--config-file " + file, Map.of()));
    assertThat(fromVariables.cluster().part().rejoins()).isTrue();
    assertThat(fromVariables.cluster().network().listen()).isEqualTo("127.0.0.1:2");
  }

  @Test
  void etcdVariablesDoNotAffectNumberedMember() throws Exception {
    Map<String, String> variables =
        Map.of("ETCD_NAME", "a", "ETCD_ID", "7", "ETCD_CLUSTER", "x", "ETCD_REJOIN", "true");
    Flags named = Flags.of(List.of(), variables);
    assertThat(named.isNumbered()).isFalse();
    assertThat(named.isOn(Flag.REJOIN)).isTrue();
    Flags numbered = Flags.of(words("--id 1 --members 1=127.0.0.1:1 --data-dir d"), variables);
    assertThat(numbered.isOn(Flag.REJOIN)).isFalse();
  }

  @Test
  void membersFlagIsRepeatable() throws Exception {
    assertThat(numbered("--members 2=[::1]:2").cluster().members())
        .containsExactly(new Member(1, "127.0.0.1", 1), new Member(2, "::1", 2));
  }

  @Test
  void certificatesNameTheMemberAndDoNotLogClientsIn() throws Exception {
    String line = "--cert-file c --key-file k --trusted-ca-file t --client-cert-auth";
    ServerConfig config = numbered(line);
    assertThat(config.listeners().getFirst().security())
        .isEqualTo(new Security.Tls(TlsFiles.of(Path.of("c"), Path.of("k"), Path.of("t"))));
    assertThat(config.settings().services().auth().commonNameIsUser()).isFalse();
    assertThat(named(line).settings().services().auth().commonNameIsUser()).isTrue();
  }

  @Test
  void metricsAreOpenToOtherMachinesWithoutTls() throws Exception {
    assertThat(numbered("--listen-metrics-urls http://0.0.0.0:3").listeners().getLast().security())
        .isEqualTo(new Security.UnsafePlaintext());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--name a | --name cannot be combined with --id",
        "--force-new-cluster | --force-new-cluster cannot be combined with --id",
        "--client a:1 --listen-client-urls http://a:1 | --client cannot be combined",
        "--client 2379 | --client is 2379; it must be HOST:PORT",
        "--members a:1 | it must be ID=HOST:PORT",
        "--id 2 | the cluster has no member 2",
        "--client-rate 10000001 | requestsPerSecond is 10000001; it must be from 0 to 10000000",
        "--scrub-every 0.01 | --scrub-every is 0.01; it must be from 0.1 to 2000000 seconds",
        "--scrub-rate 1KiB | bytesPerSecond is 1024; it must be from 4096 to 1099511627776",
        "--snapshot-every many | --snapshot-every is many; it must be a size such as 65536, 64KiB",
        "--snapshot-every 1 | everyBytes is 1; it must be from 1024",
        "--snapshot-kept 16777216TiB | --snapshot-kept is 16777216TiB; it must be from 0"
      })
  void rejectsInvalidFlagBeforeWritingAnything(String line, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> numbered(line))
        .withMessageContaining(message);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void flagsOfAnotherFormAreRejected() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> named("--join"))
        .withMessage("--join requires --id");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Flags.ofLab(List.of("--data-dir=d")))
        .withMessage("--data-dir cannot be combined with --node");
  }
}
