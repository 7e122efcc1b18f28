package dev.balsa.lab.submission;

import dev.balsa.lab.check.NodeFiles;
import dev.balsa.lab.mirror.Layout;
import dev.balsa.lab.replay.Moment;
import dev.balsa.lab.transcript.InconsistencyException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Checks that the console logs list exactly the leader changes that the transcripts contain. */
final class ConsoleLogCheck {
  /*
   * A node stops logging leaders during shutdown, and a killed node may lose queued lines, so the
   * last lines of each incarnation may be missing. The file does not mark where an incarnation
   * ends, so all possible splits are tracked in parallel.
   */
  /** The period before a node's exit for which lines may be missing. */
  private static final long SILENT_NANOS_MAX = 10_000_000_000L;

  private static final String DONE = "Done writing ";

  /**
   * The expected leader lines of one incarnation.
   *
   * @param requiredCount the number of lines that must be present
   */
  private record IncarnationLines(List<String> lines, int requiredCount) {}

  private final SubmissionFiles material;
  private final Layout layout;

  ConsoleLogCheck(SubmissionFiles material, Layout layout) {
    this.material = material;
    this.layout = layout;
  }

  /**
   * Checks the console logs of all nodes.
   *
   * @param finishedNanos when the exercise was complete; later lines may be missing
   * @throws InconsistencyException if a line contradicts the transcripts
   */
  void check(List<Moment> moments, long finishedNanos) throws IOException, InconsistencyException {
    for (long node : layout.nodes()) {
      String file = String.valueOf(layout.customLog(node).getFileName());
      List<String> lines = material.text(file).lines().toList();
      List<Moment> own = moments.stream().filter(each -> each.node() == node).toList();
      checkLeaders(file, lines, incarnations(own, finishedNanos));
      long led = own.stream().filter(Moment.Elected.class::isInstance).count();
      long done = 0;
      for (int i = 0; i < lines.size(); i++) {
        done += lines.get(i).startsWith(DONE) ? 1 : 0;
        if (done > led) {
          throw new InconsistencyException(
              file,
              i + 1,
              "the node reports write " + done + " but won only " + led + " elections");
        }
      }
    }
  }

  private List<IncarnationLines> incarnations(List<Moment> moments, long finishedNanos) {
    List<IncarnationLines> lives = new ArrayList<>();
    List<String> lines = new ArrayList<>();
    List<Long> nanos = new ArrayList<>();
    long leader = 0;
    for (Moment each : moments) {
      if (each instanceof Moment.LeaderChanged names && names.leader() != leader) {
        if (leader != 0) {
          lines.add(NodeFiles.LEADER_LINE + "None");
          nanos.add(each.nanos());
        }
        if (names.leader() != 0) {
          lines.add(NodeFiles.LEADER_LINE + layout.address(names.leader()));
          nanos.add(each.nanos());
        }
        leader = names.leader();
      } else if (each instanceof Moment.Exited end) {
        long sure =
            nanos.stream()
                .filter(n -> n <= finishedNanos && end.nanos() - n > SILENT_NANOS_MAX)
                .count();
        lives.add(new IncarnationLines(List.copyOf(lines), (int) sure));
        lines.clear();
        nanos.clear();
        leader = 0;
      }
    }
    return lives;
  }

  private static void checkLeaders(String file, List<String> lines, List<IncarnationLines> lives)
      throws InconsistencyException {
    List<Integer> places = new ArrayList<>();
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).startsWith(NodeFiles.LEADER_LINE)) {
        places.add(i);
      }
    }
    Set<Integer> reached = Set.of(0);
    int furthest = 0;
    for (IncarnationLines life : lives) {
      Set<Integer> next = new TreeSet<>();
      for (int from : reached) {
        int count = 0;
        while (count < life.lines().size()
            && from + count < places.size()
            && lines.get(places.get(from + count)).equals(life.lines().get(count))) {
          count++;
        }
        furthest = Math.max(furthest, from + count);
        for (int each = life.requiredCount(); each <= count; each++) {
          next.add(from + each);
        }
      }
      reached = next;
    }
    if (!reached.contains(places.size())) {
      boolean missing = furthest >= places.size();
      int line = missing ? lines.size() : places.get(furthest);
      throw new InconsistencyException(
          file,
          line + 1,
          missing
              ? "a leader change from the transcript is missing"
              : "'"
                  + Printable.of(lines.get(line), 80)
                  + "' does not match the leader changes in the transcript");
    }
  }
}
