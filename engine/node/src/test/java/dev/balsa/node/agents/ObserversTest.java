package dev.balsa.node.agents;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.balsa.core.Bytes;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.core.MemberState;
import dev.balsa.node.Counter;
import dev.balsa.node.NodeEvent;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ObserversTest {
  private static final MemberState STATE = MemberState.stopped(3, HardState.INITIAL, 0);
  private static final int TIMES = 1_000;
  private static final Entry ENTRY = new Entry(1, 1, EntryKind.NO_OP, Bytes.EMPTY);
  private static final Effect.Persist WRITE =
      new Effect.Persist(1, null, List.of(ENTRY), List.of());
  private static final List<Event> EVENTS = List.of(new Event.Persisted(1));
  private static final List<Effect> EFFECTS = List.of(new Effect.Commit(1));

  private static void write(Observers observers) {
    observers.turnEnded(1, () -> STATE, EVENTS, EFFECTS);
    observers.persisted(WRITE);
    observers.applied(ENTRY, Bytes.EMPTY);
  }

  @Test
  void throwingObserverDoesNotAffectDelivery() {
    List<NodeEvent> first = new ArrayList<>();
    List<NodeEvent> second = new ArrayList<>();
    Observers observers =
        Observers.of(
            event -> {
              first.add(event);
              if (event instanceof NodeEvent.Persisted) {
                throw new AssertionError("observer");
              }
              throw new IllegalStateException("observer");
            },
            second::add);
    write(observers);
    IllegalStateException cause = new IllegalStateException();
    observers.failed(cause);
    assertThat(first)
        .containsExactly(
            new NodeEvent.TurnEnded(1, STATE, EVENTS, EFFECTS),
            new NodeEvent.Persisted(WRITE),
            new NodeEvent.Applied(ENTRY, Bytes.EMPTY),
            new NodeEvent.Failed(cause));
    assertThat(second).isEqualTo(first);
  }

  @Test
  void countsWithAndWithoutObservers() {
    for (Observers observers : List.of(Observers.of(), Observers.of(event -> {}))) {
      write(observers);
      assertThat(observers.count(Counter.LOG_WRITES)).isEqualTo(1);
      assertThat(observers.count(Counter.LOG_ENTRIES)).isEqualTo(1);
      assertThat(observers.count(Counter.APPLIED)).isEqualTo(1);
    }
  }

  @Test
  void allocatesNoEventsWithoutObservers() {
    assertThat(bytesOfWrites(Observers.of())).isLessThan(TIMES);
    assertThat(bytesOfWrites(Observers.of(event -> {}))).isGreaterThan(TIMES);
  }

  /** Returns the bytes allocated while reporting many writes. */
  private static long bytesOfWrites(Observers observers) {
    write(observers);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < TIMES; i++) {
      write(observers);
    }
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
