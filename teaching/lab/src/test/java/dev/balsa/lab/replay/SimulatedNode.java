package dev.balsa.lab.replay;

import dev.balsa.core.Configuration;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.core.Raft;
import dev.balsa.core.Recovered;
import dev.balsa.core.RoleName;
import dev.balsa.core.Settings;
import dev.balsa.core.TermRun;
import dev.balsa.lab.transcript.CoreBuild;
import dev.balsa.lab.transcript.DigestChain;
import dev.balsa.lab.transcript.Line;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A node of a {@link SimulatedRun}: a real core with a simulated disk, and its transcript. */
final class SimulatedNode {
  private static final long DISK_NANOS = 900_000;

  final long id;
  final List<String> transcript = new ArrayList<>();
  private final SimulatedRun run;
  private final int seed;
  private final List<Entry> log = new ArrayList<>();
  private HardState hardState = HardState.INITIAL;
  private DigestChain seal = new DigestChain(DigestChain.NONE);
  private @Nullable Raft raft;
  private List<Event> pendingEvents = new ArrayList<>();
  private int incarnation;
  private long origin;
  private long writtenNanos;

  SimulatedNode(SimulatedRun run, long id, int seed) {
    this.run = run;
    this.seed = seed;
    this.id = id;
  }

  boolean isRunning() {
    return raft != null;
  }

  boolean leads() {
    return raft != null && raft.role() == RoleName.LEADER;
  }

  long commitIndex() {
    return raft == null ? 0 : raft.commitIndex();
  }

  void start() {
    List<TermRun> terms = new ArrayList<>();
    for (Entry entry : log) {
      if (terms.isEmpty() || terms.getLast().term() != entry.term()) {
        terms.add(new TermRun(entry.term(), entry.index()));
      }
    }
    origin = run.nanos() - 5_000;
    incarnation++;
    Line.Start start =
        new Line.Start(
            Line.Start.SCHEMA,
            CoreBuild.digest(),
            run.assignment,
            id,
            new Configuration(List.of(1L, 2L, 3L)),
            Settings.DEFAULT.withUnsyncedBytes(0),
            seed + id * 1_000 + incarnation,
            new Recovered(hardState, terms, log.size(), List.copyOf(log)),
            5_000,
            origin,
            run.date().toString());
    raft =
        new Raft(
            id,
            start.configuration(),
            start.settings(),
            start.seed(),
            start.recovered(),
            start.nanos());
    writtenNanos = start.nanos();
    transcript.add(seal.line(start, List.of()));
    tick();
  }

  /** Stops the process. Unsynced writes are lost. */
  void stop(boolean killed) {
    raft = null;
    incarnation++;
    pendingEvents = new ArrayList<>();
    if (!killed) {
      long after = run.nanos() - origin - writtenNanos;
      transcript.add(seal.line(new Line.End(after, Line.End.STOPPED), List.of()));
    }
  }

  void deliver(Event event) {
    if (raft != null) {
      pendingEvents.add(event);
      turn();
    }
  }

  private void tick() {
    Raft running = raft;
    int life = incarnation;
    if (running != null) {
      run.at(
          origin + running.deadlineNanos(),
          () -> {
            if (life == incarnation) {
              if (run.nanos() - origin >= running.deadlineNanos()) {
                turn();
              }
              tick();
            }
          });
    }
  }

  private void turn() {
    Raft running = raft;
    if (running == null) {
      return;
    }
    List<Event> events = pendingEvents;
    pendingEvents = new ArrayList<>();
    long now = run.nanos() - origin;
    List<Effect> effects = running.step(now, events);
    transcript.add(seal.line(new Line.Turn(now - writtenNanos, events), effects));
    writtenNanos = now;
    for (Effect effect : effects) {
      if (effect instanceof Effect.Send send) {
        run.send(send.message());
      } else if (effect instanceof Effect.Persist write) {
        int life = incarnation;
        run.at(
            run.nanos() + DISK_NANOS,
            () -> {
              if (life == incarnation) {
                persist(write);
              }
            });
      }
    }
  }

  private void persist(Effect.Persist write) {
    hardState = write.hardState() == null ? hardState : write.hardState();
    if (!write.entries().isEmpty()) {
      log.subList((int) write.entries().getFirst().index() - 1, log.size()).clear();
      log.addAll(write.entries());
    }
    write.thenSend().forEach(run::send);
    deliver(new Event.Persisted(write.sequence()));
  }
}
