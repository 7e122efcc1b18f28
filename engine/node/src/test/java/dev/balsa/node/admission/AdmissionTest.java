package dev.balsa.node.admission;

import static dev.balsa.node.admission.RefusalReason.DIRECTORY_CHANGED;
import static dev.balsa.node.admission.RefusalReason.OTHER_BEGINNING;
import static dev.balsa.node.admission.RefusalReason.SECOND_LIFE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Configuration;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.KnownPeer;
import dev.balsa.log.directory.MemberId;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Tests the verdicts that need no connection. For the others, see IdentityTest and HandshakeTest in
 * the net module.
 */
class AdmissionTest {
  private static final Map<Long, InetSocketAddress> MEMBERS =
      Map.of(
          1L, InetSocketAddress.createUnresolved("a", 1),
          2L, InetSocketAddress.createUnresolved("b", 1),
          3L, InetSocketAddress.createUnresolved("c", 1));

  private static Admission member(long member, long bootstrapId) {
    return new Admission(identity(member, 1, bootstrapId), 0, MEMBERS, List.of(), KnownPeer.MAX);
  }

  private static Identity identity(long member, long directory, long bootstrapId) {
    return new Identity(7, member, 100 * directory + member, 1, List.of(5L), bootstrapId);
  }

  private static Hello hello(Identity from, long to, boolean named) {
    return new Hello(from, 0, to, named, "");
  }

  private static Verdict judge(Admission judge, Hello hello) {
    return judge.judge(hello, Certified.NOT_ASKED, Former.NONE, 0);
  }

  private static void assertRefused(Verdict verdict, RefusalReason reason) {
    assertThat(verdict)
        .isInstanceOfSatisfying(
            Verdict.Refuse.class, refuse -> assertThat(refuse.reason()).isEqualTo(reason));
  }

  /**
   * Members 2 and 3 were started with a list that includes member 1, which already runs as a
   * single-member cluster.
   */
  @Test
  void differentlyBootstrappedClustersRejectEachOther() {
    Admission alone = member(1, 11);
    Admission second = member(2, 123);
    assertRefused(judge(alone, second.hello(1)), OTHER_BEGINNING);
    assertRefused(judge(second, alone.hello(2)), OTHER_BEGINNING);
    assertThat(alone.known()).isEmpty();
    assertThat(judge(member(3, 123), second.hello(3))).isInstanceOf(Verdict.Admit.class);
  }

  @Test
  void joiningMemberAdoptsBootstrapId() {
    Admission joins = member(2, 0);
    assertThat(judge(joins, hello(identity(1, 1, 11), 2, false))).isInstanceOf(Verdict.Admit.class);
    assertThat(joins.bootstrapId()).as("not added yet").isZero();
    assertThat(judge(joins, hello(identity(1, 1, 11), 2, true))).isInstanceOf(Verdict.Admit.class);
    assertThat(joins.bootstrapId()).isEqualTo(11);
    assertThat(joins.hello(3).identity().bootstrapId()).isEqualTo(11);
    assertRefused(judge(joins, hello(identity(3, 1, 12), 2, true)), OTHER_BEGINNING);
  }

  /** Otherwise an emptied member that starts with a newer member list could never rejoin. */
  @Test
  void checksDirectoryBeforeBootstrapId() {
    Admission judge = member(1, 11);
    judge(judge, hello(identity(2, 1, 11), 1, true));
    assertRefused(judge(judge, hello(identity(2, 2, 12), 1, true)), DIRECTORY_CHANGED);
  }

  /** Member 2 connects once, and then member 3 is replaced more often than there are slots. */
  @Test
  void retainsVoterAfterManyReplacementsOfAnother() {
    Admission judge = member(1, 11);
    judge.configured(0, new Configuration(List.of(1L, 2L, 3L)));
    judge(judge, hello(identity(2, 1, 11), 1, true));
    for (int back = 0; back < 2 * KnownPeer.MAX; back++) {
      long third = MemberId.successor(3, new Random(back)::nextLong);
      judge.configured(0, new Configuration(List.of(1L, 2L, third)));
      judge(judge, hello(identity(third, 1, 11), 1, true));
    }
    Admission later = new Admission(identity(1, 1, 11), 0, MEMBERS, judge.known(), KnownPeer.MAX);
    assertRefused(judge(later, hello(identity(2, 2, 11), 1, true)), DIRECTORY_CHANGED);
  }

  @Test
  void probesEarlierIncarnationBeforeAdmittingLaterOne() {
    Admission judge = member(1, 11);
    judge(judge, hello(identity(2, 1, 11), 1, true));
    Identity later = new Identity(7, 2, 102, 2, List.of(6L, 5L), 11);
    Hello hello = hello(later, 1, true);
    assertThat(judge.judge(hello, Certified.NOT_ASKED, new Former(1, Former.Sign.AWAITED), 0))
        .isInstanceOf(Verdict.AskFormer.class);
    assertRefused(
        judge.judge(hello, Certified.NOT_ASKED, new Former(1, Former.Sign.GIVEN), 0), SECOND_LIFE);
    assertThat(judge.judge(hello, Certified.NOT_ASKED, new Former(1, Former.Sign.MISSING), 0))
        .isEqualTo(new Verdict.Admit(true, false));
  }
}
