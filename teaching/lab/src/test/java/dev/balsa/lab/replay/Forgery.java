package dev.balsa.lab.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.balsa.core.Effect;
import dev.balsa.core.Raft;
import dev.balsa.lab.transcript.DigestChain;
import dev.balsa.lab.transcript.InconsistencyException;
import dev.balsa.lab.transcript.Line;
import dev.balsa.lab.transcript.TranscriptReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The transcripts of a valid run, with methods to tamper with them. */
final class Forgery {
  private final List<List<String>> transcripts = new ArrayList<>();

  Forgery(SimulatedRun run) {
    run.nodes.forEach(node -> transcripts.add(new ArrayList<>(node.transcript)));
  }

  List<String> lines(int node) {
    return transcripts.get(node - 1);
  }

  /**
   * Returns the 1-based number of the first line after {@code after} that contains all the words.
   */
  int line(int node, int after, String... words) {
    Predicate<String> all = line -> List.of(words).stream().allMatch(line::contains);
    for (int i = after; i < lines(node).size(); i++) {
      if (all.test(lines(node).get(i))) {
        return i + 1;
      }
    }
    throw new AssertionError("no line of node " + node + " has " + List.of(words));
  }

  Forgery change(int node, int line, String word, String other) {
    String text = lines(node).get(line - 1);
    assertThat(text).contains(word);
    lines(node).set(line - 1, text.replaceFirst(Pattern.quote(word), other));
    return this;
  }

  /** Recomputes all digests of a node, as a forger who knows the format could. */
  Forgery recomputeDigests(int node) {
    List<String> sealed = new ArrayList<>();
    DigestChain seal = new DigestChain(DigestChain.NONE);
    byte[] text = (String.join("\n", lines(node)) + "\n").getBytes(StandardCharsets.UTF_8);
    @Nullable Raft raft = null;
    long nanos = 0;
    try (TranscriptReader reader = new TranscriptReader("forged", new ByteArrayInputStream(text))) {
      for (Line line = reader.next(); line != null; line = reader.next()) {
        List<Effect> effects = List.of();
        if (line instanceof Line.Start start) {
          nanos = start.nanos();
          raft =
              new Raft(
                  start.member(),
                  start.configuration(),
                  start.settings(),
                  start.seed(),
                  start.recovered(),
                  nanos);
        } else if (line instanceof Line.Turn turn && raft != null) {
          nanos += turn.after();
          try {
            effects = raft.step(nanos, turn.events());
          } catch (IllegalStateException impossible) {
            // The core rejects these events, so no valid digest exists.
            raft = null;
          }
        }
        sealed.add(seal.line(line, effects));
      }
    } catch (IOException | InconsistencyException impossible) {
      throw new AssertionError(impossible);
    }
    transcripts.set(node - 1, sealed);
    return this;
  }

  /** Asserts that the replay fails at the given line with the given reason. */
  void isRejectedAt(int node, int line, String reason) {
    InconsistencyException misfit =
        catchThrowableOfType(
            InconsistencyException.class, () -> ReplayTest.replay(transcripts, ReplayTest.ASHA));
    assertThat(misfit).as("a forged run").isNotNull();
    assertThat(misfit.text()).startsWith("node" + node + ", line " + line + ": ").contains(reason);
  }
}
