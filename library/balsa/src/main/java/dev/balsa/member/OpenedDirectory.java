package dev.balsa.member;

import dev.balsa.BalsaStartException;
import dev.balsa.BalsaStartException.Kind;
import dev.balsa.Cluster;
import dev.balsa.Member;
import dev.balsa.core.Configuration;
import dev.balsa.core.Configuration.Address;
import dev.balsa.core.Recovered;
import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.directory.DataDirectory;
import dev.balsa.log.listing.LogScanner;
import dev.balsa.log.segments.SegmentedLog;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The data of a member that is about to start.
 *
 * @param isBlank whether there are none yet, and no known peers
 */
public record OpenedDirectory(DataDirectory directory, SegmentedLog log, boolean isBlank) {
  private static final System.Logger LOG = AsyncLogger.of(OpenedDirectory.class);

  /**
   * Opens the data directory. If its data is damaged, old or missing, and members may rejoin by
   * themselves, the data is set aside and the member begins again.
   *
   * @throws BalsaStartException if the directory cannot be used
   */
  static OpenedDirectory of(Cluster cluster, long member) {
    try {
      return open(cluster, member);
    } catch (BalsaStartException lost) {
      Path path = cluster.directory();
      // The only voter has no peer to get its data from.
      if (path == null
          || !(cluster.part().rejoins() || reusesNumber(cluster, path, lost))
          || cluster.members().size() == 1
          || !hasLostItsPast(lost)) {
        throw lost;
      }
      String text =
          lost.getMessage()
              + " Member "
              + member
              + " now begins anew, as cluster "
              + cluster.name()
              + " allows; its former data are in ";
      try {
        LOG.log(Level.WARNING, text + DataDirectory.setAside(path));
      } catch (IOException e) {
        lost.addSuppressed(e);
        throw lost;
      }
      return open(cluster, member);
    }
  }

  /**
   * The voters with which the cluster began. Only their addresses come from the list of this start.
   */
  Configuration initial(Cluster cluster) {
    List<Long> voters = directory.bootstrap().voters();
    List<Address> addresses = new ArrayList<>();
    for (Member each : cluster.members()) {
      if (voters.contains(each.id())) {
        addresses.add(new Address(each.id(), each.address()));
      }
    }
    return new Configuration(voters, List.of(), List.of(), List.of(), addresses);
  }

  /** Whether the log or a snapshot names members, so that they were changed since the beginning. */
  public boolean hasChangedMembers() {
    Recovered recovered = log.recovered();
    return !recovered.configurations().isEmpty()
        || (recovered.snapshot() != null
            && !recovered
                .snapshot()
                .configuration()
                .electorate()
                .equals(directory.bootstrap().voters()));
  }

  /** The configurations that this member knows, the newest last. */
  public List<Configuration> configurations(Cluster cluster) {
    Recovered recovered = log.recovered();
    SnapshotMeta snapshot = recovered.snapshot();
    List<Configuration> known = new ArrayList<>();
    known.add(snapshot == null ? initial(cluster) : snapshot.configuration());
    recovered.configurations().forEach(each -> known.add(each.configuration()));
    return known;
  }

  private static OpenedDirectory open(Cluster cluster, long member) {
    DataDirectory directory = MemberAssembly.openDirectory(cluster, member);
    boolean isBlank = directory.knownPeers().isEmpty();
    SegmentedLog log = null;
    try {
      log = MemberAssembly.openLog(directory, cluster);
      return new OpenedDirectory(directory, log, isBlank && log.recovered().lastIndex() == 0);
    } finally {
      if (log == null) {
        MemberAssembly.closeQuietly(directory);
      }
    }
  }

  /**
   * Whether a new member was rejected, before it got an entry, because its number was once used.
   */
  private static boolean reusesNumber(Cluster cluster, Path path, BalsaStartException failure) {
    if (!cluster.part().joins() || failure.kind() != Kind.RETIRED) {
      return false;
    }
    try {
      return LogScanner.of(path).verify().lastIndex() == 0;
    } catch (IOException e) {
      failure.addSuppressed(e);
      return false;
    }
  }

  /** Whether the data were lost, and not only in use by another process. */
  private static boolean hasLostItsPast(BalsaStartException failure) {
    return failure.kind() == Kind.DAMAGED || failure.kind() == Kind.RETIRED;
  }
}
