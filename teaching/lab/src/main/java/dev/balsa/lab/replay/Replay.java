package dev.balsa.lab.replay;

import dev.balsa.core.Entry;
import dev.balsa.core.Message;
import dev.balsa.core.Trace;
import dev.balsa.lab.replay.Incarnation.Time;
import dev.balsa.lab.replay.NodeReplay.Received;
import dev.balsa.lab.transcript.InconsistencyException;
import dev.balsa.lab.transcript.TranscriptReader;
import dev.balsa.log.directory.MemberId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Replays a recorded run. Each node is replayed in isolation, and then every received message is
 * matched with one that another node sent.
 */
public final class Replay {
  /*
   * Only the earliest inconsistency is reported, because a forged line often invalidates later
   * ones. For the same reason, messages from a node whose replay has already failed are not
   * matched. The last turns of a killed process may be missing from its transcript, so unmatched
   * messages from it are accepted if they could have been received around the time of the kill.
   */
  /** The maximum clock skew between two nodes on a heavily overloaded machine. */
  static final long SKEW_NANOS_MAX = 30_000_000_000L;

  /** The typical clock skew between two nodes. */
  private static final long SKEW_NANOS = 20_000_000;

  /** The maximum time span that may be missing from the end of a killed node's transcript. */
  private static final long UNSEEN_NANOS_MAX = 5_000_000_000L;

  /** The number of in-flight copies of a message, and the time at which the first was sent. */
  private static final class InFlight {
    private final Time time;
    private int count;

    InFlight(Time time) {
      this.time = time;
    }
  }

  private final Map<Message, InFlight> inFlight = new HashMap<>();
  private final List<NodeReplay> nodes = new ArrayList<>();
  private @Nullable InconsistencyException inconsistency;
  private long verifiedNanos = Long.MAX_VALUE;

  private Replay() {}

  /**
   * Replays a run up to its first inconsistency; see {@link #inconsistency}.
   *
   * @param transcripts the transcripts in node order, starting with node 1
   */
  public static Replay of(List<TranscriptReader> transcripts, RunConditions terms)
      throws IOException {
    Replay replay = new Replay();
    for (TranscriptReader transcript : transcripts) {
      NodeReplay node = new NodeReplay(replay.nodes.size() + 1, terms, transcript, replay::sent);
      node.run();
      replay.nodes.add(node);
    }
    Incarnation.align(replay.nodes.stream().flatMap(each -> each.incarnations().stream()).toList());
    replay.match();
    return replay;
  }

  private void sent(Message message, Time time) {
    inFlight.computeIfAbsent(message, _ -> new InFlight(time)).count++;
  }

  private void match() {
    NodeReplay failed =
        nodes.stream()
            .filter(each -> each.inconsistency() != null)
            .min(Comparator.comparingLong(NodeReplay::verifiedNanos))
            .orElse(null);
    List<Received> taken = new ArrayList<>();
    nodes.forEach(each -> taken.addAll(each.received()));
    taken.sort(Comparator.comparingLong(Received::nanos));
    for (Received each : taken) {
      if (failed != null && each.nanos() > failed.verifiedNanos()) {
        break;
      }
      NodeReplay receiver = node(each.node());
      String fault = fault(each);
      if (fault != null && receiver != null) {
        inconsistency = receiver.inconsistency(each.line(), fault + Trace.line(each.message()));
        verifiedNanos = each.nanos() - 1;
        return;
      }
    }
    if (failed != null) {
      inconsistency = failed.inconsistency();
      verifiedNanos = failed.verifiedNanos();
    }
  }

  private @Nullable String fault(Received taken) {
    InFlight sent = inFlight.get(taken.message());
    if (sent != null && sent.count > 0) {
      sent.count--;
      return sent.time.nanos() - taken.nanos() > SKEW_NANOS_MAX
          ? "this message was received before it was sent: "
          : null;
    }
    NodeReplay sender = node(taken.message().from());
    if (sender != null) {
      if (sender.inconsistency() != null && taken.nanos() > sender.verifiedNanos() - SKEW_NANOS) {
        return null;
      }
      for (long killed : sender.killedNanos()) {
        if (taken.previous().nanos() - killed < UNSEEN_NANOS_MAX
            && killed - taken.nanos() < SKEW_NANOS_MAX) {
          return null;
        }
      }
    }
    return "no node sent this message: ";
  }

  private @Nullable NodeReplay node(long member) {
    long number = MemberId.number(member);
    return number >= 1 && number <= nodes.size() ? nodes.get((int) number - 1) : null;
  }

  /** Returns the earliest inconsistency, or null if the whole run is valid. */
  public @Nullable InconsistencyException inconsistency() {
    return inconsistency;
  }

  /** Returns the events in time order, up to the first inconsistency. */
  public List<Moment> moments() {
    List<Moment> all = new ArrayList<>();
    nodes.forEach(each -> all.addAll(each.moments()));
    all.removeIf(each -> each.nanos() > verifiedNanos);
    all.sort(Comparator.comparingLong(Moment::nanos));
    return all;
  }

  /** Returns the state of each node at the end of its transcript. */
  public List<NodeEnd> ends() {
    return nodes.stream().map(NodeReplay::end).toList();
  }

  /** Returns the committed entries up to the given index. */
  public List<Entry> committed(long lastIndex) {
    List<Entry> entries = new ArrayList<>();
    for (long index = 1; index <= lastIndex; index++) {
      for (NodeReplay node : nodes) {
        Entry entry = node.committed().get(index);
        if (entry != null) {
          entries.add(entry);
          break;
        }
      }
    }
    return entries;
  }
}
