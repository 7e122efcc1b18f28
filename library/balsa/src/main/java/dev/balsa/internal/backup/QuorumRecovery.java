package dev.balsa.internal.backup;

import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.BalsaStartException.Kind;
import dev.balsa.internal.member.MemberAssembly;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.log.DamagedLogException;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.directory.DataDirectoryException;
import dev.balsa.log.directory.DirectorySummary;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Another cluster, begun with one member of a cluster that has lost a majority for good. The member
 * must not run meanwhile.
 */
public final class QuorumRecovery {
  private QuorumRecovery() {}

  /**
   * Looks at the data of a member, and changes nothing.
   *
   * @param cluster the name of the former cluster, or of the new one if its beginning was
   *     interrupted
   * @throws BalsaStartException if the directory is in use, damaged, empty, or belongs to another
   *     member
   */
  public static DirectorySummary look(String cluster, Path directory, long member) {
    try {
      return DirectorySummary.at(directory, MemberConfig.id(cluster), member);
    } catch (DataDirectoryException e) {
      throw new BalsaStartException(MemberAssembly.kind(e), String.valueOf(e.getMessage()), e);
    } catch (UnsupportedFormatException e) {
      throw new BalsaStartException(Kind.UNSUPPORTED_FORMAT, String.valueOf(e.getMessage()), e);
    } catch (DamagedLogException e) {
      throw new BalsaStartException(Kind.CORRUPT, e.getMessage() + " (in " + directory + ")", e);
    } catch (IOException e) {
      throw new BalsaStartException(
          Kind.DIRECTORY_UNUSABLE, "cannot read " + directory + ": " + e.getMessage(), e);
    }
  }

  /**
   * Makes a member the only voter of another cluster with all its data, also writes that were never
   * answered. Others are added to it as new members.
   *
   * @param former with the directory, and this member at the address that it will have
   * @param newName a name that no cluster ever had
   * @throws BalsaStartException as {@link #look}
   * @throws dev.balsa.internal.backup.FormerClusterRunningException if this member and those that
   *     accept connections are a majority
   * @throws IOException if the disk fails; then it may be done again
   */
  public static void begin(MemberConfig former, long member, String newName) throws IOException {
    MemberConfig cluster = former.name(newName);
    DirectorySummary data =
        look(former.name(), NewCluster.member(cluster, member).directory(), member);
    NewCluster.createMember(
        new NewCluster.Survivor(former.name(), data), cluster, member, /* force= */ false);
  }
}
