package dev.balsa.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration.Address;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.internal.member.MemberAssembly;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DirectorySummary;
import dev.balsa.log.directory.FencedDirectory;
import dev.balsa.log.directory.FencedDirectory.Cause;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Ports;
import dev.balsa.testing.filesystem.CrashPoints;
import dev.balsa.testing.filesystem.CrashPoints.Result;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@CampaignPart("engine")
class QuorumRecoveryTest {
  private static final MemberSettings SETTINGS =
      MemberSettings.DEFAULT
          .withStore(MemberSettings.DEFAULT.store().withCommandBytesMax(2048))
          .withConsensus(MemberSettings.DEFAULT.consensus().withCommandBytes(2048, 1 << 20))
          .withLog(LogSettings.DEFAULT.withSizes(4096, 2048));
  private static final Entry WRITE = new Entry(1, 1, EntryKind.COMMAND, Bytes.utf8("write"));

  private final List<ServerSocket> listeners = new ArrayList<>();

  private static MemberConfig cluster(Path root, String name, String... addresses) {
    return MemberConfig.at(addresses).name(name).settings(SETTINGS).directory(root.resolve("data"));
  }

  private static void fill(Path root) throws IOException {
    write(cluster(root, "former", "a:1", "b:1", "c:1"));
  }

  private static void write(MemberConfig former) throws IOException {
    try (DataDirectory data = MemberAssembly.openDirectory(former, 1);
        SegmentedLog log = MemberAssembly.openLog(data, former)) {
      data.startedWith(NewCluster.member(former, 1).voters());
      log.append(new HardState(1, 2), List.of(WRITE));
      log.sync();
    }
  }

  private static NewCluster.Survivor survivor(Path root) {
    return QuorumRecovery.survivor("former", "new", root.resolve("data"), 1);
  }

  private static void recover(Path root) throws IOException {
    NewCluster.createMember(survivor(root), cluster(root, "new", "a:1"), 1, /* force= */ true);
  }

  @Test
  @FaultsTest
  void recoveryCanBeInterruptedAtAnyStep() throws IOException {
    CrashPoints.check(
        QuorumRecoveryTest::fill,
        QuorumRecoveryTest::recover,
        root -> {
          NewCluster.Survivor found = survivor(root);
          MemberConfig cluster = cluster(root, found.formerName(), "a:1");
          try (DataDirectory data = MemberAssembly.openDirectory(cluster, 1);
              SegmentedLog log = MemberAssembly.openLog(data, cluster)) {
            assertThat(log.read(1, 1).getFirst()).isEqualTo(WRITE);
            if (found.formerName().equals("former")) {
              assertThat(log.lastIndex()).as("the log in the former cluster").isEqualTo(1);
            }
            if (found.data().members().voters().size() > 1) {
              return Result.ABSENT;
            }
            assertThat(log.read(2, 1).getFirst().kind())
                .as("the restore, which precedes the configuration")
                .isEqualTo(EntryKind.COMMAND);
            return Result.IN_USE;
          }
        });
  }

  private static void fence(Path root, Cause cause) throws IOException {
    try (DataDirectory data = MemberAssembly.openDirectory(cluster(root, "former", "a:1"), 1)) {
      data.fence(new FencedDirectory(cause, 2));
    }
  }

  @ParameterizedTest
  @EnumSource(Cause.class)
  void fencedDirectoryIsASourceForEveryRecovery(Cause cause, @TempDir Path root)
      throws IOException {
    fill(root);
    fence(root, cause);
    assertThat(survivor(root).data().fence()).isEqualTo(new FencedDirectory(cause, 2));
    assertThat(Backups.create(root.resolve("data"), root.resolve("backup")).lastIndex()).isOne();
    Backups.restore(root.resolve("backup"), cluster(root.resolve("restored"), "new", "a:1"), 1);
    recover(root);
    for (Path each : List.of(root, root.resolve("restored"))) {
      MemberConfig next = cluster(each, "new", "a:1");
      try (DataDirectory data = MemberAssembly.openDirectory(next, 1);
          SegmentedLog log = MemberAssembly.openLog(data, next)) {
        assertThat(log.read(1, 1)).containsExactly(WRITE);
      }
    }
  }

