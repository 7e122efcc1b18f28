package dev.balsa.internal.backup;

import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.BalsaStartException.Kind;
import dev.balsa.internal.member.MemberAssembly;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.log.CorruptLogException;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.directory.DataDirectoryException;
import dev.balsa.log.directory.DirectorySummary;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.StoredMember;
import dev.balsa.node.Build;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Reads the data of a surviving member of a cluster that has permanently lost its quorum. The
 * member must be stopped.
 */
public final class QuorumRecovery {
  private QuorumRecovery() {}

  /**
   * Returns the cluster and member that a directory belongs to.
   *
   * @throws BalsaStartException if the directory is empty or its identity cannot be read
   */
  public static Identity identity(Path directory) {
    try {
      StoredMember stored = StoredMember.at(directory, Build.current().highestLevel());
      if (stored == null) {
        throw new DataDirectoryException(directory, new DataDirectoryException.Problem.Empty());
      }
      return stored.identity();
    } catch (DataDirectoryException e) {
      throw MemberAssembly.startFailure(e);
    }
  }

  /**
   * Reads the data of a member without modifying it.
   *
   * @param cluster the name of the former cluster
   * @throws BalsaStartException if the directory is in use, corrupt, empty, or belongs to another
   *     member
   */
  public static DirectorySummary inspect(String cluster, Path directory, long member) {
    try {
      return DirectorySummary.at(
          directory, MemberConfig.id(cluster), member, Build.current().highestLevel());
    } catch (DataDirectoryException e) {
      throw MemberAssembly.startFailure(e);
    } catch (UnsupportedFormatException e) {
      throw new BalsaStartException(Kind.UNSUPPORTED_FORMAT, String.valueOf(e.getMessage()), e);
    } catch (CorruptLogException e) {
      throw new BalsaStartException(Kind.CORRUPT, e.getMessage() + " (in " + directory + ")", e);
    } catch (IOException e) {
      throw MemberAssembly.startFailure(new DataDirectoryException(directory, e));
    }
  }

  /**
   * Like {@link #inspect}, but also accepts a member whose recovery under the new name was
   * interrupted and that has not been started since.
   */
  public static NewCluster.Survivor survivor(
      String formerName, String newName, Path directory, long member) {
    try {
      return new NewCluster.Survivor(formerName, inspect(formerName, directory, member));
    } catch (BalsaStartException e) {
      if (e.kind() == Kind.IDENTITY_MISMATCH && isRecovering(newName, directory)) {
        return new NewCluster.Survivor(newName, inspect(newName, directory, member));
      }
      throw e;
    }
  }

  /** A recovery clears the stored member list, and only a successful start sets it. */
  private static boolean isRecovering(String newName, Path directory) {
    try {
      StoredMember stored = StoredMember.at(directory, Build.current().highestLevel());
      return stored != null
          && stored.identity().clusterId() == MemberConfig.id(newName)
          && stored.startedWith().isEmpty();
    } catch (DataDirectoryException unreadable) {
      return false;
    }
  }
}
