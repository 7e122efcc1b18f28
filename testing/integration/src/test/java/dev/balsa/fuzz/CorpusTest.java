package dev.balsa.fuzz;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.testing.FaultsTest;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replays the corpus of every target, or of the one that {@code -Dbalsa.fuzz=NAME} selects. */
@FaultsTest
final class CorpusTest {
  static List<String> targets() throws IOException {
    String selected = System.getProperty("balsa.fuzz");
    return selected == null ? Corpus.names() : List.of(selected);
  }

  @ParameterizedTest
  @MethodSource("targets")
  void theSeedsAreAcceptedAndNoInputFails(String name) throws Exception {
    Corpus corpus = Corpus.read(name);
    FuzzTarget target = corpus.target();
    List<String> seeds = target.seeds().stream().map(Base64.getEncoder()::encodeToString).toList();
    assertThat(seeds).isNotEmpty();
    assertThat(rejected(target, seeds)).as("rejected seeds").isEmpty();
    rejected(target, corpus.findings());
    assertThat(rejected(target, corpus.inputs()).size())
        .as("rejected inputs; if all are, the format has changed: run bin/fuzz 3 %s", name)
        .isLessThan(Math.max(1, corpus.inputs().size()));
  }

  @Test
  void anExcessiveAllocationIsAFinding() {
    FuzzTarget trusting =
        new FuzzTarget() {
          @Override
          public List<byte[]> seeds() {
            return List.of();
          }

          @Override
          public boolean run(byte[] input) {
            return new String(new byte[input[0] << 20], US_ASCII).isEmpty();
          }
        };
    assertThatThrownBy(() -> JazzerEntry.run(trusting, new byte[] {17}))
        .hasMessageStartingWith("1 bytes of input allocated");
  }

  private static List<String> rejected(FuzzTarget target, List<String> inputs) {
    return inputs.stream().filter(input -> !accepts(target, input)).toList();
  }

  private static boolean accepts(FuzzTarget target, String input) {
    try {
      return JazzerEntry.run(target, Base64.getDecoder().decode(input));
    } catch (Throwable failure) {
      throw new AssertionError("the input " + input + " failed with " + failure, failure);
    }
  }
}
