package dev.balsa;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import org.junit.jupiter.api.Test;

class MissingClientTest {
  @Test
  void connectNamesTheMissingArtifact() {
    assertThatIllegalStateException()
        .isThrownBy(() -> Balsa.connect("localhost:2379"))
        .withMessageContaining("dev.balsa:balsa-client");
  }
}
