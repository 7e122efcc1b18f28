package dev.balsa.node.requests;

import dev.balsa.core.Configuration;
import dev.balsa.core.Configuration.Address;
import dev.balsa.core.Effect;
import dev.balsa.core.MembershipTarget;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.MembershipView;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.Transport;
import dev.balsa.node.turns.ApplierMail;
import dev.balsa.node.turns.RefusalText;
import dev.balsa.node.turns.Request.MemberChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The membership changes that clients of this member asked for, from the append of the first entry
 * to the end (dissertation chapter 4). Used by the consensus thread.
 */
final class OpenChanges {
  /*
   * A change is computed from the configuration in force in the turn in which the core gets it. So
   * two clients that add one member each do not undo each other's work: the second change includes
   * the first, and both succeed together. Only the leader computes changes, because another member
   * may know an old configuration.
   *
   * An appended change continues under the next leader, or is undone. This member could tell which
   * only by following every configuration, and so can its clients. So they get "unknown" as the
   * answer when this member loses leadership.
   */

  /** A change for the core, with its request and the members before it. */
  record RequestedChange(MemberChange request, MembershipTarget before, MembershipTarget target)
      implements OpenRequests.Open {}

  private final long self;
  private final Transport transport;
  private final List<ApplierMail> toApplier;
  private final NavigableMap<Long, RequestedChange> byIndex = new TreeMap<>();
  private MembershipView members;

  /**
   * Creates an empty table.
   *
   * @param members the members at the start of the node
   */
  OpenChanges(long self, MembershipView members, Transport transport, List<ApplierMail> toApplier) {
    this.transport = transport;
    this.self = self;
    this.members = members;
    this.toApplier = toApplier;
  }

  /** The members in force. */
  MembershipView members() {
    return members;
  }

  /**
   * Computes the change for the core.
   *
   * @throws NotDone if this member does not lead, or if the change is not possible
   */
  RequestedChange judge(MemberChange request, boolean leads, long leader) {
    if (members.configuration().isNone()) {
      throw RefusalText.notAdded(self);
    }
    if (!leads) {
      throw RefusalText.notLeading(self, leader);
    }
    MembershipTarget before = MembershipTarget.from(members.configuration());
    try {
      MembershipTarget change = request.change().apply(before);
      checkAddresses(change);
      checkCopies(change);
      return new RequestedChange(request, before, change);
    } catch (RuntimeException wrong) {
      throw RefusalText.refused(String.valueOf(wrong.getMessage()));
    }
  }

  /**
   * Added members make a cluster look larger than it is, so an operator may remove a voter without
   * noticing that one copy of the data remains. A replacement needs no check: the old voter stays
   * until the new one has caught up.
   */
  private void checkCopies(MembershipTarget change) {
    Configuration now = members.configuration();
    long remaining = now.voters().stream().filter(change.voters()::contains).count();
    boolean onlyRemoves =
        now.targetVoters().containsAll(change.voters())
            && now.voters().stream()
                .anyMatch(id ->
                    now.targetVoters().contains(id)
                        && !change.voters().contains(id)
                        && !change.learners().contains(id));
    boolean hasAddedMembers = change.voters().size() + change.learners().size() > remaining;
    if (onlyRemoves
        && remaining == 1
        && hasAddedMembers
        && change.learners().stream().noneMatch(transport::isConnected)) {
      throw new IllegalArgumentException(RefusalText.SINGLE_COPY);
    }
  }

  /** Two members cannot have the same address. */
  private void checkAddresses(MembershipTarget change) {
    Map<Long, String> addresses = new TreeMap<>();
    for (Address each : members.configuration().addresses()) {
      addresses.put(each.member(), each.address());
    }
    for (Address each : change.addresses()) {
      addresses.put(each.member(), each.address());
    }
    Map<String, Long> taken = new HashMap<>();
    addresses.forEach((member, address) -> {
      boolean stays = change.voters().contains(member) || change.learners().contains(member);
      Long other = stays ? taken.put(address, member) : null;
      if (other != null) {
        throw new IllegalArgumentException(
            "members " + other + " and " + member + " would share " + address);
      }
    });
  }

  /** The core has appended the first configuration of a change. */
  void appended(RequestedChange change, long index) {
    byIndex.put(index, change);
  }

  /** Another configuration is in force, or the present one was committed. */
  void changed(Effect.ConfigurationChanged effect) {
    members = new MembershipView(effect.configuration(), effect.index(), effect.committed());
    if (!members.isCommitted() || members.configuration().isJoint()) {
      return;
    }
    Map<Long, RequestedChange> over = byIndex.headMap(effect.index(), true);
    over.values().removeIf(this::end);
  }

  /** Answers a change that is done, also if others go on, or that no longer can be. */
  private boolean end(RequestedChange change) {
    if (isDone(change, members.configuration())) {
      toApplier.add(new ApplierMail.Succeeded<>(change.request(), members));
      return true;
    }
    if (members.isChanging()) {
      return false;
    }
    toApplier.add(
        new ApplierMail.Ended(
            List.of(change.request()),
            RefusalText.refused("another membership change replaced this one")));
    return true;
  }

  /**
   * Whether the members are as the change wanted, even if another change did it. A new member may
   * have come with a later data directory than the one that the change named.
   */
  private static boolean isDone(RequestedChange change, Configuration end) {
    MembershipTarget before = change.before();
    MembershipTarget target = change.target();
    return target.voters().stream()
            .allMatch(id -> before.voters().contains(id) || hasNumber(end.voters(), id))
        && target.learners().stream()
            .allMatch(id ->
                before.learners().contains(id)
                    || (hasNumber(end.learners(), id) && !hasNumber(end.voters(), id)))
        && Stream.concat(before.voters().stream(), before.learners().stream())
            .allMatch(id ->
                target.voters().contains(id)
                    || target.learners().contains(id)
                    || !end.isMember(id));
  }

  private static boolean hasNumber(Collection<Long> members, long id) {
    return members.stream().anyMatch(member -> MemberId.isSameNumber(member, id));
  }

  /** Ends the requests whose deadline has passed; their changes continue. */
  void expire(long nowNanos) {
    end(
        nowNanos,
        "the change did not complete in time, because a new voter has not caught up or no"
            + " majority answers; it goes on");
  }

  /** Ends all requests, because this member can no longer follow their changes. */
  void giveUp(String why) {
    end(Long.MAX_VALUE, why);
  }

  private void end(long nowNanos, String why) {
    List<MemberChange> over = new ArrayList<>();
    byIndex
        .values()
        .removeIf(
            change -> change.request().deadlineNanos() <= nowNanos && over.add(change.request()));
    if (!over.isEmpty()) {
      toApplier.add(new ApplierMail.Ended(over, new Unknown(why)));
    }
  }

  /** The earliest deadline, or {@link Long#MAX_VALUE}. */
  long deadlineNanos() {
    long earliestNanos = Long.MAX_VALUE;
    for (RequestedChange change : byIndex.values()) {
      earliestNanos = Math.min(earliestNanos, change.request().deadlineNanos());
    }
    return earliestNanos;
  }
}
