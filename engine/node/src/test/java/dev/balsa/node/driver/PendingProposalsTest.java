package dev.balsa.node.driver;

import static dev.balsa.node.Requests.assertNotDone;
import static dev.balsa.node.Requests.assertResult;
import static dev.balsa.node.Requests.assertUnknown;
import static dev.balsa.node.Requests.proposal;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.node.RequestException.NotDone.Reason;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.Requests;
import dev.balsa.node.agents.NodeRequest.Proposal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingProposalsTest {
  private final PendingProposals pending = new PendingProposals();

  private Proposal file(long index, long term) {
    return file(index, term, Long.MAX_VALUE);
  }

  private Proposal file(long index, long term, long deadlineNanos) {
    Proposal proposal = proposal("command", deadlineNanos);
    pending.add(index, term, List.of(proposal));
    return proposal;
  }

  private void applied(long index, long term) {
    pending.applied(index, term, Bytes.utf8("r" + index));
  }

  @Test
  void completesBatchIndexByIndex() {
    Proposal a = proposal("a");
    Proposal b = proposal("b");
    pending.add(5, 2, List.of(a, b));
    applied(5, 2);
    assertResult(a, "r5");
    assertThat(b).isNotDone();
    applied(6, 2);
    assertResult(b, "r6");
    assertThat(pending.count()).isZero();
  }

  @Test
  void skipsExpiredSlotsInBatch() {
    Proposal c = proposal("c");
    pending.add(5, 2, Arrays.asList(null, null, c));
    applied(5, 2);
    applied(6, 2);
    assertThat(c).isNotDone();
    applied(7, 2);
    assertResult(c, "r7");
  }

  @Test
  void differentTermAtSameIndexMeansLost() {
    Proposal proposal = file(5, 4);
    applied(5, 3);
    assertNotDone(proposal, Reason.LOST);
  }

  @Test
  void newerTermAtLowerIndexMeansLost() {
    Proposal near = file(6, 2);
    Proposal far = file(900, 2);
    Proposal newer = file(901, 3);
    applied(5, 3);
    assertNotDone(near, Reason.LOST);
    assertNotDone(far, Reason.LOST);
    assertThat(newer).isNotDone();
    assertThat(pending.count()).isEqualTo(1);
  }

  @Test
  void olderTermAtLowerIndexHasNoEffect() {
    Proposal proposal = file(6, 4);
    applied(5, 3);
    assertThat(proposal).isNotDone();
    applied(6, 4);
    assertResult(proposal, "r6");
  }

  @Test
  void proposalFromPastTermIsLost() {
    applied(5, 3);
    assertNotDone(file(8, 2), Reason.LOST);
  }

  @Test
  void separatesTermsAtSameIndex() {
    Proposal older = file(5, 2);
    Proposal newer = file(5, 4);
    applied(4, 2);
    applied(5, 4);
    assertNotDone(older, Reason.LOST);
    assertResult(newer, "r5");
  }

  @Test
  void olderProposalAtSameIndexMayCommit() {
    Proposal older = file(5, 2);
    Proposal newer = file(5, 4);
    applied(5, 2);
    assertResult(older, "r5");
    assertNotDone(newer, Reason.LOST);
  }

  @Test
  void completesProposalAppliedBeforeResponse() {
    applied(5, 2);
    applied(6, 3);
    assertResult(file(5, 2), "r5");
    assertNotDone(file(6, 2), Reason.LOST);
  }

  @Test
  void evictedResultIsUnknown() {
    for (long i = 1; i <= RecentResults.ENTRIES_MAX + 1; i++) {
      applied(i, 1);
    }
    assertUnknown(file(1, 1));
    assertResult(file(2, 1), "r2");
  }

  @Test
  void cachesTermButNotLargeResult() {
    pending.applied(1, 1, Bytes.wrap(new byte[RecentResults.RESULT_BYTES_MAX + 1]));
    pending.applied(2, 1, Bytes.wrap(new byte[RecentResults.RESULT_BYTES_MAX]));
    assertUnknown(file(1, 1));
    assertNotDone(file(1, 7), Reason.LOST);
    assertThat(file(2, 1)).isCompleted();
  }

  @Test
  void expiredProposalIsUnknown() {
    Proposal early = file(5, 2, 100);
    Proposal late = file(6, 2, 101);
    pending.expire(99);
    assertThat(early).isNotDone();
    pending.expire(100);
    assertUnknown(early);
    assertThat(late).isNotDone();
    applied(5, 2);
    applied(6, 2);
    assertResult(late, "r6");
  }

  @Test
  void expiryKeepsOtherProposalsAtSameIndex() {
    Proposal early = file(5, 2, 100);
    Proposal late = file(5, 3, 200);
    Proposal later = file(5, 4, 300);
    pending.expire(200);
    assertUnknown(early);
    assertUnknown(late);
    applied(5, 4);
    assertResult(later, "r5");
  }

  @Test
  void manyProposalsGrowTheRing() {
    List<Proposal> all = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      all.add(proposal("p" + i));
    }
    pending.add(3001, 2, new ArrayList<>(all.subList(0, 100)));
    pending.add(3101, 2, new ArrayList<>(all.subList(100, 10_000)));
    for (int i = 0; i < 10_000; i++) {
      applied(3001 + i, 2);
      assertResult(all.get(i), "r" + (3001 + i));
    }
  }

  @Test
  void acceptsProposalBelowExistingOnes() {
    Proposal high = file(5000, 2);
    Proposal low = file(4000, 2);
    applied(4000, 2);
    assertResult(low, "r4000");
    applied(5000, 2);
    assertResult(high, "r5000");
  }

  @Test
  void indexBeyondSpanIsUnknown() {
    Proposal near = file(10, 2);
    Proposal edge = file(10 + PendingProposals.SPAN_MAX - 1, 2);
    assertUnknown(file(10 + PendingProposals.SPAN_MAX, 2));
    assertThat(near).isNotDone();
    assertThat(edge).isNotDone();
  }

  @Test
  void failAllCompletesEveryProposal() {
    List<Proposal> all = List.of(file(5, 2), file(5, 3), file(6, 3), file(4000, 3));
    pending.failAll(new Unknown("the node was stopped"));
    all.forEach(Requests::assertUnknown);
  }
}
