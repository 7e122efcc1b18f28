package dev.balsa.internal.backup;

import dev.balsa.internal.member.MemberConfig;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.log.backup.LogBackup;
import dev.balsa.node.Build;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Backs up a member's data and restores it into a new cluster. Both operations include the
 * application's state machines without running them. Thread-safe.
 */
public final class Backups {
  private Backups() {}

  /**
   * Backs up the data directory of a member, which may be running; see {@link LogBackup#create}.
   */
  public static LogBackup create(Path directory, Path destination) throws IOException {
    return LogBackup.create(
        directory,
        destination,
        Instant.now().truncatedTo(ChronoUnit.SECONDS),
        Build.current().highestLevel());
  }

  /**
   * Creates one member's data directory from a complete backup. Call it for each member with the
   * same backup, then call {@link MemberConfig#start}. {@link NewCluster} has more options.
   *
   * @param cluster the new cluster; its directory must be missing or empty
   * @throws IllegalArgumentException if the directory is not empty, or the cluster lacks this
   *     member
   * @throws FormerClusterRunningException if the cluster that was backed up is still running
   * @throws IOException if the backup is corrupt or the disk fails; no directory is left behind
   */
  public static void restore(Path directory, MemberConfig cluster, long member) throws IOException {
    LogBackup backup = LogBackup.open(directory, cluster.part().build().highestLevel());
    NewCluster.createMember(
        new NewCluster.Backup(backup, backup.lastIndex(), new RestoreRequest()),
        cluster,
        member,
        /* force= */ false);
  }
}
