package dev.balsa.lab.submission;

import dev.balsa.core.HardState;
import dev.balsa.lab.mirror.ConsoleLog;
import dev.balsa.lab.mirror.ConsoleWording;
import dev.balsa.lab.mirror.ExpectedFiles;
import dev.balsa.lab.mirror.Layout;
import dev.balsa.lab.replay.Moment;
import dev.balsa.lab.replay.NodeEnd;
import dev.balsa.lab.replay.Replay;
import dev.balsa.lab.replay.RunConditions;
import dev.balsa.lab.replay.SimulatedRun;
import dev.balsa.lab.transcript.Assignment;
import dev.balsa.lab.transcript.InconsistencyException;
import dev.balsa.lab.transcript.TranscriptReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;

/** Creates valid working directories without running any process. */
public final class LabFixtures {
  /** A sample student. */
  public static final Student ASHA = new Student("PES1UG20CS001", "Asha Rao", "B");

  private LabFixtures() {}

  /** Fills a directory with the files of a simulated run. */
  public static Path directory(Path directory, Student student, int seed)
      throws IOException, InconsistencyException {
    return directory(
        directory, student, SimulatedRun.exercise(Assignment.of(student.srn()), false, seed));
  }

  /** Fills a directory with the files of the given run. */
  public static Path directory(Path directory, Student student, SimulatedRun run)
      throws IOException, InconsistencyException {
    Layout layout = new Layout(directory, 3, 8000);
    Files.createDirectories(layout.hidden("."));
    student.write(directory);
    List<List<String>> transcripts = run.transcripts();
    List<TranscriptReader> readers = new ArrayList<>();
    for (long node : layout.nodes()) {
      Files.write(layout.transcript(node), transcripts.get((int) node - 1));
      readers.add(
          new TranscriptReader("node" + node, Files.newInputStream(layout.transcript(node))));
    }
    Replay replay = Replay.of(readers, RunConditions.of(run.assignment, 3));
    for (TranscriptReader reader : readers) {
      reader.close();
    }
    if (replay.inconsistency() != null) {
      throw replay.inconsistency();
    }
    for (NodeEnd end : replay.ends()) {
      NodeEnd.DiskState held = end.diskStates().getFirst();
      ExpectedFiles files =
          ExpectedFiles.of(
              held.hardState(),
              held.entries(),
              replay.committed(end.committedIndex()),
              layout::address);
      Files.writeString(layout.mirrors(end.node()).log(), files.log());
      Files.writeString(layout.mirrors(end.node()).storage(), files.storage());
      Files.writeString(layout.mirrors(end.node()).state(), files.state());
      say(layout, end.node(), replay.moments());
    }
    return directory;
  }

  private static void say(Layout layout, long node, List<Moment> moments) throws IOException {
    ConsoleLog console = new ConsoleLog(ConsoleWording.DEFAULT, layout, node);
    for (Moment each : moments) {
      if (each.node() == node && each instanceof Moment.LeaderChanged names) {
        console.leaderIs(names.leader());
      } else if (each.node() == node && each instanceof Moment.Exited) {
        console.close();
        console = new ConsoleLog(ConsoleWording.DEFAULT, layout, node);
      }
    }
    console.leaderIs(HardState.NONE);
    console.close();
  }

  /** Returns a {@code quiz.json} with ten answers, of which the given number are correct. */
  public static String quiz(int right) throws IOException {
    List<String> items = new ArrayList<>();
    key().forEach((id, response) -> items.add(item(id, items.size() < right ? response : "wrong")));
    return quiz(items.subList(0, Quiz.QUESTIONS));
  }

  static String quiz(List<String> items) {
    return "{\"schema\": 2, \"items\": [" + String.join(", ", items) + "]}";
  }

  static String item(String id, String response) {
    return "{\"id\": \"" + id + "\", \"answer\": \"" + response + "\", \"right\": true}";
  }

  static SortedMap<String, String> key() throws IOException {
    Properties properties = new Properties();
    try (InputStream in = Quiz.class.getResourceAsStream("quiz-key.properties")) {
      properties.load(in);
    }
    TreeMap<String, String> key = new TreeMap<>();
    properties.forEach((id, response) -> key.put((String) id, (String) response));
    return key;
  }
}
