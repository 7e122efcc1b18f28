package dev.balsa.backup;

import dev.balsa.Cluster;
import dev.balsa.log.backup.LogBackup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Saves the data of a member, and begins a new cluster with them. Both include the state machines
 * of the program, and neither runs them. Safe for use by many threads.
 */
public final class Backups {
  private Backups() {}

  /** Saves the data directory of a member, which may run, as {@link LogBackup#create} describes. */
  public static LogBackup create(Path directory, Path folder) throws IOException {
    return LogBackup.create(directory, folder, Instant.now().truncatedTo(ChronoUnit.SECONDS));
  }

  /**
   * Makes the data directory of one member from a whole backup. Do it for each member with the same
   * backup, then call {@link Cluster#start}. {@link NewCluster} has more options.
   *
   * @param cluster the new cluster, with a directory that is missing or empty
   * @throws IllegalArgumentException if the directory is not empty, or the cluster lacks this
   *     member
   * @throws FormerClusterRunningException if the cluster that was backed up is still running
   * @throws IOException if the backup is damaged or a disk fails; no directory is left then
   */
  public static void restore(Path folder, Cluster cluster, long member) throws IOException {
    LogBackup backup = LogBackup.open(folder);
    NewCluster.createMember(
        new NewCluster.Backup(backup, backup.lastIndex()), cluster, member, /* force= */ false);
  }
}
