package dev.balsa.bench.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.google.protobuf.ByteString;
import dev.balsa.etcd.rpc.PutRequest;
import dev.balsa.etcd.rpc.RangeResponse;
import java.util.Comparator;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DatasetTest {
  private static final int KEYS = 1000;

  private final Dataset dataset = new Dataset(new StoreShape(KEYS, 200));

  /** Writes every key once more, and returns what a correct store then holds. */
  private RangeResponse writeAll(int version) {
    RangeResponse.Builder all = RangeResponse.newBuilder().setCount(KEYS);
    IntStream.range(0, KEYS)
        .mapToObj(dataset::nextPut)
        .sorted(
            Comparator.comparing(
                PutRequest::getKey, ByteString.unsignedLexicographicalComparator()))
        .forEach(put ->
            all.addKvsBuilder().setKey(put.getKey()).setValue(put.getValue()).setVersion(version));
    return all.build();
  }

  private void assertRejected(RangeResponse correct, Consumer<RangeResponse.Builder> change) {
    RangeResponse.Builder wrong = correct.toBuilder();
    change.accept(wrong);
    assertThatIllegalStateException().isThrownBy(() -> dataset.check(0, KEYS, wrong.build()));
  }

  @Test
  void checkAcceptsOnlyWhatWasWrittenLast() {
    RangeResponse old = writeAll(1);
    RangeResponse last = writeAll(2);
    dataset.check(0, KEYS, last);
    assertThat(last.getKvs(7).getKey().size()).isEqualTo(48);
    byte[] flipped = last.getKvs(7).getValue().toByteArray();
    assertThat(flipped).hasSize(200);
    flipped[199] ^= 1;

    assertRejected(last, all -> all.getKvsBuilder(7).setValue(ByteString.copyFrom(flipped)));
    assertRejected(last, all -> all.getKvsBuilder(7).setValue(old.getKvs(7).getValue()));
    assertRejected(last, all -> all.getKvsBuilder(7).setValue(last.getKvs(8).getValue()));
    assertRejected(last, all -> all.getKvsBuilder(7).setKey(last.getKvs(8).getKey()));
    assertRejected(last, all -> all.getKvsBuilder(7).setVersion(3));
    assertRejected(last, all -> all.removeKvs(KEYS - 1));
    assertRejected(last, all -> all.setCount(KEYS + 1));
  }
}
