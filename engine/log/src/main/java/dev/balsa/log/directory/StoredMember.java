package dev.balsa.log.directory;

import dev.balsa.core.Configuration;
import dev.balsa.log.disk.FileDisk;
import dev.balsa.log.disk.StrictFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The member that a data directory belongs to.
 *
 * @param identity the identity as of the last start
 * @param initialVoters the initial voters of the cluster; empty if the member joined later
 * @param startedWith the members and addresses configured at the last start
 * @param aliases see {@link Bootstrap#aliases}
 */
public record StoredMember(
    Identity identity,
    List<Long> initialVoters,
    List<Configuration.Address> startedWith,
    List<Long> aliases) {
  /**
   * Reads the identity file without modifying it. The member may be running.
   *
   * @param highestLevel the highest cluster level that the build supports
   * @return null if the directory does not exist or has never been used
   * @throws DataDirectoryException if the identity is corrupt or unreadable, or is missing although
   *     a log exists
   */
  public static @Nullable StoredMember at(Path directory, int highestLevel)
      throws DataDirectoryException {
    try {
      if (!StrictFiles.isDirectory(directory)) {
        return null;
      }
      FileFormats.check(directory, highestLevel);
      IdentitySlot slot =
          IdentityFile.peek(FileDisk.at(directory.toRealPath()), directory, highestLevel);
      return slot == null
          ? null
          : new StoredMember(
              slot.identity(), slot.initialVoters(), slot.startedWith(), slot.aliases());
    } catch (DataDirectoryException e) {
      throw e;
    } catch (IOException e) {
      throw new DataDirectoryException(directory, e);
    }
  }
}
