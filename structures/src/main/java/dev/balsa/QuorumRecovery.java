package dev.balsa;

import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.BalsaStartException.Kind;
import dev.balsa.core.Configuration;
import dev.balsa.core.Configuration.Address;
import dev.balsa.core.Entry;
import dev.balsa.core.HardState;
import dev.balsa.log.DamagedLogException;
import dev.balsa.log.SegmentedLog;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.directory.DataDirectoryException;
import dev.balsa.log.directory.DirectoryLook;
import dev.balsa.member.MemberAssembly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Another cluster, begun with one member of a cluster that has lost a majority for good. The member
 * must not run meanwhile.
 */
public final class QuorumRecovery {
  /*
   * The other cluster has another name and a random bootstrap id before its only voter is written
   * into the log. So the former members refuse it, should they be found after all, and so does any
   * other survivor that was recovered as well. If the machine stops between the two steps, the
   * directory belongs to the new cluster and its log may still name the old voters; then no member
   * can lead, and the recovery is repeated.
   *
   * The entry has a term of its own, so no other log holds another entry at its place in that term.
   */
  private QuorumRecovery() {}

  /**
   * Looks at the data of a member, and changes nothing.
   *
   * @param cluster the name of the former cluster, or of the new one if its beginning was
   *     interrupted
   * @throws BalsaStartException if the directory is in use, damaged, empty, or belongs to another
   *     member
   */
  public static DirectoryLook look(String cluster, Path directory, long member) {
    try {
      return DirectoryLook.at(directory, Cluster.id(cluster), member);
    } catch (DataDirectoryException e) {
      throw new BalsaStartException(MemberAssembly.kind(e), String.valueOf(e.getMessage()), e);
    } catch (UnsupportedFormatException e) {
      throw new BalsaStartException(Kind.UNSUPPORTED_FORMAT, String.valueOf(e.getMessage()), e);
    } catch (DamagedLogException e) {
      throw new BalsaStartException(Kind.DAMAGED, e.getMessage() + " (in " + directory + ")", e);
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
   * @throws IOException if the disk fails; then it may be done again
   */
  public static void begin(Cluster former, long member, String newName) throws IOException {
    String address = former.member(member).address();
    try (DataDirectory directory = MemberAssembly.openDirectory(former, member);
        SegmentedLog log = MemberAssembly.openLog(directory, former)) {
      long self = directory.identity().memberId();
      long term = log.recovered().hardState().term() + 1;
      Configuration alone =
          new Configuration(
              List.of(self), List.of(), List.of(), List.of(), List.of(new Address(self, address)));
      directory.recover(Cluster.id(newName));
      log.append(
          new HardState(term, self),
          List.of(Entry.of(log.recovered().lastIndex() + 1, term, alone)));
      log.sync();
    }
  }
}
