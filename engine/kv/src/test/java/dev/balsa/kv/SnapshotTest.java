package dev.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.kv.codec.SnapshotOutput;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.AlarmRequest;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRenewRequest;
import dev.balsa.kv.requests.MemberAttributes;
import dev.balsa.kv.requests.MemberAttributesRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.tree.TreeTest;
import dev.balsa.node.FrozenState;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that writing and restoring a snapshot preserves the state of the store. */
@CampaignPart("models")
class SnapshotTest {
  private static final RangeRequest EVERYTHING =
      RangeRequest.range(KeyRange.NO_END, KeyRange.NO_END);

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  void restoredStoreBehavesLikeOriginal(long seed) throws IOException {
    Fixtures.Requests requests = new Fixtures.Requests(seed);
    for (int life = 0; life < 10; life++) {
      Fixtures.Log log = new Fixtures.Log();
      for (int i = 0; i < life * 40; i++) {
        log.apply(requests.any());
      }
      Store restored = restored(written(log.store.view()));
      expectSame(restored, log.store);
      for (int i = 0; i < 100; i++) {
        Request request = requests.any();
        Entry entry = log.entry(Commands.encode(Fixtures.command(1 << 20, request)));
        assertThat(restored.apply(entry))
            .as("seed %d life %d: %s", seed, life, request)
            .isEqualTo(log.store.apply(entry));
        assertThat(restored.stateHash()).isEqualTo(log.store.stateHash());
      }
      expectSame(restored, log.store);
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {7, 8})
  void bulkLoadedTreeBehavesLikeIncrementalTree(long seed) throws IOException {
    Fixtures.Log log = new Fixtures.Log();
    fill(log, 3_000);
    Store restored = restored(written(log.store.view()));
    expectSame(restored, log.store);
    Random random = new Random(seed);
    for (int i = 0; i < 6_000; i++) {
      String key = "key%05d".formatted(random.nextInt(3_500));
      Request request =
          random.nextInt(3) == 0
              ? Fixtures.put(key, "again " + i)
              : Fixtures.delete(key, key + "~");
      Entry entry = log.entry(Commands.encode(request, StoreLimits.DEFAULT));
      assertThat(restored.apply(entry)).isEqualTo(log.store.apply(entry));
      assertThat(restored.stateHash()).isEqualTo(log.store.stateHash());
      if (i % 200 == 0) {
        TreeTest.checkShape(restored.view().tree().inMemory());
        RangeRequest last = Fixtures.range(key, "key%05d".formatted(random.nextInt(3_500)));
        assertThat(restored.range(last)).isEqualTo(log.store.range(last));
      }
    }
    expectSame(restored, log.store);
  }

  @Test
  void equalStatesProduceEqualBytes() throws IOException {
    Fixtures.Log log = new Fixtures.Log();
    fill(log, 2_000);
    byte[] first = written(log.store.view());
    assertThat(written(log.store.view())).isEqualTo(first);
    assertThat(written(restored(first).freeze())).isEqualTo(first);
  }

  @Test
  void everyPartOfTheStateIsInTheHashAndInTheSnapshot() throws IOException {
    Fixtures.Log log = new Fixtures.Log();
    Store other = new Store();
    List<Long> hashes = new ArrayList<>();
    other.addListener(view -> hashes.add(view.stateHash()));
    List<Request> requests =
        List.of(
            Fixtures.put("a", "1"),
            new CompactionRequest(2),
            new LeaseGrantRequest(7, 10),
            new TickRequest(0, 100),
            new LeaseRenewRequest(List.of(7L)),
            new AlarmRequest(AlarmRequest.Action.ACTIVATE, 1, Alarm.Type.CORRUPT),
            new MemberAttributesRequest(new MemberAttributes(1, "a", List.of("p"), List.of("c"))));
    for (Request request : requests) {
      log.apply(request);
      other.restore(new ByteArrayInputStream(written(log.store.view())));
      expectSame(other, log.store);
    }
    assertThat(hashes).hasSameSizeAs(requests).doesNotHaveDuplicates();
  }

  @Test
  void formatIsStable() throws IOException {
    Fixtures.Log log = new Fixtures.Log();
    log.apply(Fixtures.put("a", "1"));
    log.apply(Fixtures.put("b", ""));
    log.apply(Fixtures.put("a", "23"));
    String control = "0000" + "0400000000" + "0400010000";
    String history = "0003" + "020002" + "010002" + "010003" + "016101310202010000";
    String pairs = "0161023233" + "0204020000" + "016200" + "0303010000";
    String head = "b54d524beb5243b1" + "08000000107352f2a6" + "0304" + control + "00" + "02";
    String groupMark = "b54d524b326b7728" + "0b00000012ade977f6" + "000201";
    String hashAndChecksum = "(([89a-f].)*[0-7].){2}";
    assertThat(HexFormat.of().formatHex(written(log.store.view())))
        .matches("62616c73616b7601" + head + history + groupMark + pairs + hashAndChecksum);
  }

  @Test
  void restoreReplacesAllState() throws IOException {
    Fixtures.Log log = new Fixtures.Log();
    fill(log, 50);
    Store other = new Store();
    other.restore(new ByteArrayInputStream(written(log.store.view())));
    other.restore(new ByteArrayInputStream(written(new Store().freeze())));
    expectSame(other, new Store());
  }

  @Test
  void frozenStateIsUnaffectedByConcurrentWrites() throws IOException {
    Fixtures.Log log = new Fixtures.Log();
    fill(log, 5_000);
    StoreView frozen = log.store.view();
    byte[] before = written(frozen);
    List<KeyValue> contents = frozen.range(EVERYTHING).kvs();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    frozen.writeTo(
        new OutputStream() {
          @Override
          public void write(int b) {
            throw new AssertionError("one byte at a time");
          }

          @Override
          public void write(byte[] array, int offset, int length) {
            bytes.write(array, offset, length);
            log.apply(Fixtures.put("key%05d".formatted(bytes.size() % 5_000), "later"));
            log.apply(Fixtures.delete("key01000", "key02000"));
          }
        });
    assertThat(log.store.appliedIndex()).isGreaterThan(frozen.appliedIndex() + 4);
    assertThat(bytes.toByteArray()).isEqualTo(before);
    assertThat(frozen.range(EVERYTHING).kvs()).isEqualTo(contents);
  }

  @Test
  void streamsInChunksOfAnySize() throws IOException {
    Fixtures.Log log = new Fixtures.Log();
    fill(log, 10_000);
    log.apply(PutRequest.of(Fixtures.bytes("large"), Bytes.wrap(new byte[1_000_000])));
    List<Integer> pieces = new ArrayList<>();
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    log.store
        .view()
        .writeTo(
            new OutputStream() {
              @Override
              public void write(int b) {
                throw new AssertionError("one byte at a time");
              }

              @Override
              public void write(byte[] array, int offset, int length) {
                pieces.add(length);
                bytes.write(array, offset, length);
              }
            });
    int most = SnapshotOutput.BUFFER_BYTES + Snapshot.GROUP_BYTES + 200;
    assertThat(pieces).filteredOn(length -> length > most).hasSize(1);
    assertThat(pieces).allMatch(length -> length < most + 1_000_000);
    Store restored = new Store();
    restored.restore(
        new FilterInputStream(new ByteArrayInputStream(bytes.toByteArray())) {
          private int turn;

          @Override
          public int read(byte[] array, int offset, int length) throws IOException {
            return super.read(array, offset, Math.min(length, 1 + turn++ % 7 * 500));
          }
        });
    expectSame(restored, log.store);
  }

  @Test
  void propagatesStreamFailure() throws IOException {
    Fixtures.Log log = new Fixtures.Log();
    fill(log, 3_000);
    IOException broken = new IOException("broken");
    OutputStream full =
        new OutputStream() {
          @Override
          public void write(int b) throws IOException {
            throw broken;
          }
        };
    assertThatThrownBy(() -> log.store.view().writeTo(full)).isSameAs(broken);
    byte[] half = Arrays.copyOf(written(log.store.view()), 30_000);
    InputStream torn =
        new SequenceInputStream(
            new ByteArrayInputStream(half),
            new InputStream() {
              @Override
              public int read() throws IOException {
                throw broken;
              }

              @Override
              public int read(byte[] array, int offset, int length) throws IOException {
                throw broken;
              }
            });
    StoreView before = log.store.view();
    assertThatThrownBy(() -> log.store.restore(torn)).isSameAs(broken);
    assertThat(log.store.view()).isSameAs(before);
  }

  @Test
  void largeStoreRoundTrips() throws IOException {
    int keys = Effort.choose(20_000, 20_000, 200_000);
    Fixtures.Log log = new Fixtures.Log();
    fill(log, keys);
    Store restored = restored(written(log.store.view()));
    assertThat(restored.keyCount()).isEqualTo(keys);
    assertThat(restored.stateHash()).isEqualTo(log.store.stateHash());
    TreeTest.checkShape(restored.view().tree().inMemory());
  }

  private static void fill(Fixtures.Log log, int keys) {
    for (int i = 0; i < keys; i++) {
      // Visits keys in a scrambled order, each exactly once unless the count is a multiple of 7919.
      int number = (int) (i * 7_919L % keys);
      log.apply(Fixtures.put("key%05d".formatted(number), "a value of some thirty bytes " + i));
    }
  }

  static byte[] written(FrozenState view) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    view.writeTo(bytes);
    return bytes.toByteArray();
  }

  static Store restored(byte[] bytes) throws IOException {
    Store store = new Store();
    store.restore(new ByteArrayInputStream(bytes));
    return store;
  }

  private static void expectSame(Store restored, Store original) {
    assertThat(restored.stateHash()).isEqualTo(original.stateHash());
    assertThat(restored.view().hash()).isEqualTo(original.view().hash());
    assertThat(restored.appliedIndex()).isEqualTo(original.appliedIndex());
    assertThat(restored.revision()).isEqualTo(original.revision());
    assertThat(restored.sizeBytes()).isEqualTo(original.sizeBytes());
    assertThat(restored.keyCount()).isEqualTo(original.keyCount());
    assertThat(restored.range(EVERYTHING)).isEqualTo(original.range(EVERYTHING));
    TreeTest.checkShape(restored.view().tree().inMemory());
  }
}