  /** Keeps the name, as --force-new-cluster does, so only the bootstrap ID separates the two. */
  @Test
  @FaultsTest
  void interruptedRecoveryNeverLiftsTheFenceInTheFormerCluster() throws IOException {
    CrashPoints.check(
        root -> {
          fill(root);
          fence(root, Cause.OLD_COPY);
        },
        root ->
            NewCluster.createMember(
                survivor(root), cluster(root, "former", "a:1"), 1, /* force= */ true),
        root -> {
          DirectorySummary data = survivor(root).data();
          long former = cluster(root, "former", "a:1", "b:1", "c:1").bootstrap().id();
          assertThat(data.fence() != null).isEqualTo(data.identity().bootstrapId() == former);
          if (data.members().voters().size() > 1) {
            return Result.ABSENT;
          }
          // A member that starts on the result must first make it durable.
          MemberConfig next = cluster(root, "former", "a:1");
          try (DataDirectory directory = MemberAssembly.openDirectory(next, 1);
              SegmentedLog log = MemberAssembly.openLog(directory, next)) {
            assertThat(log.read(1, 1)).containsExactly(WRITE);
          }
          return Result.IN_USE;
        });
  }

  /** A member that starts on a wiped disk knows the initial voters, and may not be fenced yet. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void wipedMemberIsNoSurvivor(boolean isFenced, @TempDir Path root) throws IOException {
    MemberConfig former = cluster(root, "former", "a:1", "b:1", "c:1");
    try (DataDirectory data = MemberAssembly.openDirectory(former, 1)) {
      MemberAssembly.openLog(data, former).close();
    }
    if (isFenced) {
      fence(root, Cause.DIRECTORY_CHANGED);
    }
    assertThatThrownBy(() -> survivor(root)).hasMessageContaining("so it has no data");
  }

  @Test
  void recoveryIsRepeatedOnlyUntilTheNewClusterHasStarted(@TempDir Path root) throws IOException {
    fill(root);
    recover(root);
    assertThat(survivor(root).formerName()).isEqualTo("new");
    DirectorySummary recovered = survivor(root).data();
    assertThat(recovered.members().voters()).containsExactly(1L);
    assertThat(recovered.lastIndex()).isEqualTo(3);
    assertThat(recovered.hardState()).isEqualTo(new HardState(2, 1));
    try (DataDirectory data = MemberAssembly.openDirectory(cluster(root, "new", "a:1"), 1)) {
      data.startedWith(List.of(new Address(1, "a:1")));
    }
    assertThatThrownBy(() -> survivor(root)).isInstanceOf(BalsaStartException.class);
  }

  /** The source is the stopped member 1. Only a survivor counts as a running voter itself. */
  @ParameterizedTest
  @CsvSource({
    "3, 0, true, true",
    "3, 1, true, false",
    "3, 2, false, false",
    "2, 1, true, false",
    "4, 1, true, true"
  })
  void newClusterRequiresThatFormerOneLacksMajority(
      int voters, int running, boolean restores, boolean recovers, @TempDir Path root)
      throws IOException {
    List<Integer> ports = Ports.reserve(voters);
    String[] addresses = ports.stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new);
    write(cluster(root, "former", addresses));
    Path backup = root.resolve("backup");
    Backups.create(root.resolve("data"), backup);
    for (int port : ports.subList(1, 1 + running)) {
      listen(port);
    }
    MemberConfig next = cluster(root, "new", addresses[0]);
    Path restored = root.resolve("restored");
    Throwable restore = catchThrowable(() -> Backups.restore(backup, next.directory(restored), 1));
    Throwable recovery =
        catchThrowable(() -> NewCluster.createMember(survivor(root), next, 1, /* force= */ false));
    assertThat(Arrays.asList(restore, recovery))
        .filteredOn(Objects::nonNull)
        .allSatisfy(rejection ->
            assertThat(rejection)
                .isInstanceOf(FormerClusterRunningException.class)
                .hasMessageContaining(addresses[1]));
    assertThat(Files.exists(restored)).isEqualTo(restores);
    assertThat(survivor(root).formerName()).isEqualTo(recovers ? "new" : "former");
  }

  /** Accepts connections and closes them, as a member with other credentials would. */
  private void listen(int port) throws IOException {
    ServerSocket listener = new ServerSocket(port, 0, InetAddress.getLoopbackAddress());
    listeners.add(listener);
    Thread.ofPlatform()
        .start(() -> {
          try {
            while (true) {
              listener.accept().close();
            }
          } catch (IOException closed) {
            // The test has ended.
          }
        });
  }

  @AfterEach
  void closeListeners() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
  }
}
