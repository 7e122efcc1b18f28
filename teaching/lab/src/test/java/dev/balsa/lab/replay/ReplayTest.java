package dev.balsa.lab.replay;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.transcript.Assignment;
import dev.balsa.lab.transcript.InconsistencyException;
import dev.balsa.lab.transcript.TranscriptReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a valid run is accepted whether its leader was stopped or killed. */
class ReplayTest {
  static final Assignment ASHA = Assignment.of("PES1UG20CS001");

  /** Replays transcripts that are given as lines. */
  static Replay replay(List<List<String>> transcripts, Assignment assignment)
      throws IOException, InconsistencyException {
    List<TranscriptReader> readers = new ArrayList<>();
    for (List<String> lines : transcripts) {
      byte[] text = (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8);
      readers.add(
          new TranscriptReader("node" + (readers.size() + 1), new ByteArrayInputStream(text)));
    }
    Replay replay = Replay.of(readers, RunConditions.of(assignment, transcripts.size()));
    if (replay.inconsistency() != null) {
      throw replay.inconsistency();
    }
    return replay;
  }

  @Test
  void acceptsValidRun() throws Exception {
    Replay replay = replay(SimulatedRun.exercise(ASHA, false).transcripts(), ASHA);

    assertThat(replay.moments())
        .filteredOn(Moment.Committed.class::isInstance)
        .hasSize(6)
        .extracting(Moment::node)
        .containsOnly(1L, 2L, 3L);
    assertThat(replay.moments()).filteredOn(Moment.Elected.class::isInstance).hasSize(2);
  }

  @Test
  void acceptsValidRunWithKilledLeader() throws Exception {
    Replay replay = replay(SimulatedRun.exercise(ASHA, true).transcripts(), ASHA);

    assertThat(replay.moments())
        .filteredOn(moment -> moment instanceof Moment.Exited ended && ended.killed())
        .hasSize(1);
  }
}
