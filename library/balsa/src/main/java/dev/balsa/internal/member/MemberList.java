package dev.balsa.internal.member;

import dev.balsa.Member;
import dev.balsa.core.Configuration;
import dev.balsa.core.Configuration.Address;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.BalsaStartException.Kind;
import dev.balsa.log.directory.MemberId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Compares the member list of a restart with the recorded one. The list only supplies addresses. A
 * different list is rejected, because it is usually an attempt to change the voters.
 */
public final class MemberList {
  /*
   * Until the first membership change, the list must match the initial voters. Afterward, a member
   * may be started with an old, current or intermediate list, so only members that the cluster
   * never had are rejected. The log does not retain removed members, so the list from the previous
   * start is also accepted: a command line that worked once keeps working.
   */
  private MemberList() {}

  /**
   * Lets the list pass, and remembers it.
   *
   * @throws BalsaStartException of kind MEMBERSHIP_MISMATCH
   */
  public static void check(OpenedDirectory opened, MemberConfig cluster, long member) {
    List<Long> listed = cluster.members().stream().map(Member::id).toList();
    List<Address> list =
        cluster.members().stream().map(each -> new Address(each.id(), each.address())).toList();
    boolean asBefore =
        listed.equals(opened.directory().startedWith().stream().map(Address::member).toList());
    Set<Long> known = new TreeSet<>();
    // The initial voter of a recovered cluster can be a replacement, whose ID is not its number.
    opened.directory().bootstrap().voters().forEach(id -> known.add(MemberId.number(id)));
    List<Configuration> configurations = opened.configurations(cluster);
    for (Configuration each : configurations) {
      each.members().forEach(id -> known.add(MemberId.number(id)));
    }
    boolean changed = opened.hasChangedMembers();
    Set<Long> added = new TreeSet<>(listed);
    added.removeAll(known);
    Set<Long> missing = new TreeSet<>(known);
    missing.removeAll(listed);
    if (!asBefore && !known.isEmpty() && (!added.isEmpty() || (!changed && !missing.isEmpty()))) {
      throw new BalsaStartException(
          Kind.MEMBERSHIP_MISMATCH,
          text(cluster, member, listed, configurations, added, missing),
          null);
    }
    try {
      opened.directory().startedWith(list);
    } catch (IOException e) {
      throw new BalsaStartException(
          Kind.DIRECTORY_UNUSABLE,
          "cannot write to " + cluster.directory() + ": " + e.getMessage(),
          e);
    }
  }

  private static String text(
      MemberConfig cluster,
      long member,
      List<Long> listed,
      List<Configuration> configurations,
      Set<Long> added,
      Set<Long> missing) {
    List<String> commands = new ArrayList<>();
    for (long id : added) {
      commands.add("'balsa member add " + id + " " + cluster.member(id).address() + "'");
    }
    if (added.isEmpty()) {
      missing.forEach(id -> commands.add("'balsa member remove " + id + "'"));
    }
    List<String> now = configurations.getLast().members().stream().map(MemberId::text).toList();
    return "Member "
        + member
        + " was started with members "
        + listed
        + ", but its cluster has members "
        + now
        + ". The member list only provides addresses. Start it with the cluster's "
        + "current members, then change the membership with "
        + String.join(", ", commands)
        + " (in an application: addVoter or removeMember). If the cluster is new and has no data, "
        + "clear the data directories of all members and restart them.";
  }
}
