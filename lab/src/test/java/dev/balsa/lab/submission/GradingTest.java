package dev.balsa.lab.submission;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GradingTest {
  private static final Student RAVI = new Student("PES1UG20CS002", "Ravi", "C");

  @TempDir private Path folder;

  private List<Grading.Row> rows() throws Exception {
    return Grading.of(folder, false, false);
  }

  private String onlyFault() throws Exception {
    List<Grading.Row> rows = rows();
    assertThat(rows).hasSize(1);
    assertThat(rows.getFirst().passed()).isFalse();
    return rows.getFirst().fault();
  }

  private void zip(String... names) throws IOException {
    try (ZipOutputStream zip =
        new ZipOutputStream(Files.newOutputStream(folder.resolve("stranger.zip")))) {
      for (String name : names) {
        zip.putNextEntry(new ZipEntry(name));
        zip.write("x\n".getBytes(StandardCharsets.UTF_8));
        zip.closeEntry();
      }
    }
  }

  @Test
  void eachArchiveHasARow() throws Exception {
    HandIn.archive(folder, HandIn.ASHA, 0);
    HandIn.archive(folder, RAVI, 50);

    assertThat(rows()).hasSize(2).allMatch(Grading.Row::passed);
    assertThat(GradeTable.text(rows()))
        .contains("2 archives, 2 ok, 0 not")
        .anyMatch(line -> line.matches("B +PES1UG20CS001 +Asha Rao +ok +ok +ok +ok +-"));
    assertThat(GradeTable.csv(rows()))
        .contains(
            "\"C\",\"PES1UG20CS002\",\"Ravi\",\"ok\",\"ok\",\"ok\",\"ok\",\"-\",\"\","
                + "\"C_PES1UG20CS002_Ravi_E4.zip\"");
    assertThat(GradeTable.json(rows())).startsWith("[{\"archive\": \"B_").endsWith("}]");
  }

  @Test
  void aQuizMayBeDemanded() throws Exception {
    HandIn.archive(folder, HandIn.ASHA, 0);
    assertThat(Grading.of(folder, false, true))
        .extracting(Grading.Row::fault)
        .containsExactly("quiz.json: this file is missing");
  }

  @Test
  void aRunThatIsHandedInTwiceIsNamedInBothRows() throws Exception {
    Path archive = HandIn.archive(folder, HandIn.ASHA, 0);
    Files.copy(archive, folder.resolve("copy.zip"));

    assertThat(rows())
        .extracting(Grading.Row::fault)
        .satisfiesExactly(
            first -> assertThat(first).isEqualTo("the same run as in copy.zip"),
            second ->
                assertThat(second)
                    .contains("the same run as in B_PES1UG20CS001_Asha-Rao_E4.zip")
                    .contains("the archive is to be called"));
  }

  @Test
  void aNameThatLeadsOutOfTheFolder() throws Exception {
    zip("../../node1_CUSTOMLOG.log");
    assertThat(onlyFault()).contains("'../../node1_CUSTOMLOG.log', which does not belong there");
  }

  @Test
  void aFileThatNoArchiveHas() throws Exception {
    zip("student.json", "run.sh");
    assertThat(onlyFault()).contains("'run.sh', which does not belong there");
  }

  @Test
  void aNameThatStandsThereTwice() throws Exception {
    zip("student.json", "studenu.json");
    Path archive = folder.resolve("stranger.zip");
    String bytes = Files.readString(archive, StandardCharsets.ISO_8859_1);
    Files.writeString(
        archive, bytes.replace("studenu.json", "student.json"), StandardCharsets.ISO_8859_1);
    assertThat(onlyFault()).contains("'student.json' twice");
  }

  @Test
  void tooManyFiles() throws Exception {
    String[] names = new String[ArchiveFiles.FILES_MAX + 1];
    for (int i = 0; i < names.length; i++) {
      names[i] = "127.0.0.1_" + (1_000 + i) + ".log";
    }
    zip(names);
    assertThat(onlyFault()).contains("more than 100");
  }

  @Test
  void aFileThatIsMuchLargerThanItsArchive() throws Exception {
    try (ZipOutputStream zip =
        new ZipOutputStream(Files.newOutputStream(folder.resolve("bomb.zip")))) {
      zip.setLevel(Deflater.BEST_SPEED);
      zip.putNextEntry(new ZipEntry("student.json"));
      zip.write(HandIn.ASHA.json().getBytes(StandardCharsets.UTF_8));
      zip.putNextEntry(new ZipEntry("127.0.0.1_8000.storage"));
      for (int node = 1; node <= 3; node++) {
        zip.putNextEntry(new ZipEntry("node" + node + "_TRANSCRIPT.ndjson"));
        // More than a whole archive may hold, so only a streaming reader reports the line.
        zeros(zip, node == 1 ? ArchiveFiles.CONTENT_BYTES_MAX + 1 : 0);
      }
    }
    assertThat(Files.size(folder.resolve("bomb.zip"))).isLessThan(1 << 20);
    assertThat(onlyFault()).contains("node1_TRANSCRIPT.ndjson, line 1: the line is longer than");
  }

  private static void zeros(OutputStream out, long count) throws IOException {
    byte[] block = new byte[1 << 20];
    for (long left = count; left > 0; left -= block.length) {
      out.write(block);
    }
  }

  @Test
  void anArchiveThatIsCutOff() throws Exception {
    byte[] whole = Files.readAllBytes(HandIn.archive(folder, HandIn.ASHA, 0));
    Files.write(
        folder.resolve("B_PES1UG20CS001_Asha-Rao_E4.zip"), Arrays.copyOf(whole, whole.length / 2));
    assertThat(onlyFault()).contains("this is no whole zip archive");
  }

  @Test
  void aLinkIsNotFollowed() throws Exception {
    Path elsewhere = Files.createDirectory(folder.resolve("elsewhere"));
    Path archive = HandIn.archive(elsewhere, HandIn.ASHA, 0);
    Files.createSymbolicLink(folder.resolve("link.zip"), archive);
    assertThat(onlyFault()).contains("it was not opened");
  }

  @Test
  void noCellOfASpreadsheetIsAFormula() throws Exception {
    Files.write(folder.resolve("=1+1.zip"), new byte[0]);
    assertThat(GradeTable.csv(rows()).getLast()).contains("\"'=1+1.zip");
  }
}
