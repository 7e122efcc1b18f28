package dev.balsa.internal.backup;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.LogId;
import dev.balsa.internal.machine.CombinedMachine;
import dev.balsa.kv.Commands;
import dev.balsa.kv.ReadableCopy;
import dev.balsa.kv.SkippedRequests;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreBuilder;
import dev.balsa.kv.StoreSalvage;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.backup.ImportDirectory;
import dev.balsa.log.backup.LogBackup;
import dev.balsa.log.backup.ReadableLog;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DirectorySummary;
import dev.balsa.log.directory.FileFormats;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.listing.LogItem;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.snapshots.ReadableSnapshot;
import dev.balsa.log.statefiles.CorruptFileException;
import dev.balsa.log.statefiles.FileList;
import dev.balsa.log.statefiles.StateDirectory;
import dev.balsa.log.statefiles.StateFiles;
import dev.balsa.node.Build;
import dev.balsa.node.FrozenState;
import dev.balsa.node.StateMachine;
import dev.balsa.node.driver.SnapshotContent;
import dev.balsa.node.sessions.SessionCommand;
import dev.balsa.node.sessions.Sessions;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What can be read of a damaged data directory or backup: the state after {@link #appliedIndex},
 * apart from the {@link #losses}.
 *
 * @param store the readable part of the store; its snapshot includes the application's state
 *     machines
 * @param staleRanges the keys that entries after {@code appliedIndex} may have written or deleted.
 *     Includes {@link KeyRange#ALL} if some of those entries cannot be read
 * @param lostParts the parts of the state, other than keys, that were in a damaged snapshot
 * @param machineCommands the commands for the state machines that follow their snapshot
 * @param appliedIndex the last entry that the state includes
 * @param term the highest term of a readable entry
 * @param logProblem why entries after {@code appliedIndex} are or may be missing, or null if the
 *     state includes the entire log
 * @param corruption describes the first damage in the log or the snapshot; null if there is none
 * @param voterAddresses the peer addresses of the former voters, if they are known
 */
public record Salvage(
    StoreBuilder.Built store,
    ReadableCopy.Losses losses,
    List<KeyRange> staleRanges,
    Set<Part> lostParts,
    List<Bytes> machineCommands,
    long appliedIndex,
    long term,
    @Nullable String logProblem,
    @Nullable String corruption,
    List<String> voterAddresses) {

  /** A part of the state that is lost as a whole or not at all. */
  public enum Part {
    /** The leases. A key that was attached to one expires after a second. */
    LEASES,
    /** The users and roles. Authentication is disabled. */
    AUTHENTICATION,
    /** The application's state machines, if it has any. */
    STATE_MACHINES
  }

  /** Returns whether it is certain that the state lacks nothing that the source has stored. */
  public boolean isComplete() {
    return losses.isEmpty() && staleRanges.isEmpty() && lostParts.isEmpty() && logProblem == null;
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
    // Throws if a table exists but cannot be opened. Missing permissions are not lost data.
    FileList all = log.allFiles();
    LogScanner.of(source).verifyFiles(listed == null ? all : listed, /* readsContents= */ false);
    try (StateDirectory directory = new StateDirectory(FileDisk.at(source))) {
      StateFiles files = directory.open(listed == null ? all : listed);
      Replay replay = new Replay(new StoreSalvage(files, listed != null, settings));
      LogId start = replay.restore(log, source);
      long batchBytesMax = Runtime.getRuntime().maxMemory() / 8;
      replay.salvage.rebuildIndexes(new StoreBuilder(settings, target.files()), batchBytesMax);
      boolean hasGap = log.readEntries(start, replay::accept);
      LogItem.Corruption corruption = firstCorruption(source);
      String recorded = LogBackup.recorded(source, "lastIndex");
      if (recorded.matches("[0-9]{1,18}")) {
        // A backup records where its log ends, and may have copied a later write in part.
        hasGap = replay.readIndex < Long.parseLong(recorded) || (hasGap && corruption != null);
      }
      StoreBuilder builder = new StoreBuilder(settings, target.files());
      ReadableCopy.Losses losses = replay.salvage.copy(builder, batchBytesMax);
      // A table that a running member has deleted is indistinguishable from a lost one.
      if (!Objects.equals(listed, new ReadableLog(FileDisk.at(source)).listedFiles())) {
        throw new IOException("the files in " + source + " have changed; stop its member first");
      }
      StoreBuilder.Built built = builder.build();
      if (replay.appliedIndex == 0 || (!replay.salvage.hasHead() && built.view().keyCount() == 0)) {
        FileFormats.check(source, Build.current().highestLevel());
        if (corruption != null) {
          throw corruption.toException();
        }
        throw new IllegalArgumentException(
            source + " has neither a snapshot nor the first entry of a log");
      }
      if (replay.problem != null || hasGap) {
        log.readEntriesAfter(replay.appliedIndex, replay::skip);
      }
      return new Salvage(
          new StoreBuilder.Built(built.view(), replay.snapshot(built), built.files()),
          losses,
          replay.skipped.staleRanges(replay.store.view(), built.view(), hasGap),
          replay.lostParts(),
          replay.machineCommands,
          replay.appliedIndex,
          Math.max(log.start().term(), replay.term),
          replay.problem == null && hasGap ? "the log is corrupt or incomplete" : replay.problem,
          corruption == null
              ? null
              : "%s is damaged at byte %s: %s."
                  .formatted(corruption.file(), corruption.offset(), corruption.reason()),
          voterAddresses(source));
    } catch (UncheckedIOException e) {
      throw Objects.requireNonNull(e.getCause());
    }
  }

  private static LogItem.@Nullable Corruption firstCorruption(Path source) throws IOException {
    for (LogItem finding : LogScanner.of(source).verify().findings()) {
      if (finding instanceof LogItem.Corruption corruption) {
        return corruption;
      }
    }
    return null;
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
    final SkippedRequests skipped = new SkippedRequests();
    @Nullable FrozenState machines;
    boolean hasExactState;
    long appliedIndex;
    long readIndex;
    long term;
    @Nullable String problem;

    Replay(StoreSalvage salvage) {
      this.salvage = salvage;
      this.store = salvage.store();
    }

    /** Restores the best state that is available, and returns the last entry that it includes. */
    LogId restore(ReadableLog log, Path source) throws IOException {
      log.readSnapshot(this::restoreIfIntact);
      if (!hasExactState) {
        if (log.coversSnapshot()) {
          machines = out -> {};
          hasExactState = true;
          return LogId.ORIGIN;
        }
        // Only now does a version field matter, which may itself be the damaged part of a file.
        FileFormats.check(source, Build.current().highestLevel());
        if (!log.readSnapshot(
            file -> salvage.restoreRemains(file::readUnverified, file.sizeBytes()))) {
          salvage.restoreRemains((position, into) -> {}, 0);
        }
      }
      appliedIndex = log.start().index();
      readIndex = appliedIndex;
      return log.start();
    }

    private void restoreIfIntact(ReadableSnapshot snapshot) throws IOException {
      try {
        SnapshotContent.restore(snapshot.verifiedContent(), sessions);
        hasExactState = true;
      } catch (UnsupportedFormatException newer) {
        throw newer;
      } catch (IOException incomplete) {
        hasExactState = false;
      }
    }

    Set<Part> lostParts() {
      Set<Part> parts =
          salvage.hasHead()
              ? EnumSet.noneOf(Part.class)
              : EnumSet.of(Part.LEASES, Part.AUTHENTICATION);
      if (machines == null) {
        parts.add(Part.STATE_MACHINES);
      }
      return parts;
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
      readIndex = entry.index();
      term = Math.max(term, entry.term());
      if (!hasExactState) {
        problem = "the snapshot is damaged, so the outcome of the later entries is unknown";
      }
      if (problem != null) {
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
        problem = unreadable.getMessage();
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

    void skip(Entry entry) {
      term = Math.max(term, entry.term());
      Bytes command =
          entry.kind() == EntryKind.COMMAND ? SessionCommand.innerCommand(entry.payload()) : null;
      if (command != null
          && CombinedMachine.isForStore(command)
          && store.rejection(command) == null) {
        skipped.add(Commands.decode(command).request());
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
