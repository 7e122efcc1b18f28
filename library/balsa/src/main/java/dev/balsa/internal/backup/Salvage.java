package dev.balsa.internal.backup;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.internal.machine.CombinedMachine;
import dev.balsa.kv.Commands;
import dev.balsa.kv.SkippedRequests;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreBuilder;
import dev.balsa.kv.StoreSalvage;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.backup.ImportDirectory;
import dev.balsa.log.backup.LogBackup;
import dev.balsa.log.backup.ReadableLog;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DirectorySummary;
import dev.balsa.log.directory.FileFormats;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.files.CorruptFileException;
import dev.balsa.log.files.StateDirectory;
import dev.balsa.log.files.StateFiles;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.node.Build;
import dev.balsa.node.FrozenState;
import dev.balsa.node.StateMachine;
import dev.balsa.node.driver.SnapshotContent;
import dev.balsa.node.sessions.SessionCommand;
import dev.balsa.node.sessions.Sessions;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What can be read of a damaged data directory or backup: the state after {@link #appliedIndex},
 * without the keys in {@link #losses}.
 *
 * @param store the readable part of the store; its snapshot includes the application's state
 *     machines
 * @param staleRanges the keys that entries after {@code appliedIndex} may have written or deleted.
 *     Includes {@link KeyRange#ALL} if some of those entries cannot be read
 * @param machineCommands the commands for the state machines that follow their snapshot
 * @param appliedIndex the last entry that the state includes
 * @param term the highest term of a readable entry
 * @param logProblem why entries after {@code appliedIndex} are or may be missing, or null if the
 *     state includes the entire log
 * @param voterAddresses the peer addresses of the former voters, if they are known
 */
public record Salvage(
    StoreBuilder.Built store,
    StoreSalvage.Losses losses,
    List<KeyRange> staleRanges,
    List<Bytes> machineCommands,
    long appliedIndex,
    long term,
    @Nullable String logProblem,
    List<String> voterAddresses) {

  /**
   * Reads a backup or the directory of a stopped member, without modifying it.
   *
   * @param target receives the tables of the new store
   * @throws dev.balsa.log.CorruptLogException if the snapshot that the log needs is corrupt
   * @throws IllegalArgumentException if the directory has no data
   * @throws IOException if the log or the snapshot cannot be read, a table cannot be opened, or the
   *     files change
   */
  public static Salvage read(Path source, ImportDirectory target, TableSettings settings)
      throws IOException {
    int highestLevel = Build.current().highestLevel();
    DataDirectory.requireFinished(source);
    FileFormats.check(source, highestLevel);
    ReadableLog log = new ReadableLog(FileDisk.at(source));
    // Throws if a table exists but cannot be opened. Missing permissions are not lost data.
    LogScanner.of(source).verifyFiles(log.files(), /* readsContents= */ false);
    try (StateDirectory files = new StateDirectory(FileDisk.at(source))) {
      Replay replay = new Replay(files.open(log.files()), settings, log.start().index());
      log.readSnapshot(content -> SnapshotContent.restore(content, replay.sessions));
      boolean hasGap = log.readEntries(replay::accept);
      String recorded = LogBackup.recorded(source, "lastIndex");
      if (recorded.matches("[0-9]{1,18}")) {
        // A backup records where its log ends, and may have copied a later write in part.
        hasGap = replay.readIndex < Long.parseLong(recorded) || (hasGap && !log.isIntact());
      }
      if (replay.appliedIndex == 0) {
        throw new IllegalArgumentException(
            source + " has neither an intact snapshot nor the first entry of a log");
      }
      StoreBuilder builder = new StoreBuilder(settings, target.files());
      StoreSalvage.Losses losses =
          StoreSalvage.copy(replay.store.view(), builder, Runtime.getRuntime().maxMemory() / 8);
      // A table that a running member has deleted is indistinguishable from a lost one.
      if (!LogScanner.of(source).files().equals(log.files())) {
        throw new IOException("the files in " + source + " have changed; stop its member first");
      }
      StoreBuilder.Built built = builder.build();
      if (replay.problem != null || hasGap) {
        log.readEntriesAfter(replay.appliedIndex, replay::skip);
      }
      FrozenState snapshot =
          out -> {
            replay.machines.writeTo(out);
            built.snapshot().writeTo(out);
          };
      String voters = LogBackup.recorded(source, "voters");
      return new Salvage(
          new StoreBuilder.Built(built.view(), snapshot, built.files()),
          losses,
          replay.skipped.staleRanges(replay.store.view(), built.view(), hasGap),
          replay.machineCommands,
          replay.appliedIndex,
          Math.max(log.start().term(), replay.term),
          replay.problem == null && hasGap ? "the log is corrupt or incomplete" : replay.problem,
          voters.isEmpty()
              ? DirectorySummary.voterAddresses(source, source, highestLevel)
              : voters.lines().toList());
    }
  }

  /**
   * Applies entries to the store until one needs unreadable data. Later entries may depend on that
   * one, so they are not applied either. The application's classes are not available, so the
   * commands of its state machines are collected for the new members to apply.
   */
  private static final class Replay implements StateMachine {
    final Store store = new Store();
    final Sessions sessions = new Sessions(this);
    final List<Bytes> machineCommands = new ArrayList<>();
    final SkippedRequests skipped = new SkippedRequests();
    final StateFiles files;
    final TableSettings settings;
    FrozenState machines = out -> {};
    long appliedIndex;
    long readIndex;
    long term;
    @Nullable String problem;

    Replay(StateFiles files, TableSettings settings, long snapshotIndex) {
      this.files = files;
      this.settings = settings;
      this.appliedIndex = snapshotIndex;
      this.readIndex = snapshotIndex;
    }

    void accept(Entry entry) {
      readIndex = entry.index();
      term = Math.max(term, entry.term());
      if (problem != null) {
        return;
      }
      try {
        if (entry.kind() == EntryKind.NO_OP) {
          store.termStarted(entry);
        } else if (entry.kind() == EntryKind.COMMAND) {
          sessions.apply(entry);
        }
        appliedIndex = entry.index();
      } catch (CorruptFileException unreadable) {
        problem = unreadable.getMessage();
      }
    }

    void skip(Entry entry) {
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
    public void restore(InputStream snapshot) throws IOException {
      InputStream in = new BufferedInputStream(snapshot);
      machines = CombinedMachine.readHeader(in);
      StoreSalvage.restore(store, in, files, settings);
    }
  }
}
