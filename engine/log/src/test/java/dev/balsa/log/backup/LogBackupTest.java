package dev.balsa.log.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Configuration;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.HardState;
import dev.balsa.core.LogId;
import dev.balsa.core.Recovered;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.listing.LogItem;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotHeader;
import dev.balsa.log.snapshots.SnapshotReader;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.testing.FaultsTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogBackupTest {
  private static final LogSettings SMALL = LogSettings.DEFAULT.withSizes(1 << 16, 1 << 12);
  private static final Configuration FORMER = new Configuration(List.of(7L, 8L, 9L));

  @TempDir Path temp;
  private DataDirectory directory;
  private SegmentedLog log;
  private int directories;

  private record Restored(
      String snapshot, List<String> commands, Recovered recovered, long bootstrapId) {}

  @BeforeEach
  void open() throws IOException {
    directory = DataDirectory.open(newDirectory(), 1, 7, Bootstrap.of(1, FORMER.voters()));
    log = directory.openLog(SMALL);
    log.append(new HardState(5, 7), List.of());
  }

  @AfterEach
  void close() throws IOException {
    log.close();
    directory.close();
  }

  private Path newDirectory() {
    return temp.resolve("directory-" + directories++);
  }

  private void append(long index, long term, String... commands) throws IOException {
    for (int i = 0; i < commands.length; i++) {
      log.append(
          null, List.of(new Entry(index + i, term, EntryKind.COMMAND, Bytes.utf8(commands[i]))));
    }
    log.sync();
  }

  private void snapshot(long index, long term, String... files) throws IOException {
    TestSnapshots.write(log, new SnapshotMeta(index, term, FORMER), "state " + index, files);
  }

  private LogBackup backup() throws IOException {
    return LogBackup.create(directory.path(), newDirectory(), Instant.EPOCH, ClusterLevel.LATEST);
  }

  /** Fills a part of the first segment, and prepares the second as the background thread does. */
  private void makeSecondSegmentReady() throws IOException {
    log.delegate(() -> {});
    append(1, 5, "a".repeat(4000), "b".repeat(4000), "c".repeat(4000));
    assertThat(log.nextSegment().preallocateChunk()).isTrue();
    assertThat(directory.path().resolve("0000000002.segment")).exists();
  }

  @Test
  void omitsReadySegment() throws IOException {
    makeSecondSegmentReady();
    LogBackup backup = backup();
    assertThat(backup.lastIndex()).isEqualTo(3);
    assertThat(backup.directory().resolve("0000000002.segment")).doesNotExist();
    assertThat(restore(backup, 3).commands()).contains("c".repeat(4000));
  }

  @Test
  void readySegmentDoesNotHideLossOfOpenSegment() throws IOException {
    makeSecondSegmentReady();
    assertThat(directory.isInPlace()).isTrue();
    Files.delete(directory.path().resolve("0000000001.segment"));
    assertThat(directory.isInPlace()).isFalse();
    assertThatThrownBy(this::backup).isInstanceOf(CorruptLogException.class);
  }

  private static NewMember member(Path path) {
    return new NewMember(
        path, 1, 1, List.of(new Configuration.Address(1, "a:1")), List.of(), SMALL);
  }

  private static void beginWith(Path path, NewMember.Content content) throws IOException {
    try (ImportDirectory target = new ImportDirectory(path)) {
      member(path).beginWith(target, content, null, 0, 0, List.of());
    }
  }

  private Restored restore(LogBackup backup, long toIndex) throws IOException {
    Path path = newDirectory();
    member(path)
        .restore(
            LogBackup.open(backup.directory(), ClusterLevel.LATEST),
            toIndex,
            List.of(Bytes.utf8("end")));
    try (DataDirectory data = DataDirectory.open(path, 1, 1, Bootstrap.JOINING);
        SegmentedLog restored = data.openLog(SMALL)) {
      long id = data.bootstrap().id();
      List<String> commands = new ArrayList<>();
      for (long index = restored.start().index() + 1; index <= restored.lastIndex(); index++) {
        commands.add(restored.read(index, 1).getFirst().payload().utf8().strip());
      }
      assertThat(restored.read(restored.lastIndex(), 1).getFirst().term())
          .as("the term of the added command, which no former leader has used")
          .isEqualTo(6);
      assertThat(data.startedWith()).isEqualTo(member(path).voters());
      for (String command : List.of("end", "another end")) {
        long unformedId = member(path).unformedId(backup, toIndex, List.of(Bytes.utf8(command)));
        assertThat(Bootstrap.haveSameOrigin(unformedId, id)).isEqualTo(command.equals("end"));
      }
      NewMember other = new NewMember(path, 1, 1, member(path).voters(), List.of(5L), SMALL);
      assertThat(
              Bootstrap.haveSameOrigin(
                  other.unformedId(backup, toIndex, List.of(Bytes.utf8("end"))), id))
          .as("a member with other aliases has the same origin")
          .isFalse();
      String state = "";
      if (restored.snapshots().newest() != null) {
        try (SnapshotReader reader = restored.snapshots().openNewest()) {
          assertThat(reader.meta().configuration().voters()).containsExactly(1L);
          state = Bytes.wrap(reader.content().readAllBytes()).utf8();
        }
      }
      return new Restored(state, commands, restored.recovered(), id);
    }
  }

  @Test
  void restoresEffectiveLogWithoutOldMembers() throws IOException {
    append(1, 1, "a", "replaced", "replaced", "replaced", "replaced");
    append(2, 2, "b", "c");
    log.append(null, List.of(Entry.of(4, 2, FORMER)));
    append(5, 3, "e");
    snapshot(2, 2);
    long before = System.currentTimeMillis();
    Restored restored = restore(backup(), 5);
    assertThat(restored.snapshot()).isEqualTo("state 2");
    assertThat(restored.commands()).hasSize(4).startsWith("c").endsWith("e", "end");
    assertThat(restored.recovered().configurations())
        .singleElement()
        .satisfies(entry -> {
          assertThat(entry.index()).isEqualTo(4);
          assertThat(entry.configuration().addresses()).isEqualTo(member(temp).voters());
        });
    assertThat(restored.recovered().hardState().term()).isGreaterThanOrEqualTo(before);
  }

  @Test
  void skipsLogThatConflictsWithSnapshot() throws IOException {
    append(1, 1, "a", "never committed", "never committed");
    snapshot(2, 2);
    assertThat(restore(backup(), 3).commands()).containsExactly("end");
  }

  @Test
  void keepsEntriesAfterInstalledSnapshotAndAfterCompaction() throws IOException {
    append(1, 1, "a", "never committed", "never committed");
    snapshot(2, 2);
    log.append(null, new LogId(2, 2), List.of());
    append(3, 3, "c", "d");
    assertThat(restore(backup(), 4).commands()).containsExactly("c", "d", "end");
    snapshot(3, 3);
    log.append(null, new LogId(3, 3), List.of());
    log.sync();
    assertThat(restore(backup(), 4).commands()).containsExactly("d", "end");
    assertThat(restore(backup(), 3).commands()).containsExactly("end");
  }

  @Test
  void backupOfCorruptMemberFailsAndLeavesNothing() throws IOException {
    append(1, 1, "a");
    snapshot(1, 1);
    log.append(null, new LogId(1, 1), List.of());
    log.sync();
    String name = SnapshotHeader.fileName(new SnapshotMeta(1, 1, FORMER));
    Files.write(directory.path().resolve(name), new byte[100]);
    Path target = newDirectory();
    assertThatThrownBy(
            () -> LogBackup.create(directory.path(), target, Instant.EPOCH, ClusterLevel.LATEST))
        .isInstanceOf(CorruptLogException.class);
    assertThat(target).doesNotExist();
  }

  @Test
  void onlyMembersWithTheSameDataCanFormACluster() throws IOException {
    append(1, 1, "a", "b");
    LogBackup backup = backup();
    Restored earlier = restore(backup, 1);
    assertThat(earlier.commands()).containsExactly("a", "end");
    long again = restore(backup, 1).bootstrapId();
    assertThat(again).isPositive().isNotEqualTo(earlier.bootstrapId());
    assertThat(Bootstrap.haveSameOrigin(earlier.bootstrapId(), again)).isTrue();
    assertThat(
            List.of(
                restore(backup, 2).bootstrapId(),
                restore(backup(), 1).bootstrapId(),
                Bootstrap.of(1, List.of(1L)).id()))
        .noneMatch(other -> Bootstrap.haveSameOrigin(earlier.bootstrapId(), other));
    assertThatThrownBy(() -> restore(backup, 3))
        .hasMessageContaining("from 0 to 2 for this backup, but is 3");
  }

  @Test
  @FaultsTest
  void liveBackupContainsAllDurableEntries() throws Exception {
    Map<LogBackup, Long> durableBefore = new LinkedHashMap<>();
    // The first backup may run before any later entry is written, and an empty log is rejected.
    append(1, 1, "1");
    log.sync();
    for (int round = 0; round < 6; round++) {
      FutureTask<LogBackup> backup = new FutureTask<>(this::backup);
      long durable = log.durableIndex();
      Thread.ofPlatform().start(backup);
      for (long index = durable + 1; index <= durable + 35; index++) {
        append(index, 1, index + " ".repeat(4000));
        if (index % 20 == 0) {
          snapshot(index, 1, "kept", "at-" + index);
          log.append(null, new LogId(index, 1), List.of());
        }
      }
      durableBefore.put(backup.get(), durable);
    }
    for (Map.Entry<LogBackup, Long> each : durableBefore.entrySet()) {
      LogBackup backup = each.getKey();
      assertThat(backup.lastIndex()).isGreaterThanOrEqualTo(each.getValue());
      List<String> expected = new ArrayList<>();
      LongStream.rangeClosed(backup.snapshotIndex() + 1, backup.lastIndex())
          .forEach(index -> expected.add(Long.toString(index)));
      expected.add("end");
      assertThat(restore(backup, backup.lastIndex()).commands()).isEqualTo(expected);
    }
  }

  @Test
  void rejectsBackupWithMissingOrTruncatedFile() throws IOException {
    append(1, 1, "a", "b");
    snapshot(1, 1, "file");
    log.append(null, new LogId(1, 1), List.of());
    log.sync();
    Path backup = backup().directory();
    List<String> names = FileDisk.at(backup).list();
    assertThat(names).hasSize(5);
    for (String name : names) {
      Path file = backup.resolve(name);
      byte[] whole = Files.readAllBytes(file);
      Files.delete(file);
      assertThatThrownBy(() -> LogBackup.open(backup, ClusterLevel.LATEST), name)
          .isInstanceOf(CorruptBackupException.class);
      Files.write(file, Arrays.copyOf(whole, whole.length / 2));
      assertThatThrownBy(() -> LogBackup.open(backup, ClusterLevel.LATEST), name)
          .isInstanceOf(CorruptBackupException.class);
      Files.write(file, whole);
    }
  }

  @Test
  void backupSurvivesDamageToItsSourceAndToRestoredMember() throws IOException {
    append(1, 1, "a");
    snapshot(1, 1, "file");
    LogBackup backup = backup();
    Path restored = newDirectory();
    member(restored).restore(LogBackup.open(backup.directory(), ClusterLevel.LATEST), 1, List.of());
    assertThat(backup.stateFileBytes()).isEqualTo(4);
    for (Path other : List.of(directory.path(), restored)) {
      for (String name : FileDisk.at(backup.directory()).list()) {
        if (Files.exists(other.resolve(name))) {
          Files.write(other.resolve(name), new byte[4], StandardOpenOption.WRITE);
        }
      }
    }
    assertThat(LogBackup.open(backup.directory(), ClusterLevel.LATEST)).isEqualTo(backup);
  }

  @Test
  void backupAndRestoreVerifyStateFiles() throws IOException {
    append(1, 1, "a");
    snapshot(1, 1, "file");
    Path backup = backup().directory();
    Path file = Files.writeString(directory.path().resolve("file.state"), "fill");
    assertThatThrownBy(this::backup)
        .isInstanceOf(CorruptLogException.class)
        .hasMessageContainingAll("file.state", "does not match its checksum");
    Files.writeString(backup.resolve("file.state"), "fill");
    assertThatThrownBy(() -> LogBackup.open(backup, ClusterLevel.LATEST))
        .isInstanceOf(CorruptBackupException.class)
        .hasMessageContainingAll("file.state", "does not match its checksum");
    Files.writeString(file, "fil");
    assertThatThrownBy(this::backup).hasMessageContaining("has 3 bytes instead of 4");
    Files.delete(file);
    assertThatThrownBy(this::backup)
        .isInstanceOf(CorruptLogException.class)
        .hasMessageContainingAll("file.state", "missing");
  }

  @Test
  void verificationIgnoresFilesThatTheMemberHasReplaced() throws IOException {
    append(1, 1, "a", "b");
    snapshot(1, 1, "lost", "replaced");
    LogScanner scanner = LogScanner.of(directory.path());
    FileList before = scanner.files();
    snapshot(2, 1, "lost");
    Files.delete(directory.path().resolve("lost.state"));
    assertThat(scanner.verifyFiles(before, true))
        .extracting(LogItem::file)
        .containsExactly("lost.state");
  }

  @Test
  void runningRestoreExcludesMembersAndOtherRestores() throws IOException {
    Path path = newDirectory();
    NewMember.Content meanwhile =
        out -> {
          assertThatThrownBy(() -> DataDirectory.open(path, 1, 1, Bootstrap.JOINING))
              .hasMessageContaining("in use");
          assertThatThrownBy(() -> beginWith(path, other -> {})).hasMessageContaining("in use");
        };
    beginWith(path, meanwhile);
    DataDirectory.open(path, 1, 1, Bootstrap.JOINING).close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"notes.txt", "unfinished/notes.txt"})
  void repeatedRestoreDeletesNoFileOfOthers(String name) throws IOException {
    Files.createDirectories(temp.resolve("target/unfinished"));
    Path file = Files.createFile(temp.resolve("target").resolve(name));
    assertThatThrownBy(() -> beginWith(temp.resolve("target"), out -> {}))
        .hasMessageContaining("is not empty");
    assertThat(file).exists();
  }

  @Test
  void failedRestoreLeavesNoDirectoryAndOverwritesNothing() {
    Path path = newDirectory();
    NewMember.Content failing =
        out -> {
          throw new IOException("full");
        };
    assertThatThrownBy(() -> beginWith(path, failing)).hasMessage("full");
    assertThat(path).doesNotExist();
    assertThatThrownBy(() -> beginWith(directory.path(), out -> {}))
        .hasMessageContaining("specify a new or empty directory");
  }
}
