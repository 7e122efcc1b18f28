package dev.balsa.cli.random;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.etcd.kv.KeyValue;
import dev.balsa.etcd.rpc.TxnRequest;
import io.grpc.Status;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RandomWorkloadTest {
  private static final int MAX_REQUEST_BYTES = 3 << 19;

  private static List<Phase> phases(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    return IntStream.range(0, 200).mapToObj(i -> Phase.random(random, i == 0)).toList();
  }

  private static Generator generator(Phase phase) {
    return new Generator(new SplittableRandom(1), phase, new AtomicInteger(), Long.MAX_VALUE);
  }

  private static Counts complete() {
    Counts counts = new Counts();
    counts.completed().keySet().forEach(label -> counts.add(label, 1));
    return counts;
  }

  @Test
  void seedDeterminesPhasesThatReachTheExtremes() {
    List<Phase> phases = phases(1);

    assertThat(phases).isEqualTo(phases(1)).isNotEqualTo(phases(2));
    assertThat(phases)
        .anyMatch(phase -> phase.fills() && phase.leased() && phase.valueBytes() < 16)
        .anyMatch(phase -> phase.valueBytes() == Phase.MAX_PAYLOAD_BYTES)
        .anyMatch(phase -> phase.keyBytes() == 1 << 20)
        .anyMatch(phase -> phase.keys() > 0 && phase.keys() < 4);
  }

  @Test
  void requestsAreLegal() {
    for (Phase phase : phases(1)) {
      Generator generator = generator(phase);
      TxnRequest puts = generator.puts(Generator.MAX_OPERATIONS, Phase.MAX_PAYLOAD_BYTES).build();

      assertThat(List.<Message>of(generator.put(), puts, generator.txn()))
          .extracting(Message::getSerializedSize)
          .allMatch(size -> size <= MAX_REQUEST_BYTES);
      assertThat(puts.getSuccessList())
          .extracting(operation -> operation.getRequestPut().getKey())
          .isNotEmpty()
          .doesNotHaveDuplicates();
    }
  }

  @Test
  void truncatedValueIsDetected() {
    ByteString value = generator(phases(1).getFirst()).put().getValue();
    Generator.verify(KeyValue.newBuilder().setValue(value).build());

    KeyValue truncated = KeyValue.newBuilder().setValue(value.substring(0, 1_000)).build();
    assertThatIllegalStateException().isThrownBy(() -> Generator.verify(truncated));
  }

  @Test
  void runFailsUnlessEveryKindSucceeded() {
    assertThat(complete().check().passed()).isTrue();
    assertThat(new Counts().check().violations())
        .contains("none succeeded: txn (JSON)", "none succeeded: recoveries from a full store");
  }

  @Test
  void runFailsAfterAnErrorThatNoFaultOrLimitExplains() {
    Counts counts = complete();
    counts.failed("put", Status.UNAVAILABLE.asRuntimeException());
    counts.failed("put", Status.RESOURCE_EXHAUSTED.asRuntimeException());
    assertThat(counts.check().passed()).isTrue();

    counts.failed("put", Status.INTERNAL.withDescription("at 12").asRuntimeException());
    counts.failed("range", new IllegalStateException("wrong"));
    assertThat(counts.check().violations())
        .containsExactly(
            "1 x put: INTERNAL at N", "1 x range: UNKNOWN java.lang.IllegalStateException: wrong");
    assertThat(counts.errors()).hasSize(4);
  }
}
