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
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.LogSettings;
import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DataDirectoryException;
import dev.balsa.log.directory.DataDirectoryException.Problem;
import dev.balsa.log.directory.DirectoryConversion;
import dev.balsa.log.directory.MemberId;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.segments.SegmentHeader;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.log.snapshots.SnapshotReader;
import dev.balsa.log.statefiles.FileDrafts;
import dev.balsa.log.statefiles.ListedFile;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.filesystem.CrashPoints;
import dev.balsa.testing.filesystem.CrashPoints.Result;
import dev.balsa.testing.filesystem.MemoryVolume;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Interrupts each command that creates, copies or replaces a directory. */
@FaultsTest
@CampaignPart("engine")
class DirectoryCrashPointsTest {
  private static final LogSettings SMALL = LogSettings.DEFAULT.withSizes(4096, 2048);
  private static final List<Long> VOTERS = List.of(1L);

  /** The snapshot of entry 1, its file, and the entries after it, which fill two segments. */
  private static final List<String> STATE = List.of("snapshot", "file", "2", "3", "4");

  /** The files that a command must not harm. */
  private final Map<String, ByteBuffer> source = new TreeMap<>();

  private static DataDirectory open(Path directory) throws IOException {
    return DataDirectory.open(directory, 1, 1, Bootstrap.of(1, VOTERS));
  }

  private static Bytes command(long index) {
    return Bytes.utf8(index + " ".repeat(1200));
  }

  private static void append(SegmentedLog log, long lastIndex) throws IOException {
    for (long index = log.lastIndex() + 1; index <= lastIndex; index++) {
      log.append(
          new HardState(1, 1), List.of(new Entry(index, 1, EntryKind.COMMAND, command(index))));
    }
    log.sync();
  }

  private static void snapshot(SegmentedLog log, long index, String... files) throws IOException {
    SnapshotMeta meta = new SnapshotMeta(index, 1, new Configuration(VOTERS));
    TestSnapshots.write(log, meta, "snapshot", files);
  }

  private void fill(Path directory) throws IOException {
    try (DataDirectory data = open(directory);
        SegmentedLog log = data.openLog(SMALL)) {
      append(log, 4);
      snapshot(log, 1, "file");
    }
    source.putAll(CrashPoints.files(directory));
    assertThat(source).containsKey("0000000002.segment");
  }

  /** Starts a member and returns its snapshot, its files and the entries after it. */
  private static List<String> start(Path directory) throws IOException {
    try (DataDirectory data = open(directory);
        SegmentedLog log = data.openLog(SMALL)) {
      List<String> state = new ArrayList<>();
      long index = 1;
      if (log.snapshots().newest() != null) {
        try (SnapshotReader reader = log.snapshots().openNewest()) {
          state.add(Bytes.wrap(reader.content().readAllBytes()).utf8());
          for (String name : reader.files().list().names()) {
            state.add(Files.readString(directory.resolve(ListedFile.fileName(name))));
          }
          index += reader.meta().index();
        }
      }
      for (; index <= log.lastIndex(); index++) {
        state.add(log.read(index, 1).getFirst().payload().utf8().strip());
      }
      return state;
    }
  }

  /** A member finds the whole state or nothing, or neither it nor a backup uses the directory. */
  private static Result startOn(Path directory, List<String> expected) throws IOException {
    try {
      List<String> state = start(directory);
      assertThat(state).isIn(List.of(), expected);
      return state.isEmpty() ? Result.ABSENT : Result.IN_USE;
    } catch (DataDirectoryException e) {
      assertThat(e.problem()).isEqualTo(new Problem.Unfinished());
      assertThatThrownBy(() -> backUp(directory, directory.resolveSibling("partial")))
          .hasMessageContaining("incomplete restore or import");
      return Result.ABSENT;
    }
  }

  private static void backUp(Path directory, Path backup) throws IOException {
    LogBackup.create(directory, backup, Instant.EPOCH, ClusterLevel.LATEST);
  }

  private static NewMember member(Path directory) {
    return new NewMember(
        directory, 1, 1, List.of(new Configuration.Address(1, "a:1")), List.of(), SMALL);
  }

