package dev.balsa.node.driver;

import static dev.balsa.node.driver.ChangeRules.hasNumber;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Configuration;
import dev.balsa.core.MembershipTarget;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.ChangeRequest;
import dev.balsa.node.ChangeRequest.Kind;
import dev.balsa.node.RecordingTransport;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.QuickTest;
import dev.balsa.testing.Seeds;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Draws requests and rejoins in a cluster whose new voters never start. */
@CampaignPart("models")
class ChangeRulesTest {
  private static final List<Kind> KINDS =
      List.of(Kind.ADD_VOTER, Kind.ADD_LEARNER, Kind.PROMOTE, Kind.REMOVE, Kind.MOVE, Kind.REPLACE);
  private static final int NUMBERS = 7;

  private final RecordingTransport transport = new RecordingTransport();
  private Configuration now = new Configuration(List.of(1L, 2L, 3L, 4L, 5L));

  static LongStream seeds() {
    return Seeds.take(Effort.choose(50, 500, 5000));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  @QuickTest
  void voterWaitsToLeaveOnlyForItsReplacementAndNoNewcomerBlocksForever(long seed) {
    Random random = new Random(seed);
    for (int steps = random.nextInt(1, 20); steps > 0; steps--) {
      if (random.nextInt(4) == 0) {
        rejoin(random);
      } else {
        Kind kind = KINDS.get(random.nextInt(KINDS.size()));
        long replaced = kind == Kind.REPLACE ? 1 + random.nextInt(NUMBERS) : 0;
        request(new ChangeRequest(kind, 1 + random.nextInt(NUMBERS), "a:" + steps, replaced));
      }
      if (!leaving().isEmpty()) {
        assertThat(leaving()).as("%s", now).hasSize(1).noneMatch(now.learners()::contains);
        assertThat(now.next())
            .as("%s", now)
            .filteredOn(id -> !hasNumber(now.voters(), id))
            .hasSize(1);
      }
    }
    for (int round = 0; round < NUMBERS && now.voters().size() > 1; round++) {
      for (long id : now.next()) {
        if (!now.votes(id)) {
          request(new ChangeRequest(Kind.REMOVE, MemberId.number(id), ""));
        }
      }
    }
    assertThat(now.isStable() || now.voters().size() == 1).as("%s", now).isTrue();
  }

  private List<Long> leaving() {
    return now.voters().stream().filter(id -> !hasNumber(now.targetVoters(), id)).toList();
  }

  private void rejoin(Random random) {
    long lost = now.targetVoters().get(random.nextInt(now.targetVoters().size()));
    long successor = MemberId.successor(MemberId.number(lost), random::nextLong);
    transport.unreachable.add(successor);
    moveTo(MembershipTarget.from(now).replacing(lost, successor, ""));
  }

  private void request(ChangeRequest change) {
    ChangeRules rules = new ChangeRules(now, transport);
    if (rules.obstacle(change, /* mayWait= */ true) != null) {
      assertThat(now.isStaging()).isTrue();
      return;
    }
    MembershipTarget target;
    try {
      target = rules.apply(change);
    } catch (IllegalArgumentException impossible) {
      return;
    }
    Configuration before = now;
    moveTo(target);
    assertThat(before.voters())
        .as("%s keeps the other voters of %s", change, before)
        .allMatch(id ->
            now.votes(id) || MemberId.isSameNumber(id, change.member()) || change.removes(id));
  }

  private void moveTo(MembershipTarget target) {
    boolean stages = !now.voters().containsAll(target.voters());
    now =
        new Configuration(
            stages ? now.voters() : target.voters(),
            List.of(),
            target.learners(),
            stages ? target.voters() : List.of(),
            List.of());
  }
}
