package dev.balsa.node.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.log.directory.Bootstrap;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.Build;
import dev.balsa.testing.FaultsTest;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how members that are empty, or were restored separately from one backup, form a cluster.
 */
class FormationTest {
  private static final int RUNS = 300;

  private final Random random = new Random(1);
  private long nowNanos;

  private record Member(long id, Admission admission) {
    long bootstrapId() {
      return admission.bootstrapId();
    }
  }

  private static List<Long> voters(int size) {
    return LongStream.rangeClosed(1, size).boxed().toList();
  }

  private Member restored(long id, int size, long backup) {
    return member(id, size, Bootstrap.unformed(7, voters(size), List.of(backup)));
  }

  /** Returns new directories for all members of a cluster with rejoining enabled, in any order. */
  private List<Member> rejoining(Bootstrap bootstrap) {
    List<Member> all = new ArrayList<>();
    bootstrap.voters().forEach(id -> all.add(member(id, bootstrap.voters().size(), bootstrap)));
    all.forEach(each -> each.admission().requireAll(bootstrap.voters()));
    Collections.shuffle(all, random);
    return all;
  }

  private Member member(long id, int size, Bootstrap bootstrap, KnownPeer... known) {
    Map<Long, List<InetSocketAddress>> addresses = new TreeMap<>();
    voters(size)
        .forEach(each ->
            addresses.put(each, List.of(InetSocketAddress.createUnresolved("m" + each, 1))));
    Identity identity =
        new Identity(7, id, random.nextLong(), 1, List.of(random.nextLong() | 1), bootstrap.id());
    return new Member(
        id, new Admission(identity, Build.current(), addresses, List.of(known), KnownPeer.MAX));
  }

  /** Returns a random majority, of any size, of a new restore. */
  private List<Member> restore(int size) {
    List<Member> all = new ArrayList<>();
    LongStream.rangeClosed(1, size).forEach(id -> all.add(restored(id, size, 1)));
    Collections.shuffle(all, random);
    return all.subList(0, random.nextInt(size / 2 + 1, size + 1));
  }

  private boolean accepts(Member to, Member from) {
    Hello hello = from.admission().hello(to.id());
    boolean accepted =
        to.admission().checkInbound(hello, CertificateCheck.NONE, ExistingConnection.NONE, nowNanos)
            instanceof Verdict.Admit;
    if (accepted) {
      assertThat(to.bootstrapId()).isPositive().isEqualTo(from.bootstrapId());
    }
    return accepted;
  }

  private void meetAtRandom(List<Member> members) {
    for (int step = 0; step < 20 * members.size() * members.size(); step++) {
      Member from = members.get(random.nextInt(members.size()));
      Member to = members.get(random.nextInt(members.size()));
      if (from.id() != to.id() && accepts(to, from)) {
        accepts(from, to);
      }
    }
  }

  private long assertFormed(List<Member> members) {
    long id = members.getFirst().bootstrapId();
    assertThat(id).isPositive();
    assertThat(members).extracting(Member::bootstrapId).containsOnly(id);
    return id;
  }

  @Test
  void majorityAgreesOnIdUniqueToRestore() {
    for (int run = 0; run < RUNS; run++) {
      int size = 2 + run % 4;
      List<Member> first = restore(size);
      List<Member> second = restore(size);
      meetAtRandom(first);
      meetAtRandom(second);
      assertThat(assertFormed(first)).isNotEqualTo(assertFormed(second));
      first.forEach(old -> assertThat(second).noneMatch(each -> accepts(each, old)));
    }
  }

  @Test
  @FaultsTest
  void leftoverMemberNeverGivesIdToMajorityOfSecondRestore() {
    for (int run = 0; run < RUNS; run++) {
      int size = 3 + 2 * (run % 2);
      List<Member> first = restore(size);
      meetAtRandom(first);
      long firstId = assertFormed(first);
      List<Member> second = restore(size);
      List<Member> running = new ArrayList<>(second);
      running.add(first.getFirst());
      meetAtRandom(running);
      assertThat(second.stream().filter(each -> each.bootstrapId() == firstId).count())
          .isLessThanOrEqualTo(size / 2);
    }
  }

  @Test
  void doesNotFormFromMinorityOrDifferentData() {
    List<Member> members = List.of(restored(1, 5, 1), restored(2, 5, 1), restored(3, 5, 2));
    meetAtRandom(members);
    assertThat(members).allMatch(each -> Bootstrap.isUnformed(each.bootstrapId()));
  }

  @Test
  void voteForStoppedMemberExpires() {
    List<Member> members = List.of(restored(2, 3, 1), restored(3, 3, 1));
    accepts(members.getFirst(), restored(1, 3, 1));
    meetAtRandom(members);
    assertThat(members).allMatch(each -> Bootstrap.isUnformed(each.bootstrapId()));
    nowNanos += FounderElection.VOTE_TIMEOUT_NANOS + 1;
    meetAtRandom(members);
    assertFormed(members);
  }

  private boolean connects(Member one, Member other) {
    return accepts(one, other) && accepts(other, one);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @FaultsTest
  void rejoiningMembersFormOnceAndNeverAgainWhileOneSurvives(boolean isRestored) {
    for (int run = 0; run < RUNS; run++) {
      int size = 3 + run % 3;
      Bootstrap bootstrap =
          isRestored
              ? Bootstrap.unformed(7, voters(size), List.of(1L))
              : Bootstrap.of(7, voters(size));
      List<Member> first = rejoining(bootstrap);
      meetAtRandom(first);
      Member survivor = first.removeLast();
      assertThat(first).allMatch(each -> connects(each, survivor));

      List<Member> wiped = rejoining(bootstrap);
      wiped.removeIf(each -> each.id() == survivor.id());
      meetAtRandom(wiped);
      List<Member> running = new ArrayList<>(wiped);
      running.add(survivor);
      meetAtRandom(running);
      for (Member member : wiped) {
        assertThat(running).noneMatch(each -> connects(each, member));
        assertThat(member.admission().known()).as("what a restart would find").isEmpty();
      }
    }
  }

  @Test
  void wipedReplacementsDoNotFormAgain() {
    Bootstrap bootstrap = Bootstrap.of(7, voters(3));
    KnownPeer[] replacements =
        LongStream.of(1, 2)
            .map(number -> MemberId.successor(number, random::nextLong))
            .mapToObj(id -> new Identity(7, id, random.nextLong(), 1, List.of(1L), bootstrap.id()))
            .map(Identity::knownPeer)
            .toArray(KnownPeer[]::new);
    Member survivor = member(3, 3, bootstrap, replacements);
    List<Member> wiped = rejoining(bootstrap);
    wiped.removeIf(each -> each.id() == survivor.id());
    wiped.forEach(each -> accepts(each, survivor));
    assertThat(connects(wiped.get(0), wiped.get(1))).isFalse();
  }

  @Test
  void rejoiningMemberNeedNotMeetMemberThatItsPeerHasMet() {
    List<Member> members = rejoining(Bootstrap.of(7, voters(3)));
    assertThat(accepts(members.get(0), members.get(2))).isFalse();
    assertThat(connects(members.get(0), members.get(1))).isTrue();
    assertThat(members.get(1).admission().known()).hasSize(2);
  }
}
