package dev.balsa.internal.backup;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.LogId;
import dev.balsa.internal.machine.CombinedMachine;
import dev.balsa.kv.ReadableCopy;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreBuilder;
import dev.balsa.kv.StoreSalvage;
import dev.balsa.kv.table.TableName;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.backup.ImportDirectory;
import dev.balsa.log.backup.LogBackup;
import dev.balsa.log.backup.ReadableLog;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DirectorySummary;
import dev.balsa.log.directory.FileFormats;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.snapshots.ReadableSnapshot;
import dev.balsa.log.statefiles.CorruptFileException;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.StateDirectory;
import dev.balsa.node.Build;
import dev.balsa.node.FrozenState;
import dev.balsa.node.StateMachine;
import dev.balsa.node.driver.SnapshotContent;
import dev.balsa.node.sessions.Sessions;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What can be read of a damaged data directory or backup.
 *
 * <p>A salvage is <em>verified</em> if the snapshot, its list of files and the log agree, or if the
 * log is complete without a snapshot. It is then the state after {@link #appliedIndex}, apart from
 * the {@link #losses}. In any other salvage, every key may be missing, stale, deleted or
 * uncommitted, and the leases, users, roles and state machines may be lost.
 *
 * @param store the readable part of the store; its snapshot includes the application's state
 *     machines
 * @param machineCommands the commands for the state machines that follow their snapshot
 * @param appliedIndex the last entry that was applied, or else the snapshot's last entry
 * @param term the highest term of a readable entry
 * @param doubt why the salvage is unverified, or null if it is verified
 * @param stopReason why the readable entries after {@code appliedIndex} were not applied, or null
 *     if there are none before the end of the log or its first gap
 * @param voterAddresses the peer addresses of the former voters, if they are known
 */
public record Salvage(
    StoreBuilder.Built store,
    ReadableCopy.Losses losses,
    List<Bytes> machineCommands,
    long appliedIndex,
    long term,
    @Nullable String doubt,
    @Nullable String stopReason,
    List<String> voterAddresses) {

  /** Returns whether the store is the state after {@link #appliedIndex}, apart from the losses. */
  public boolean isVerified() {
    return doubt == null;
  }

  /** Returns whether it is certain that the state lacks nothing that the source has stored. */
  public boolean isComplete() {
    return isVerified() && losses.isEmpty() && stopReason == null;
  }

  /** Returns whether authentication is disabled, although a lost part may have enabled it. */
  public boolean mayHaveLostAuthentication() {
    return !store.view().auth().enabled() && (!isVerified() || stopReason != null);
  }

  /**
   * Reads a backup or the directory of a stopped member, without modifying it.
   *
   * @param target receives the tables of the new store
   * @throws dev.balsa.log.CorruptLogException if nothing can be salvaged
   * @throws UnsupportedFormatException if the data needs a newer build
   * @throws IllegalArgumentException if the directory has no data
   * @throws IOException if the log or the snapshot cannot be read, a table cannot be opened, or the
   *     files change
   */
  public static Salvage read(Path source, ImportDirectory target, TableSettings settings)
      throws IOException {
    DataDirectory.requireFinished(source);
    ReadableLog log = new ReadableLog(FileDisk.at(source));
    FileList listed = log.listedFiles();
    FileList tables = listed == null ? log.allFiles(TableName::isValid) : listed;
    // Throws if a table exists but cannot be opened. Missing permissions are not lost data.
    LogScanner.of(source).verifyFiles(tables, /* readsContents= */ false);
    try (StateDirectory directory = new StateDirectory(FileDisk.at(source))) {
      Replay replay = new Replay(new StoreSalvage(directory.open(tables), settings));
      LogId start = replay.restore(log, source, listed != null);
      long batchBytesMax = Runtime.getRuntime().maxMemory() / 8;
      replay.salvage.rebuildIndexes(new StoreBuilder(settings, target.files()), batchBytesMax);
      ReadableLog.Outcome outcome = log.readEntries(start, replay::accept);
      StoreBuilder builder = new StoreBuilder(settings, target.files());
      ReadableCopy.Losses losses = replay.salvage.copy(builder, batchBytesMax);
      // A table that a running member has deleted is indistinguishable from a lost one.
      if (!Objects.equals(listed, new ReadableLog(FileDisk.at(source)).listedFiles())) {
        throw new IOException("the files in " + source + " have changed; stop its member first");
      }
      StoreBuilder.Built built = builder.build();
      if (replay.appliedIndex == 0 || (!replay.salvage.hasHead() && built.view().keyCount() == 0)) {
        FileFormats.check(source, Build.current().highestLevel());
        log.requireEmpty();
        throw new IllegalArgumentException(
            source + " has neither a snapshot nor the first entry of a log");
      }
      return new Salvage(
          new StoreBuilder.Built(built.view(), replay.snapshot(built), built.files()),
          losses,
          replay.machineCommands,
          replay.appliedIndex,
          outcome.highestTerm(),
          replay.doubt != null ? replay.doubt : doubtAboutLog(outcome, source),
          replay.stopReason,
          voterAddresses(source));
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  /** Lost records may have overwritten the entries before them, so any gap is a doubt. */
  private static @Nullable String doubtAboutLog(ReadableLog.Outcome log, Path source)
      throws IOException {
    if (!log.continuesSnapshot()) {
      return "the log does not continue from the snapshot";
    }
    // A backup records where its log ends, and may have copied a later write in part.
    String lastIndex = LogBackup.recorded(source, "lastIndex");
    boolean isWhole =
        lastIndex.isEmpty()
            ? !log.hasGap()
            : lastIndex.equals(Long.toString(log.last().index()))
                && LogBackup.recorded(source, "lastTerm").equals(Long.toString(log.last().term()));
    return isWhole ? null : "the log is damaged or incomplete";
  }

  private static List<String> voterAddresses(Path source) throws IOException {
    String recorded = LogBackup.recorded(source, "voters");
    return recorded.isEmpty()
        ? DirectorySummary.voterAddresses(source, source, Build.current().highestLevel())
        : recorded.lines().toList();
  }

  /**
   * Applies entries to the store until one needs unreadable data. Later entries may depend on that
   * one, so they are not applied either. The application's classes are not available, so the
   * commands of its state machines are collected for the new members to apply.
   */
  private static final class Replay implements StateMachine {
    final StoreSalvage salvage;
    final Store store;
    final Sessions sessions = new Sessions(this);
    final List<Bytes> machineCommands = new ArrayList<>();
    @Nullable FrozenState machines;
    long appliedIndex;

    /** Why the state from which the entries continue is unverified, or null if it is verified. */
    @Nullable String doubt = "the snapshot is damaged or missing";

    @Nullable String stopReason;

    Replay(StoreSalvage salvage) {
      this.salvage = salvage;
      this.store = salvage.store();
    }

    /**
     * Restores the snapshot, or what remains of it unless the log can take its place. Returns the
     * last entry that the state includes.
     */
    LogId restore(ReadableLog log, Path source, boolean isListed) throws IOException {
      log.readSnapshot(this::restoreIfIntact);
      if (doubt != null) {
        if (log.coversSnapshot()) {
          machines = out -> {};
          doubt = null;
          return LogId.ORIGIN;
        }
        // Only now does a version field matter, which may itself be the damaged part of a file.
        FileFormats.check(source, Build.current().highestLevel());
        if (!log.readSnapshot(
            file -> salvage.restoreRemains(file::readUnverified, file.sizeBytes()))) {
          salvage.restoreRemains((position, into) -> {}, 0);
        }
      } else if (!isListed && store.view().hasTables()) {
        doubt = "the snapshot's list of files is damaged or missing";
      }
      appliedIndex = log.start().index();
      return log.start();
    }

    private void restoreIfIntact(ReadableSnapshot snapshot) throws IOException {
      try {
        SnapshotContent.restore(snapshot.verifiedContent(), sessions);
        doubt = null;
      } catch (UnsupportedFormatException newer) {
        throw newer;
      } catch (IOException incomplete) {
        // The doubt remains.
      }
    }

    FrozenState snapshot(StoreBuilder.Built built) {
      return out -> {
        if (machines != null) {
          machines.writeTo(out);
        }
        built.snapshot().writeTo(out);
      };
    }

    void accept(Entry entry) {
      if (doubt != null) {
        stopReason = "the state that they continue from is unknown";
      }
      if (stopReason != null) {
        return;
      }
      try {
        if (entry.kind() == EntryKind.NO_OP) {
          store.termStarted(entry);
        } else if (entry.kind() == EntryKind.COMMAND) {
          sessions.apply(entry);
        } else {
          checkLevel(entry);
        }
        appliedIndex = entry.index();
      } catch (CorruptFileException unreadable) {
        stopReason = unreadable.getMessage();
      }
    }

    private static void checkLevel(Entry entry) {
      int level = entry.configuration().level();
      int highestLevel = Build.current().highestLevel();
      if (level > highestLevel) {
        throw new UncheckedIOException(
            new UnsupportedFormatException("entry " + entry.index(), level, highestLevel));
      }
    }

    @Override
    public Bytes apply(Entry entry) {
      if (CombinedMachine.isForStore(entry.payload())) {
        return store.apply(entry);
      }
      machineCommands.add(Bytes.wrap(entry.payload().toArray()));
      return Bytes.EMPTY;
    }

    @Override
    public boolean isResultDiscardable(Bytes command) {
      return !CombinedMachine.isForStore(command);
    }

    @Override
    public void restore(InputStream snapshot) throws IOException {
      InputStream in = new BufferedInputStream(snapshot);
      machines = CombinedMachine.readHeader(in);
      salvage.restore(in);
    }
  }
}
