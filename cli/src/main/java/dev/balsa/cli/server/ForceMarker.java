package dev.balsa.cli.server;

import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.disk.StrictFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/**
 * An empty file that records that {@code --force-new-cluster} has acted. A flag that is left in the
 * settings would otherwise drop the other members at a later start, and they would form a second
 * cluster.
 */
final class ForceMarker {
  private static final String NAME = "new-cluster-forced";

  private ForceMarker() {}

  /** Returns whether the flag is on and has not acted yet. Logs why, if it is ignored. */
  static boolean shouldForce(Flags flags) throws IOException {
    if (!flags.isOn(Flag.FORCE_NEW_CLUSTER)) {
      return false;
    }
    Path marker = flags.memberDirectory().resolve(NAME);
    if (!StrictFiles.exists(marker)) {
      return true;
    }
    ServerLog.warn(
        ("%s is ignored, because it has already made a new cluster from this directory; remove"
                + " the flag. To force a new cluster again, delete %s")
            .formatted(Flag.FORCE_NEW_CLUSTER, marker.toAbsolutePath().normalize()));
    return false;
  }

  /** Durably records a completed recovery. */
  static void create(Flags flags) throws IOException {
    FileDisk disk = FileDisk.at(flags.memberDirectory());
    disk.createEmpty(NAME);
    disk.sync();
  }

  /**
   * Lets the flag act again once it has been removed. Call it only after the member has started,
   * because a command that finds the directory in use says nothing about the member's settings.
   */
  static void deleteIfFlagIsOff(Flags flags) {
    if (!flags.isOn(Flag.FORCE_NEW_CLUSTER)) {
      try {
        if (StrictFiles.exists(flags.memberDirectory().resolve(NAME))) {
          FileDisk disk = FileDisk.at(flags.memberDirectory());
          disk.delete(NAME);
          disk.sync();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
