package dev.balsa.interleavings;

import static dev.balsa.interleavings.Interleavings.explore;
import static dev.balsa.interleavings.Schedule.concurrently;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.node.agents.Parker;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.FaultsTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Shows that the search finds the classic mistakes. */
@FaultsTest
@ExtendWith(Interleavings.class)
@CampaignPart("threads")
class InterleavingsTest {
  private static final class Racy {
    private final Parker parker = new Parker();
    private int count;

    int increment() {
      return ++count;
    }

    synchronized int incrementLocked() {
      return increment();
    }

    boolean signal() {
      count = 1;
      parker.wake();
      return true;
    }

    boolean awaitWithoutRecheck() {
      while (count == 0) {
        parker.announce();
        parker.park(Long.MAX_VALUE);
      }
      return true;
    }
  }

  @Test
  void findsALostUpdate() {
    explore(
        () -> {
          Racy racy = new Racy();
          return concurrently(racy::increment, racy::increment);
        },
        "[1, 2]",
        "[2, 1]",
        "[1, 1]");
  }

  @Test
  void aMonitorExcludesOtherThreads() {
    explore(
        () -> {
          Racy racy = new Racy();
          return concurrently(racy::incrementLocked, racy::incrementLocked);
        },
        "[1, 2]",
        "[2, 1]");
  }

  @Test
  void findsALostWakeUp() {
    assertThatThrownBy(() ->
            explore(
                () -> {
                  Racy racy = new Racy();
                  return concurrently(racy::awaitWithoutRecheck, racy::signal);
                },
                "[true, true]"))
        .hasMessageContaining("'deadlock' after 1 preemptions");
  }
}
