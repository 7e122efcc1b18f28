package dev.balsa.lab.submission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CourseTest {
  @TempDir private Path directory;

  private Course read(String text) throws IOException {
    return Course.read(Files.writeString(directory.resolve("course.properties"), text));
  }

  @Test
  void missingKeysHaveDefaultValues() throws IOException {
    Course course = read("\uFEFF# Fall\r\n\r\n directory = raft.{id} \r\n");

    assertThat(course.directory(new Student("S1", "", ""))).isEqualTo("raft.S1");
    assertThat(Course.DEFAULT.directory(new Student("S1", "", ""))).isEqualTo("CC_E4_S1");
    assertThat(course.archive(LabFixtures.ASHA)).isEqualTo("B_PES1UG20CS001_Asha-Rao_E4");
    assertThat(course.assignment(LabFixtures.ASHA).first()).isEqualTo("somerandomhack-mfbuy");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          variable                       | line 2: expected 'key = value'
          varible = x                    | line 2: unknown key 'varible'; the keys are directory,
          id-label = Number              | line 2: id-label is set twice
          variable =                     | line 2: invalid variable ''
          directory = ../{id}            | line 2: invalid directory
          directory = lab                | expected {id} once
          archive = {name}               | line 2: invalid archive
          archive = {id}_{id}            | line 2: invalid archive
          archive = {id}_{term}          | line 2: invalid archive
          first-value = HashCode         | must differ
          section-label =                | set archive without {section}
          """)
  void invalidProfileErrorNamesFileAndCause(String line, String error) {
    assertThatIOException()
        .isThrownBy(() -> read("id-label = ID\n" + line))
        .withMessageContainingAll("course.properties", error);
  }

  @Test
  void rejectsMissingOrOversizedProfile() {
    assertThatIOException()
        .isThrownBy(() -> Course.read(directory.resolve("none")))
        .withMessageEndingWith("does not exist.");
    assertThatIOException()
        .isThrownBy(() -> read("#".repeat(Course.FILE_BYTES_MAX + 1)))
        .withMessageEndingWith("is larger than 16 KiB.");
  }
}