  private static void importInto(Path directory) throws IOException {
    try (ImportDirectory target = new ImportDirectory(directory);
        FileDrafts drafts = target.files().newFiles()) {
      member(directory)
          .beginWith(
              target,
              out -> out.write(Bytes.utf8("snapshot").toArray()),
              TestSnapshots.create(drafts, List.of("file")),
              0,
              0,
              List.of(command(2), command(3), command(4)));
    }
  }

  /** Returns the names of the source files that are in no {@code lost-N} directory. */
  private List<String> notSetAside(Path directory) throws IOException {
    Map<String, ByteBuffer> files = CrashPoints.files(directory);
    List<String> names = new ArrayList<>(source.keySet());
    names.removeIf(name -> name.matches("lock|reserve") || SegmentHeader.idOfSpare(name) > 0);
    files.forEach((path, content) -> {
      String name = path.replaceFirst("^lost-\\d/", "");
      if (!name.equals(path) && content.equals(source.get(name))) {
        names.remove(name);
      }
    });
    names.forEach(name -> assertThat(files.get(name)).as(name).isEqualTo(source.get(name)));
    return names;
  }

  @Test
  void firstStart() throws IOException {
    CrashPoints.check(
        root -> {},
        root -> {
          try (DataDirectory data = open(root.resolve("var/lib/data"));
              SegmentedLog log = data.openLog(SMALL)) {
            append(log, 1);
          }
        },
        root -> startOn(root.resolve("var/lib/data"), List.of("1")));
  }

  @Test
  void backup() throws IOException {
    CrashPoints.check(
        root -> fill(root.resolve("data")),
        root -> backUp(root.resolve("data"), root.resolve("backups/monday")),
        root -> {
          assertThat(CrashPoints.files(root.resolve("data"))).isEqualTo(source);
          try {
            LogBackup backup = LogBackup.open(root.resolve("backups/monday"), ClusterLevel.LATEST);
            assertThat(List.of(backup.snapshotIndex(), backup.lastIndex())).containsExactly(1L, 4L);
            return Result.COMPLETE;
          } catch (NoSuchFileException | CorruptBackupException e) {
            assertThat(e.getMessage()).doesNotContain("corrupt", "last entry");
            return Result.ABSENT;
          }
        });
  }

  /** The member seals the open segment, and may discard segments that are not yet copied. */
  @ParameterizedTest
  @CsvSource({"1, 1", "2, 1", "1, 10", "2, 10"})
  void memberWritesWhileBackupCopiesSegment(int segment, long snapshotIndex) throws IOException {
    MemoryVolume volume = new MemoryVolume();
    Path directory = volume.root().resolve("data");
    Path backup = volume.root().resolve("backup");
    fill(directory);
    try (DataDirectory data = open(directory);
        SegmentedLog log = data.openLog(SMALL)) {
      String copy = "write /backup/unfinished/000000000" + segment + ".segment";
      AtomicBoolean written = new AtomicBoolean();
      volume.listen((step, needsSpace) -> {
        if (step.equals(copy) && !written.getAndSet(true)) {
          append(log, 12);
          if (snapshotIndex > 1) {
            snapshot(log, snapshotIndex, "newer");
            log.append(null, new LogId(snapshotIndex, 1), List.of());
            log.sync();
          }
        }
      });
      backUp(directory, backup);
    }
    LogBackup found = LogBackup.open(backup, ClusterLevel.LATEST);
    assertThat(found.snapshotIndex()).isEqualTo(snapshotIndex);
    assertThat(found.lastIndex()).isEqualTo(12);
  }

  @Test
  void backupTransfersEachFileOnceWhileTheMemberReplacesOthers() throws IOException {
    MemoryVolume volume = new MemoryVolume();
    Path directory = volume.root().resolve("data");
    Path backup = volume.root().resolve("backup");
    fill(directory);
    List<String> transferred = new ArrayList<>();
    try (DataDirectory data = open(directory);
        SegmentedLog log = data.openLog(SMALL)) {
      snapshot(log, 2, "a", "deleted", "large-and-kept", "obsolete-later");
      AtomicInteger snapshotAndList = new AtomicInteger();
      volume.listen((step, needsSpace) -> {
        if (step.matches("create /backup/.*\\.state")) {
          transferred.add(step.replaceAll(".*/|\\.state", ""));
          if (transferred.size() == 1) {
            snapshot(log, 4, "large-and-kept", "new");
          }
        } else if (step.startsWith("create /backup/unfinished/")
            && !step.endsWith(".segment")
            && snapshotAndList.incrementAndGet() == 2) {
          snapshot(log, 3, "large-and-kept", "new", "obsolete-later");
        }
      });
      backUp(directory, backup);
    }
    assertThat(transferred).containsExactly("large-and-kept", "obsolete-later", "new");
    assertThat(LogBackup.open(backup, ClusterLevel.LATEST).snapshotIndex()).isEqualTo(4);
    assertThat(CrashPoints.files(backup).keySet())
        .filteredOn(ListedFile::isStateFile)
        .containsExactly("large-and-kept.state", "new.state");
  }

