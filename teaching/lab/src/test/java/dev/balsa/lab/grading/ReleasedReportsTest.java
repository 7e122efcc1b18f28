package dev.balsa.lab.grading;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.submission.GoldenLab;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Continues the grading in a report directory that a released build has written. */
class ReleasedReportsTest {
  private Classroom room;

  @BeforeEach
  void unpack(@TempDir Path directory) throws Exception {
    room = new Classroom(directory, "");
    Path golden = GoldenLab.unpack("graded-class.zip", directory.resolve("golden"));
    Files.move(golden.resolve("balsa-reports"), room.reports);
    room.list = golden.resolve("class.csv");
    room.profile = Files.readString(golden.resolve("course.properties"));
  }

  @Test
  void resultsAndDecisionsStay() throws Exception {
    room.decide("omar.zip", "decision", "no");
    assertThat(room.grade()).isEqualTo("12.5/7/9/5/11/11/2/0");
    assertThat(room.doubts()).isZero();
    assertThat(room.text("gradebook.csv")).contains("Asha Rao,12.5,Clear answers|");
    assertThat(room.text("class.html")).contains("9/10", "Answer of run 7.");
    assertThat(room.text("S1.report.html")).contains("asha (1).zip");
  }
}
