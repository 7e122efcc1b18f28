package dev.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.table.BlockCache;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.statefiles.StateFiles;
import dev.balsa.node.FileBackedState;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.QuickTest;
import dev.balsa.testing.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Whatever the sizes of keys and values, the tables and the room to rewrite them fit in 1.75 times
 * the quota, also during etcd's runbook for NOSPACE. Otherwise, the disk of a member with the
 * default quota would count as full, and reject the rest of the runbook.
 */
@CampaignPart("models")
class QuotaOnDiskTest {
  private static final long QUOTA_BYTES = 1 << 20;
  private static final StoreLimits LIMITS =
      StoreLimits.DEFAULT
          .withStoreBytesMax(QUOTA_BYTES)
          .withHistoryBytesMax(StoreLimits.HISTORY_UNLIMITED);

  private static final int RANGES = 32;

  private final SplittableRandom tableIds = new SplittableRandom(1);
  private final TableMember member =
      new TableMember(
          TableSettings.of(0, new BlockCache(QUOTA_BYTES))
              .withSpillBytes(QUOTA_BYTES / 64)
              .withTableBytes(QUOTA_BYTES / 32)
              .withIds(tableIds::nextLong));

  private long index;
  private long neededBytes;

  static LongStream seeds() {
    return Seeds.take(Effort.choose(1, 20, 300));
  }

  @ParameterizedTest
  @CsvSource({"250, 0", "1000, 0.95"})
  void longKeysWithoutValuesFit(int keyBytes, double livePart) {
    checkFits(keyBytes, 0, livePart, new SplittableRandom(1));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  @QuickTest
  void drawnSizesFit(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    int keyBytes = (int) Math.pow(2, random.nextDouble(3, 12));
    int valueBytes = (int) Math.pow(2, random.nextDouble(13)) - 1;
    checkFits(keyBytes, valueBytes, random.nextBoolean() ? 0 : random.nextDouble(0.95), random);
  }

  /**
   * Fills the store and follows the runbook.
   *
   * @param livePart the part of the quota for keys that are first overwritten between compactions
   */
  private void checkFits(int keyBytes, int valueBytes, double livePart, SplittableRandom random) {
    Bytes value = Bytes.wrap(new byte[valueBytes]);
    List<Bytes> keys = new ArrayList<>();
    while (member.store.sizeBytes() < livePart * QUOTA_BYTES) {
      keys.add(drawKey(keyBytes, random));
      assertThat(isAccepted(PutRequest.of(keys.getLast(), value))).isTrue();
    }
    for (long written = 0; !keys.isEmpty() && written < 2 * QUOTA_BYTES; ) {
      if (!isAccepted(PutRequest.of(keys.get(random.nextInt(keys.size())), value))) {
        compact();
      }
      written += 64 + keyBytes + valueBytes;
    }
    fill(keyBytes, value, random);
    for (int range = 0; range < RANGES; range++) {
      Bytes from = Bytes.wrap(new byte[] {(byte) ('A' + range)});
      assertThat(isAccepted(DeleteRangeRequest.prefix(from))).isTrue();
    }
    compact();
    member.store.requestCleaning();
    assertThat(member.store.view().liveBytes()).isZero();
    fill(keyBytes, value, random);

    assertThat((double) neededBytes / QUOTA_BYTES)
        .as("keys of %d bytes, values of %d bytes, %.2f live", keyBytes, valueBytes, livePart)
        .isLessThanOrEqualTo(1.75);
  }

  private void fill(int keyBytes, Bytes value, SplittableRandom random) {
    boolean hasSpace = true;
    while (hasSpace) {
      hasSpace = isAccepted(PutRequest.of(drawKey(keyBytes, random), value));
    }
    assertThat(member.store.sizeBytes()).isGreaterThan(QUOTA_BYTES * 9 / 10);
  }

  /** The keys share almost no prefix, which tables would store only once. */
  private static Bytes drawKey(int length, SplittableRandom random) {
    byte[] key = new byte[length];
    for (int i = 0; i < length; i++) {
      key[i] = (byte) ('A' + random.nextInt(RANGES));
    }
    return Bytes.wrap(key);
  }

  private void compact() {
    assertThat(isAccepted(new CompactionRequest(member.store.revision()))).isTrue();
  }

  private boolean isAccepted(Request request) {
    Entry entry = new Entry(++index, 1, EntryKind.COMMAND, Commands.encode(request, LIMITS));
    Response response = Commands.decodeResponse(member.store.apply(entry));
    if (member.store.fileBackedState().need() != FileBackedState.Need.NOTHING) {
      member.freeze();
      member.spill();
      measure();
      member.maintain();
      measure();
      member.files.deleteUnlisted();
    }
    if (response instanceof ErrorResponse) {
      assertThat(response).isEqualTo(new ErrorResponse(KvError.NO_SPACE));
      return false;
    }
    return true;
  }

  /** A disk counts as full unless it has room for twice the largest file. */
  private void measure() {
    StateFiles files = member.files.list();
    LongSummaryStatistics sizes =
        files.names().stream().mapToLong(files::sizeBytes).summaryStatistics();
    neededBytes = Math.max(neededBytes, sizes.getSum() + 2 * Math.max(0, sizes.getMax()));
  }
}
