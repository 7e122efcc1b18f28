package dev.balsa.lab.submission;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.balsa.faults.FileTrees;
import dev.balsa.fuzz.Changes;
import dev.balsa.fuzz.FuzzTarget;
import dev.balsa.lab.evidence.EvidencePage;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Grades a submission in which a student has changed one line. Grading gives a verdict, never an
 * exception.
 *
 * <p>An input is the number of a file (1 byte), of a line (2 bytes) and of a line to copy over it
 * (1 byte, relative), and then {@link Changes} to that line.
 */
final class LabTarget implements FuzzTarget {
  private static final int HEADER_BYTES = 4;

  private final Map<String, String> valid = new TreeMap<>();
  private final List<String> names;

  LabTarget() throws IOException {
    Path directory = Files.createTempDirectory("balsa-fuzz");
    LabFixtures.directory(directory, LabFixtures.ASHA, 0);
    for (String file : new SubmissionFiles(StoredFile.in(directory), "", Long.MAX_VALUE).files()) {
      valid.put(file, Files.readString(directory.resolve(file), ISO_8859_1));
    }
    FileTrees.delete(directory);
    valid.put(ArchiveFiles.QUIZ, LabFixtures.quiz(5));
    valid.put(ArchiveFiles.MACHINE, "Linux\n");
    names = List.copyOf(valid.keySet());
  }

  @Override
  public List<byte[]> seeds() {
    List<byte[]> seeds = new ArrayList<>();
    long lines = Objects.requireNonNull(valid.get(ArchiveFiles.FIRST_TRANSCRIPT)).lines().count();
    for (int line = 0; line < lines; line++) {
      seeds.add(
          new byte[] {(byte) names.indexOf(ArchiveFiles.FIRST_TRANSCRIPT), 0, (byte) line, 0});
    }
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
  public boolean run(byte[] input) {
    if (input.length < HEADER_BYTES) {
      return false;
    }
    Map<String, String> files = new HashMap<>(valid);
    files.computeIfPresent(
        names.get((input[0] & 0xff) % names.size()), (_, text) -> changed(text, input));
    Inspection inspection = Inspection.of(stored(files), "", Course.DEFAULT);
    var _ = EvidencePage.html(inspection, "", inspection.machine());
    return inspection.passed();
  }

  private static String changed(String text, byte[] input) {
    List<String> lines = new ArrayList<>(List.of(text.split("(?<=\n)", -1)));
    int number = ((input[1] & 0xff) << 8 | (input[2] & 0xff)) % lines.size();
    byte[] source = lines.get(Math.floorMod(number + input[3], lines.size())).getBytes(ISO_8859_1);
    byte[] changes = Arrays.copyOfRange(input, HEADER_BYTES, input.length);
    lines.set(number, new String(Changes.apply(source, changes), ISO_8859_1));
    return String.join("", lines);
  }

  private static List<StoredFile> stored(Map<String, String> contents) {
    List<StoredFile> files = new ArrayList<>();
    contents.forEach((name, text) ->
        files.add(
            new StoredFile(name, 0, () -> new ByteArrayInputStream(text.getBytes(ISO_8859_1)))));
    return files;
  }
}
