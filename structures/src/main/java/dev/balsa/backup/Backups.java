package dev.balsa.backup;

import dev.balsa.Cluster;
import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.log.backup.LogBackup;
import dev.balsa.log.backup.NewMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/**
 * Saves the data of a member, and begins a new cluster with them. Both include the state machines
 * of the program, and neither runs them. Safe for use by many threads.
 */
public final class Backups {
  /** The commands that a restored cluster applies first; see {@link RestoreRequest}. */
  public static final List<Bytes> RESTORE_COMMANDS =
      List.of(Commands.encode(new RestoreRequest(), StoreLimits.STANDARD));

  private Backups() {}

  /** Saves the data directory of a member, which may run, as {@link LogBackup#create} describes. */
  public static LogBackup create(Path directory, Path folder) throws IOException {
    return LogBackup.create(directory, folder, Instant.now().truncatedTo(ChronoUnit.SECONDS));
  }

  /**
   * Makes the data directory of one member from a whole backup. Do it for each member with the same
   * backup, then call {@link Cluster#start}.
   *
   * @param cluster the new cluster, with a directory that is missing or empty
   * @throws IllegalArgumentException if the directory is not empty, or the cluster lacks this
   *     member
   * @throws IOException if the backup is damaged or a disk fails; no directory is left then
   */
  public static void restore(Path folder, Cluster cluster, long member) throws IOException {
    LogBackup backup = LogBackup.open(folder);
    member(cluster, member).restore(backup, backup.lastIndex(), RESTORE_COMMANDS);
  }

  /**
   * A member of a new cluster, to restore a part of a backup for it.
   *
   * @throws IllegalArgumentException if the cluster has no directory, or lacks this member
   */
  public static NewMember member(Cluster cluster, long member) {
    Path directory = cluster.directory();
    if (directory == null) {
      throw new IllegalArgumentException("name the new data directory with directory(path)");
    }
    List<Configuration.Address> voters =
        cluster.members().stream()
            .map(each -> new Configuration.Address(each.id(), each.address()))
            .toList();
    return new NewMember(
        directory,
        cluster.clusterId(),
        cluster.member(member).id(),
        voters,
        cluster.memberSettings().log());
  }
}
