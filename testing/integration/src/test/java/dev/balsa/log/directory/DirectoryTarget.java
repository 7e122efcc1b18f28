package dev.balsa.log.directory;

import static dev.balsa.core.Check.that;
import static dev.balsa.fuzz.engine.LogTarget.MEMBERS;
import static dev.balsa.fuzz.engine.LogTarget.SETTINGS;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.fuzz.FuzzTarget;
import dev.balsa.fuzz.engine.LogTarget;
import dev.balsa.fuzz.engine.ValidFiles;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.backup.CorruptBackupException;
import dev.balsa.log.backup.LogBackup;
import dev.balsa.log.backup.NewMember;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.testing.filesystem.MemoryVolume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Changes the identity files of a data directory and the files of its backup. Each is rejected or
 * usable: the directory opens twice with a growing boot counter, and the backup can be restored.
 */
final class DirectoryTarget implements FuzzTarget {
  private static final Bootstrap BOOTSTRAP = Bootstrap.of(1, List.of(1L, 2L));

  private final ValidFiles valid;
  private final SortedMap<String, Bytes> logFiles = new TreeMap<>();

  DirectoryTarget() throws IOException {
    Path root = new MemoryVolume().root();
    try (DataDirectory data = open(root);
        SegmentedLog log = data.openLog(SETTINGS)) {
      data.startedWith(MEMBERS.addresses());
      data.storeKnownPeers(List.of(new KnownPeer(2, 3, 4, 5)));
      LogTarget.fill(log);
    }
    LogBackup.create(
        root.resolve("data"), root.resolve("backup"), Instant.EPOCH, ClusterLevel.LATEST);
    Path manifest = root.resolve("backup/backup.properties");
    // The ID is random, and the line separator depends on the system.
    Files.writeString(
        manifest, Files.readString(manifest).replaceFirst("id=.*", "id=1").replace("\r", ""));
    valid = new ValidFiles(new TreeMap<>());
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String name = file.getParent().getFileName() + "/" + file.getFileName();
        Bytes content = Bytes.wrap(Files.readAllBytes(file));
        if (name.matches("backup/.*|data/identity.*")) {
          valid.files().put(name, content);
        } else if (name.endsWith(".segment") || name.endsWith(".snap")) {
          logFiles.put(name, content);
        }
      }
    }
  }

  @Override
  public List<byte[]> seeds() {
    return valid.seeds();
  }

  @Override
  public int inputBytesMax() {
    return 128;
  }

  /** A restore allocates 1 MB, and Jazzer's hooks add 16 MB. */
  @Override
  public long allocationBytesMax() {
    return 64 << 20;
  }

  @Override
  public boolean run(byte[] input) throws IOException {
    SortedMap<String, Bytes> files = valid.changedBy(input);
    // Run only the half that the input changes.
    boolean isBackup = !files.headMap("data").equals(valid.files().headMap("data"));
    files.putAll(logFiles);
    Path root = new MemoryVolume().root();
    Files.createDirectory(root.resolve("backup"));
    Files.createDirectory(root.resolve("data"));
    for (var file : (isBackup ? files.headMap("data") : files.tailMap("data")).entrySet()) {
      Files.write(root.resolve(file.getKey()), file.getValue().toArray());
    }
    return isBackup ? restore(root) : start(root);
  }

  private static boolean start(Path root) throws IOException {
    long bootCounter;
    try {
      StoredMember.at(root.resolve("data"), ClusterLevel.LATEST);
      try (DataDirectory data = open(root)) {
        data.bootstrap();
        data.startedWith(data.startedWith());
        data.storeKnownPeers(data.knownPeers());
        bootCounter = data.identity().bootCounter();
      }
      DirectorySummary.at(root.resolve("data"), 1, 1, ClusterLevel.LATEST).address(2);
    } catch (DataDirectoryException | CorruptLogException declared) {
      return false;
    }
    try (DataDirectory data = open(root)) {
      that(data.identity().bootCounter() > Math.max(0, bootCounter), "the boot counter repeats");
    }
    return true;
  }

  private static boolean restore(Path root) throws IOException {
    LogBackup backup;
    try {
      backup = LogBackup.open(root.resolve("backup"), ClusterLevel.LATEST);
    } catch (CorruptBackupException | UnsupportedFormatException declared) {
      return false;
    }
    Path restored = root.resolve("restored");
    new NewMember(restored, 1, 1, MEMBERS.addresses(), List.of(), SETTINGS)
        .restore(backup, backup.lastIndex(), List.of());
    that(
        DirectorySummary.at(restored, 1, 1, ClusterLevel.LATEST).lastIndex() == backup.lastIndex(),
        "entries are lost");
    return true;
  }

  private static DataDirectory open(Path root) throws DataDirectoryException {
    return DataDirectory.open(
        root.resolve("data"), 1, 1, BOOTSTRAP, ClusterLevel.LATEST, false, () -> 7);
  }
}
