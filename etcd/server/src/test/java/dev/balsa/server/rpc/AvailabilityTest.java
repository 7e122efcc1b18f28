package dev.balsa.server.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.server.rpc.Availability.State;
import dev.balsa.server.rpc.Redirects.Attempt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvailabilityTest {
  private final Redirects redirects = new Redirects();

  @ParameterizedTest
  @CsvSource({
    "7, false, false, 0, 0, AVAILABLE",
    "8, false, false, 0, 0, ELECTION_OVERDUE",
    "12, false, false, 0, 0, LEADERLESS",
    "7, true, false, 0, 1, AVAILABLE",
    "8, true, false, 0, 1, STALLED",
    "99, true, true, 0, 1, AVAILABLE",
    "99, true, false, 0, 0, AVAILABLE",
    "99, true, false, 1, 1000, AVAILABLE"
  })
  void stateFollowsFromChecks(
      int checks, boolean hasLeader, boolean isLeader, int progress, int lag, State expected) {
    Availability availability = new Availability();
    for (long i = 0; i < checks; i++) {
      availability.check(hasLeader, isLeader, i * progress, i * progress + lag);
    }
    assertThat(availability.state()).isEqualTo(expected);
    availability.check(true, false, 1000, 1000);
    assertThat(availability.state()).isEqualTo(State.AVAILABLE);
  }

  @ParameterizedTest
  @CsvSource({
    "resent, 1, 2, 10, 500, false",
    "other request, 2, 2, 10, 500, true",
    "same connection, 1, 1, 10, 1, true",
    "later deadline, 1, 2, 500, 500, true",
    "forgotten, 1, 2, 10, 5001, true"
  })
  void redirectsCallUnlessItReturns(
      String name, int content, int connection, long deadline, long arrival, boolean expected) {
    long start = 1L << 40;
    assertThat(redirects.shouldRedirect(new Attempt(1, 1, start, start))).isTrue();
    Attempt next =
        new Attempt(content, connection, start + deadline * 1_000_000, start + arrival * 1_000_000);
    assertThat(redirects.shouldRedirect(next)).as(name).isEqualTo(expected);
  }

  @Test
  void servesCallsThatItCannotRemember() {
    for (int i = 0; i <= Redirects.CALLS_MAX; i++) {
      assertThat(redirects.shouldRedirect(new Attempt(i, 1, 0, 0)))
          .isEqualTo(i < Redirects.CALLS_MAX);
    }
  }
}
