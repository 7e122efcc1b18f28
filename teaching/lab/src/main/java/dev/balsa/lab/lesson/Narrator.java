package dev.balsa.lab.lesson;

import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import dev.balsa.core.RoleName;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.NodeObserver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Prints a line for each step of log repair: how the leader finds where a follower's log diverges,
 * which entries are removed, and where a snapshot replaces entries. Called only by the consensus
 * thread.
 */
public final class Narrator implements NodeObserver {
  /** Part of every line about a decrement of nextIndex. */
  public static final String STEP = ": nextIndex ";

  /** Part of the line that reports where two logs match. */
  public static final String MATCHES = " matches the leader's log at index ";

  /** Part of the line of a follower that deletes conflicting entries. */
  public static final String CONFLICT = " conflict with the leader's log and are replaced.";

  /** The start of the line of a leader that sends a snapshot. */
  public static final String SENDS = "Sending a snapshot to ";

  /** The start of the line of a follower that installed a snapshot. */
  public static final String INSTALLED = "Installed the leader's snapshot through index ";

  /** The start of the line of a node that discarded a prefix of its log. */
  public static final String COMPACTED =
      "Compacted the log: a snapshot replaces the entries through index ";

  /** The leader's latest probe of a follower's log, and the number of probes so far. */
  private record Probe(long prevLogIndex, int probes) {}

  private final LongFunction<String> addressOf;
  private final Consumer<String> output;
  private final Map<Long, Probe> probes = new HashMap<>();
  private final Map<Long, Message.AppendEntriesResponse> rejections = new HashMap<>();
  private long lastIndex;

  /**
   * Creates a narrator.
   *
   * @param lastIndex the last index of the node's log
   * @param addressOf maps a member ID to its address
   * @param output receives each line
   */
  public Narrator(long lastIndex, LongFunction<String> addressOf, Consumer<String> output) {
    this.lastIndex = lastIndex;
    this.addressOf = addressOf;
    this.output = output;
  }

  /** Returns whether a line is about the leader's search for the end of a follower's log. */
  public static boolean isProbe(String line) {
    return line.contains(STEP) || line.contains(MATCHES);
  }

  @Override
  public void on(NodeEvent event) {
    if (event instanceof NodeEvent.TurnEnded turn) {
      onTurn(turn.events(), turn.effects());
    }
  }

  private void onTurn(List<Event> events, List<Effect> effects) {
    rejections.clear();
    for (Event event : events) {
      note(event);
    }
    boolean installed = false;
    for (Effect effect : effects) {
      if (effect instanceof Effect.RestoreSnapshot restore) {
        installed = true;
        lastIndex = restore.meta().index();
        output.accept(INSTALLED + lastIndex + ".");
      }
    }
    for (Effect effect : effects) {
      note(effect, installed);
    }
  }

  private void note(Event event) {
    switch (event) {
      case Event.Received(Message.AppendEntriesResponse response) -> {
        if (response.success()) {
          onMatch(response);
        } else {
          rejections.put(response.from(), response);
        }
      }
      case Event.SnapshotTaken snapshotTaken ->
          output.accept("Took a snapshot through index " + snapshotTaken.meta().index() + ".");
      case Event.SnapshotSent sent ->
          output.accept(
              address(sent.to())
                  + (sent.arrived() ? " received the snapshot" : " did not receive the snapshot")
                  + " through index "
                  + sent.index()
                  + ".");
      default -> {}
    }
  }

  private void onMatch(Message.AppendEntriesResponse response) {
    Probe walk = probes.get(response.from());
    if (walk != null && walk.prevLogIndex() == response.prevLogIndex()) {
      probes.remove(response.from());
      output.accept(
          address(response.from())
              + MATCHES
              + response.prevLogIndex()
              + " after "
              + walk.probes()
              + " probes; sending the later entries.");
    }
  }

  private void note(Effect effect, boolean installed) {
    switch (effect) {
      case Effect.Send(Message.AppendEntries request) -> onAppendEntriesSent(request);
      case Effect.SendSnapshot send ->
          output.accept(
              SENDS
                  + address(send.to())
                  + ", which needs discarded entries; the snapshot ends at index "
                  + send.meta().index()
                  + ".");
      case Effect.RoleChanged changed -> {
        if (changed.role() != RoleName.LEADER) {
          probes.clear();
        }
      }
      case Effect.Persist write -> written(write, installed);
      default -> {}
    }
  }

  private void onAppendEntriesSent(Message.AppendEntries request) {
    long to = request.to();
    Message.AppendEntriesResponse rejection = rejections.get(to);
    if (rejection == null || request.prevLogIndex() >= rejection.prevLogIndex()) {
      return;
    }
    Probe before = probes.get(to);
    if (before != null && request.prevLogIndex() == before.prevLogIndex()) {
      // The leader ignored a late rejection and is repeating its probe.
      return;
    }
    probes.put(to, new Probe(request.prevLogIndex(), before == null ? 2 : before.probes() + 1));
    output.accept(
        address(to)
            + " rejected AppendEntries with prevLogIndex "
            + rejection.prevLogIndex()
            + STEP
            + (rejection.prevLogIndex() + 1)
            + " -> "
            + (request.prevLogIndex() + 1)
            + ".");
    rejections.remove(to);
  }

  private void written(Effect.Persist write, boolean installed) {
    if (write.start() != null && !installed) {
      output.accept(COMPACTED + write.start().index() + ".");
    }
    List<Entry> entries = write.entries();
    if (entries.isEmpty()) {
      return;
    }
    long first = entries.getFirst().index();
    if (first <= lastIndex && !installed) {
      output.accept("Entries " + first + " to " + lastIndex + CONFLICT);
    }
    lastIndex = entries.getLast().index();
  }

  private String address(long member) {
    return addressOf.apply(member);
  }
}
