package dev.balsa.simulator.invariants;

import dev.balsa.core.Configuration;
import dev.balsa.core.Effect;
import dev.balsa.core.Mark;
import dev.balsa.core.Message;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;

/**
 * A leader grants lease reads only while a majority, including itself, has heard from it recently
 * enough, by their own clocks, to withhold their votes from other servers. A voter keeps that
 * promise across restarts (dissertation §6.4.1). Only a leadership transfer overrides promises, so
 * a leader that has sent TimeoutNow grants no further lease reads in its term.
 */
final class LeasesHold implements Property {
  private record Heard(long leader, long term, long nanos) {
    static final Heard NONE = new Heard(0, 0, 0);
  }

  /** The votes and promises of a member, which survive restarts. */
  private static final class Voter {
    boolean promises;
    Heard last = Heard.NONE;

    /** The last contact with a leader that the member still followed at the end of its turn. */
    Heard followed = Heard.NONE;

    final Set<Long> wantedTerms = new HashSet<>();

    /** The terms whose established leader sent a late vote request in this turn. */
    final Set<Long> wonTerms = new HashSet<>();

    /** The terms, later than the followed one, whose leaders made contact in this turn. */
    final Set<Long> laterTerms = new HashSet<>();
  }

  private final ObservedCluster cluster;
  private final long electionNanos;
  private final LongUnaryOperator clocks;
  private final PerMember<Voter> voters = new PerMember<>(Voter::new);
  private final PerMember<Set<Long>> handedOver = new PerMember<>(HashSet::new);

  /**
   * Creates the property.
   *
   * @param clocks returns the time on a member's clock
   */
  LeasesHold(ObservedCluster cluster, long electionNanos, LongUnaryOperator clocks) {
    this.cluster = cluster;
    this.electionNanos = electionNanos;
    this.clocks = clocks;
  }

  @Override
  public void hearing(Member member, Message message, long nowNanos) {
    Voter voter = voters.of(member);
    if (message instanceof Message.AppendEntries && message.term() >= member.term) {
      voter.last = new Heard(message.from(), message.term(), nowNanos);
      if (message.term() > voter.followed.term()) {
        voter.laterTerms.add(message.term());
      }
    } else if (message instanceof Message.RequestVote request) {
      if (request.byTransfer()) {
        voter.wantedTerms.add(request.term());
      }
      if (voter.last.leader() == request.from() && voter.last.term() == request.term()) {
        voter.wonTerms.add(request.term());
      }
    }
  }

  @Override
  public void turned(Member member, long nowNanos, List<Effect> effects) {
    for (int i = 0; i < effects.size(); i++) {
      switch (effects.get(i)) {
        case Effect.Noted noted when noted.mark() == Mark.LEASE_READ -> granted(member);
        case Effect.Send send -> said(member, send.message(), nowNanos);
        case Effect.Persist write ->
            write.thenSend().forEach(message -> said(member, message, nowNanos));
        default -> {}
      }
    }
    Voter voter = voters.of(member);
    if (voter.last.term() >= member.term) {
      voter.followed = voter.last;
    }
    voter.laterTerms.clear();
    voter.wonTerms.clear();
    // Reads granted in the turn that sends TimeoutNow were granted before it was sent.
    for (int i = 0; i < effects.size(); i++) {
      if (effects.get(i) instanceof Effect.Send send
          && send.message() instanceof Message.TimeoutNow word) {
        handedOver.of(member).add(word.term());
      }
    }
  }

  private void granted(Member leader) {
    if (handedOver.of(leader).contains(leader.term)) {
      throw new InvariantViolation(
          "a transferring leader has no lease",
          leader + " grants a lease read in term " + leader.term);
    }
    Configuration configuration = cluster.activeConfiguration(leader);
    if (!Quorum.agrees(configuration, id -> id == leader.id || isBound(id, leader))) {
      throw new InvariantViolation(
          "a leaseholder cannot be replaced",
          leader
              + " grants a lease read, but no majority of "
              + configuration
              + " is withholding its votes");
    }
  }

  private boolean isBound(long id, Member leader) {
    Heard heard = voters.of(id).last;
    return heard.leader() == leader.id
        && heard.term() == leader.term
        && clocks.applyAsLong(id) - heard.nanos() < electionNanos;
  }

  private void said(Member member, Message message, long nowNanos) {
    Voter voter = voters.of(member);
    if (message instanceof Message.AppendEntriesResponse response) {
      voter.promises |= response.promiseMillis() > 0;
    } else if (message instanceof Message.RequestVoteResponse response && response.granted()) {
      votes(member, voter, response.to(), response.term(), nowNanos);
    } else if (message instanceof Message.RequestVote request && !request.byTransfer()) {
      votes(member, voter, member.id, request.term(), nowNanos);
    }
  }

  private void votes(Member member, Voter voter, long candidate, long term, long nowNanos) {
    Heard heard = voter.followed;
    if (voter.promises
        && heard.leader() != candidate
        && heard.term() < term
        && heard.term() > 0
        && !voter.wantedTerms.contains(term)
        && !hasLedBetween(voter, heard.term(), term)
        && !voter.wonTerms.contains(term)
        && nowNanos - heard.nanos() < electionNanos) {
      throw new InvariantViolation(
          "a promised vote is given to no other server",
          member
              + " votes for "
              + candidate
              + " in term "
              + term
              + " but heard from leader "
              + heard.leader()
              + " "
              + (nowNanos - heard.nanos()) / 1_000
              + " us earlier");
    }
  }

  /** The election of an intermediate leader proves that the earlier leader's lease had expired. */
  private static boolean hasLedBetween(Voter voter, long earlier, long later) {
    return voter.laterTerms.stream().anyMatch(term -> term > earlier && term < later);
  }
}
