package dev.balsa.simulator.mutants;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The known bugs that are planted in the current sources and that the simulator must detect. */
public final class Mutants {
  private Mutants() {}

  /** Returns all mutants, grouped by topic. */
  static Map<String, List<Mutant>> groups() {
    Map<String, List<Mutant>> groups = new LinkedHashMap<>();
    groups.put("Elections", MutantsOfElection.ALL);
    groups.put("Replication", MutantsOfReplication.ALL);
    groups.put("Snapshots", MutantsOfSnapshots.ALL);
    groups.put("Reads", MutantsOfReads.ALL);
    groups.put("Leadership", MutantsOfLeadership.ALL);
    groups.put("Membership", MutantsOfMembers.ALL);
    groups.put("Data loss and rejoining", MutantsOfRejoin.ALL);
    groups.put("Node", MutantsOfNode.ALL);
    groups.put("Client port", MutantsOfPort.ALL);
    groups.put("Sessions", MutantsOfSessions.ALL);
    groups.put("State divergence", MutantsOfStates.ALL);
    groups.put("Full disks", MutantsOfSpace.ALL);
    groups.put("Storage", MutantsOfStorage.ALL);
    groups.put("Leases, watches, history and users", MutantsOfStore.ALL);
    groups.put("Tables", MutantsOfTables.ALL);
    groups.put("Cluster levels", MutantsOfLevels.ALL);
    return groups;
  }

  /** Returns the known bugs that are not planted, with the reasons. */
  static Map<String, String> notPlanted() {
    Map<String, String> reason = new LinkedHashMap<>();
    reason.put("M44", "no linearizable read depends on a clock");
    reason.put("R5", "same as M10");
    reason.put("R6", "same as M09");
    reason.put("E3", "same as M25");
    reason.put(
        "E5",
        "M27 covers commands applied twice after a restart; the log is read only at "
            + "startup, and the state is held only in memory");
    return reason;
  }

  public static List<Mutant> all() {
    return groups().values().stream().flatMap(List::stream).toList();
  }
}
