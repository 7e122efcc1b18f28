package dev.balsa.lab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.lab.nodefiles.DirectorySettings;
import dev.balsa.lab.nodefiles.Layout;
import dev.balsa.lab.page.Recording;
import dev.balsa.lab.script.Directory;
import dev.balsa.lab.submission.GoldenLab;
import dev.balsa.lab.submission.Inspection;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens a lab that a student has interrupted and continued with a released build. */
class ReleasedContinuedLabTest {
  @Test
  void runIsKeptAndPasses(@TempDir Path directory) throws Exception {
    Path lab = GoldenLab.unpack("continued-directory.zip", directory);
    Layout layout = DirectorySettings.read(lab).layout(lab);
    Directory.clearUnlessStudents(layout);

    Inspection inspection = Inspection.ofDirectory(lab);
    assertThat(inspection.student().srn()).isEqualTo("kl9");
    assertThat(inspection.fault()).isEmpty();
    assertThat(Recording.read(lab.resolve(Recording.FILE))).contains("\"part\":\"2c\"");
    for (long node : layout.nodes()) {
      assertThat(layout.mirrors(node).log()).content().hasLineCount(2);
    }
  }
}
