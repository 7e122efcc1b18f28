package dev.balsa.lab.submission;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.faults.FileTrees;
import dev.balsa.fuzz.Changes;
import dev.balsa.fuzz.FuzzTarget;
import dev.balsa.lab.evidence.EvidencePage;
import dev.balsa.lab.transcript.DigestChain;
import dev.balsa.lab.transcript.InconsistencyException;
import dev.balsa.lab.transcript.Line;
import dev.balsa.lab.transcript.TranscriptReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Grades a submission in which a student has changed one line. Grading gives a verdict, never an
 * exception. Digests are constant here, as they are for a student who recomputes them.
 *
 * <p>An input is the number of a file (1 byte), of a line (2 bytes) and of a line to copy over it
 * (1 byte, relative), and then {@link Changes} to that line. An input that starts with a brace is
 * instead a single line of a transcript, which is much faster to check.
 */
final class LabTarget implements FuzzTarget {
  private static final int HEADER_BYTES = 4;

  private final Map<String, String> valid = new TreeMap<>();
  private final List<String> names;

  LabTarget() throws IOException, InconsistencyException {
    Path directory = Files.createTempDirectory("balsa-fuzz");
    LabFixtures.directory(directory, LabFixtures.ASHA, 0);
    for (String file : new DirectorySubmissionFiles(directory).files()) {
      valid.put(file, Files.readString(directory.resolve(file), ISO_8859_1));
    }
    FileTrees.delete(directory);
    valid.put(ArchiveFiles.QUIZ, LabFixtures.quiz(5));
    valid.put(ArchiveFiles.MACHINE, "Linux\n");
    names = List.copyOf(valid.keySet());
  }

  @Override
  public List<byte[]> seeds() {
    // The shortest line for each combination of field names.
    Map<String, String> lines = new TreeMap<>();
    String transcript = Objects.requireNonNull(valid.get(ArchiveFiles.FIRST_TRANSCRIPT));
    transcript.lines().forEach(line -> lines.putIfAbsent(line.replaceAll("[^A-Z]", ""), line));
    List<byte[]> seeds = new ArrayList<>();
    lines.values().forEach(line -> seeds.add(line.getBytes(ISO_8859_1)));
    seeds.add(new byte[] {(byte) names.indexOf(ArchiveFiles.FIRST_TRANSCRIPT), 0, 9, 0});
    return seeds;
  }

  @Override
  public int inputBytesMax() {
    return 1024;
  }

  @Override
  public long allocationBytesMax() {
    return 64 << 20;
  }

  @Override
  public boolean run(byte[] input) throws IOException {
    if (input.length < HEADER_BYTES) {
      return false;
    }
    if (input[0] == '{') {
      Line line = line(new String(input, ISO_8859_1));
      String written = line == null ? "" : new DigestChain(DigestChain.NONE).line(line, List.of());
      Check.that(
          line == null || line.equals(line(new String(Bytes.utf8(written).toArray(), ISO_8859_1))),
          "a line is read as it was written");
      return line != null;
    }
    Map<String, String> files = new HashMap<>(valid);
    files.computeIfPresent(
        names.get((input[0] & 0xff) % names.size()), (_, text) -> changed(text, input));
    Inspection inspection = Inspection.of(new InMemory(files), Course.DEFAULT, true);
    if (inspection.passed() && inspection.run() instanceof Inspection.Run.Verified run) {
      var _ = EvidencePage.html(inspection, "", run.layout(), inspection.machine());
    }
    return inspection.passed();
  }

  private static @Nullable Line line(String text) throws IOException {
    try (var reader = new TranscriptReader("line", stream(text + "\n"))) {
      return reader.next();
    } catch (InconsistencyException rejected) {
      return null;
    }
  }

  private static String changed(String text, byte[] input) {
    List<String> lines = new ArrayList<>(List.of(text.split("(?<=\n)", -1)));
    int number = ((input[1] & 0xff) << 8 | (input[2] & 0xff)) % lines.size();
    byte[] source = lines.get(Math.floorMod(number + input[3], lines.size())).getBytes(ISO_8859_1);
    byte[] changes = Arrays.copyOfRange(input, HEADER_BYTES, input.length);
    lines.set(number, new String(Changes.apply(source, changes), ISO_8859_1));
    return String.join("", lines);
  }

  private static InputStream stream(String text) {
    return new ByteArrayInputStream(text.getBytes(ISO_8859_1));
  }

  private record InMemory(Map<String, String> contents) implements SubmissionFiles {
    @Override
    public Set<String> files() {
      return contents.keySet();
    }

    @Override
    public InputStream open(String file) {
      return stream(Objects.requireNonNull(contents.get(file)));
    }
  }
}