  @Test
  void restore() throws IOException {
    CrashPoints.check(
        root -> {
          fill(root.resolve("former"));
          backUp(root.resolve("former"), root.resolve("backup"));
          source.clear();
          source.putAll(CrashPoints.files(root.resolve("backup")));
        },
        root ->
            member(root.resolve("data"))
                .restore(LogBackup.open(root.resolve("backup"), ClusterLevel.LATEST), 4, List.of()),
        root -> {
          assertThat(CrashPoints.files(root.resolve("backup"))).isEqualTo(source);
          return startOn(root.resolve("data"), STATE);
        });
  }

  @Test
  void importIntoMountPointAfterInterruptedImport() throws IOException {
    CrashPoints.check(
        root -> {
          importInto(root.resolve("data"));
          Files.createDirectory(root.resolve("data/lost+found"));
          Files.move(
              root.resolve("data/0000000002.segment"),
              Files.createDirectory(root.resolve("data/unfinished")).resolve("0000000002.segment"));
        },
        root -> importInto(root.resolve("data")),
        root -> {
          assertThat(Files.exists(root.resolve("data/lost+found"))).isTrue();
          return startOn(root.resolve("data"), STATE);
        });
  }

  @Test
  void settingAside() throws IOException {
    CrashPoints.check(
        root -> fill(root.resolve("data")),
        root -> DataDirectory.setAside(root.resolve("data")),
        root -> {
          Path directory = root.resolve("data");
          List<String> remaining = notSetAside(directory);
          boolean isReplacement;
          try (DataDirectory data = open(directory)) {
            isReplacement = MemberId.isSuccessor(data.identity().memberId());
          } catch (DataDirectoryException e) {
            assertThat(e.problem())
                .isInstanceOfAny(Problem.IdentityMissing.class, Problem.LogMissing.class);
            return Result.ABSENT;
          }
          assertThat(start(directory)).isEqualTo(isReplacement ? List.of() : STATE);
          assertThat(remaining.isEmpty()).as("%s remain", remaining).isEqualTo(isReplacement);
          return isReplacement ? Result.IN_USE : Result.ABSENT;
        });
  }

  @Test
  void conversion() throws IOException {
    List<String> restored = List.of("snap/db", "snap/1.snap", "wal/0.wal");
    CrashPoints.check(
        root -> {
          for (String name : restored) {
            Path file = root.resolve("member").resolve(name);
            Files.createDirectories(file.getParent());
            Files.writeString(file, name);
          }
        },
        root -> {
          DirectoryConversion conversion = new DirectoryConversion(root.resolve("member"));
          conversion.resume();
          if (Files.exists(root.resolve("member/snap"))) {
            conversion.convert(DirectoryCrashPointsTest::importInto);
          }
        },
        root -> {
          // Scripts restore if this directory is missing, and reset a member by deleting it.
          assertThat(FileDisk.at(root).list()).containsExactly("member");
          Path directory = root.resolve("member");
          if (Files.exists(directory.resolve("snap"))) {
            for (String name : restored) {
              assertThat(Files.readString(directory.resolve(name))).isEqualTo(name);
            }
            return Result.ABSENT;
          }
          Result result = startOn(directory, STATE);
          if (result == Result.IN_USE) {
            assertThat(FileDisk.at(directory).list())
                .noneMatch(name -> name.matches("import.*|wal"));
          } else {
            assertThat(FileDisk.at(directory).list()).contains("import.old");
          }
          return result;
        });
  }
}
