package dev.balsa.log.directory;

import dev.balsa.core.Configuration;
import dev.balsa.log.disk.FileDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The member that a data directory belongs to.
 *
 * @param identity as of its last start
 * @param initialVoters the voters with which its cluster began; empty if it joined later
 * @param startedWith the members and addresses in the settings of its last start
 */
public record StoredMember(
    Identity identity, List<Long> initialVoters, List<Configuration.Address> startedWith) {
  /**
   * Reads the identity file, and changes nothing. The member may run.
   *
   * @return null if the directory does not exist or no member has used it
   * @throws DataDirectoryException if the identity is damaged, missing beside a log, or cannot be
   *     read
   */
  public static @Nullable StoredMember at(Path directory) throws DataDirectoryException {
    if (!Files.isDirectory(directory)) {
      return null;
    }
    try {
      FileFormats.check(directory);
      IdentitySlot slot = IdentityFile.look(FileDisk.at(directory.toRealPath()), directory);
      return slot == null
          ? null
          : new StoredMember(slot.identity(), slot.initialVoters(), slot.startedWith());
    } catch (DataDirectoryException e) {
      throw e;
    } catch (IOException e) {
      throw new DataDirectoryException(directory, e);
    }
  }
}
