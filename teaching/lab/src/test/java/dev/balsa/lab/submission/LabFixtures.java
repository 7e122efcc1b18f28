package dev.balsa.lab.submission;

import dev.balsa.lab.nodefiles.ConsoleLog;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.nodefiles.MirrorFiles;
import dev.balsa.lab.transcript.Assignment;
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
  public static Path directory(Path directory, Student student, long startId) throws IOException {
    return directory(
        directory,
        student,
        SimulatedRun.exercise(Assignment.NONE.forStudent(student.srn()), startId));
  }

  /** Fills a directory with the files of the given run. */
  public static Path directory(Path directory, Student student, SimulatedRun run)
      throws IOException {
    Layout layout = new Layout(directory, 3, 8000);
    Files.createDirectories(layout.hidden("."));
    student.write(directory);
    for (long node : layout.nodes()) {
      Files.writeString(layout.transcript(node), run.transcript(node));
      MirrorFiles mirrors = layout.mirrors(node);
      ConsoleLog.createAbsent(
          List.of(mirrors.log(), mirrors.storage(), mirrors.state(), layout.customLog(node)));
    }
    return directory;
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
