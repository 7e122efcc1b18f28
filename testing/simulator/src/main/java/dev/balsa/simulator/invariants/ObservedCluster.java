package dev.balsa.simulator.invariants;

import dev.balsa.core.Configuration;
import dev.balsa.core.ConfigurationAt;
import dev.balsa.log.directory.MemberId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The whole cluster as an onlooker knows it. */
public final class ObservedCluster {
  private final Configuration began;
  private final List<Member> members = new ArrayList<>();
  private final Map<Long, Member> successors = new HashMap<>();

  /** The entries that any member has reported as committed. */
  final LogFacts committed = new LogFacts();

  /** A cluster whose members never change. */
  ObservedCluster(Configuration began) {
    this(began, began.voters().size());
  }

  /**
   * A cluster that has not started.
   *
   * @param began its members at first
   * @param machines the most members that it may have later, from 1
   */
  ObservedCluster(Configuration began, int machines) {
    this.began = began;
    for (long id = 1; id <= machines; id++) {
      members.add(new Member(id));
    }
  }

  /** All present, earlier and possible members: the first ones by id, then their replacements. */
  public List<Member> members() {
    return members;
  }

  /** One member. */
  public Member member(long id) {
    return MemberId.isSuccessor(id) ? successor(id) : members.get((int) id - 1);
  }

  private Member successor(long id) {
    Member known = successors.get(id);
    if (known == null) {
      known = new Member(id);
      successors.put(id, known);
      members.add(known);
    }
    return known;
  }

  /** The entries that any member has reported as committed. */
  public LogFacts committed() {
    return committed;
  }

  /** The first configuration of the cluster. */
  Configuration began() {
    return began;
  }

  /** The last configuration that any member has said to be committed. */
  public Configuration configuration() {
    return committed.configuration(began).configuration();
  }

  /** Index of the entry that {@link #configuration} stands in, 0 if it is none. */
  public long configurationIndex() {
    return committed.configuration(began).index();
  }

  /** The configuration as of an entry. */
  public Configuration configurationAt(long index) {
    return committed.configurationAt(index, began).configuration();
  }

  /** Whether a member had a place in a configuration that any member has said to be committed. */
  public boolean wasMember(long id) {
    return began.isMember(id)
        || committed.configurations().stream().anyMatch(each -> each.configuration().isMember(id));
  }

  /** The configuration in force at a member (§6). */
  Configuration inForceAt(Member member) {
    return member.log.configuration(began).configuration();
  }

  /** The last committed configuration, and those after it that a member may still hold. */
  public List<Configuration> ahead() {
    List<Configuration> all = new ArrayList<>(List.of(configuration()));
    long index = configurationIndex();
    for (Member member : members) {
      for (LogFacts log : List.of(member.log, member.durable)) {
        for (ConfigurationAt each : log.configurations()) {
          if (each.index() >= index) {
            all.add(each.configuration());
          }
        }
      }
    }
    return all;
  }

  /** The configurations by which a member's leader may have counted copies of an entry. */
  List<Configuration> counting(Member member, long index) {
    List<Configuration> all = new ArrayList<>();
    all.add(member.log.configurationAt(index, began).configuration());
    for (ConfigurationAt each : member.log.configurations()) {
      if (each.index() > index) {
        all.add(each.configuration());
      }
    }
    return all;
  }

  /**
   * Whether a member may use a configuration in which it decides alone. A copy of its directory
   * would lead before another member can tell it of later entries.
   */
  public boolean decidesAlone(long id) {
    Member member = member(id);
    List<Configuration> all = counting(member, member.durable.lastIndex());
    all.add(member.durable.configuration(began).configuration());
    return all.stream().anyMatch(each -> each.isQuorum(voter -> voter == id));
  }

  /**
   * Whether a member holds an entry durably, or held it until its disk was damaged: it may have
   * acknowledged it, and no other member can know better.
   */
  boolean isDurableOn(long id, long index, long term) {
    Member member = member(id);
    return member.keeps(index, term) || member.heldOnce.holds(index, term);
  }

  int durableOn(long index, long term) {
    return (int) members.stream().filter(each -> isDurableOn(each.id, index, term)).count();
  }

  /** Whether a quorum holds an entry, as {@link #isDurableOn}. */
  boolean isDurableOnQuorum(Configuration configuration, long index, long term) {
    return Quorum.agrees(configuration, id -> isDurableOn(id, index, term));
  }

  /** Records that the network has duplicated or reordered a message between two members. */
  public void linkFault(long one, long other) {
    member(one).linkFaultTerms.merge(other, member(one).term, Math::max);
    member(other).linkFaultTerms.merge(one, member(other).term, Math::max);
  }
}
