package dev.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.AlarmRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.MemberAttributes;
import dev.balsa.kv.requests.MemberAttributesRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.responses.ErrorResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestoreTest {
  private static final long EPOCH = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();

  private final Store store = new Store();

  private void apply(Request request) {
    Bytes command = Commands.encode(request, StoreLimits.DEFAULT);
    Bytes response =
        store.apply(new Entry(store.appliedIndex() + 1, 1, EntryKind.COMMAND, command));
    assertThat(Commands.decodeResponse(response)).isNotInstanceOf(ErrorResponse.class);
  }

  private static void startTerm(Store store, long term) {
    store.termStarted(new Entry(store.appliedIndex() + 1, term, EntryKind.NO_OP, Bytes.EMPTY));
  }

  @ParameterizedTest
  @CsvSource({", 7000", "0, 1", "500, 7000", "9000, 9001"})
  void snapshotKeepsPendingRestore(Long bump, long revision) throws IOException {
    apply(bump == null ? new RestoreRequest() : new RestoreRequest(bump));
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    store.view().writeTo(snapshot);
    Store copy = new Store();
    copy.restore(new ByteArrayInputStream(snapshot.toByteArray()));
    startTerm(copy, EPOCH + 140);
    assertThat(copy.revision()).isEqualTo(revision);
    assertThat(copy.view().auth().revision()).isEqualTo(7000);
  }

  @ParameterizedTest
  @CsvSource({"1, 1000000001", "1000000005, 1000000006"})
  void bumpGivesNoLessThanTheDefaultIfTheClockIsBehind(long bump, long revision) {
    apply(new RestoreRequest(bump));
    startTerm(store, 7);
    assertThat(store.revision()).isEqualTo(revision);
  }

  @Test
  void exactBumpIgnoresTheClockAndCompactsUnlessItIsZero() throws IOException {
    Random random = new Random(1);
    Bytes key = Bytes.utf8("k");
    for (int i = 0; i < 200; i++) {
      apply(PutRequest.of(key, key));
      long amount = random.nextLong(RestoreRequest.REVISION_BUMP_MAX) >> random.nextInt(64);
      long revision = store.revision() + amount;
      long compacted = amount == 0 ? store.view().compactRevision() : revision;
      long term = EPOCH + random.nextLong(-1L << 40, 1L << 46);
      RestoreRequest request = new RestoreRequest(OptionalLong.of(amount), /* isExact= */ true);
      assertThat(StartingPoint.lowest(store.revision(), term, request, Instant.EPOCH).revision())
          .isEqualTo(revision);
      apply(request);
      ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
      store.view().writeTo(snapshot);
      Store copy = new Store();
      copy.restore(new ByteArrayInputStream(snapshot.toByteArray()));
      for (Store each : List.of(store, copy)) {
        startTerm(each, term);
        assertThat(each.revision()).isEqualTo(revision);
        assertThat(each.view().compactRevision()).isEqualTo(compacted);
      }
    }
  }

  @Test
  void revisionHasAtMost14DigitsForDecades() {
    long term = Instant.parse("2089-01-01T00:00:00Z").toEpochMilli();
    assertThat(RestoreRequest.revisionAfter(1, term)).isLessThan(100_000_000_000_000L);
  }

  @Test
  void restoresWithinMinutesOfEachOtherAreOrdered() {
    long term = Instant.parse("2027-01-01T00:00:00Z").toEpochMilli();
    long writesPerMinute = 60 * 49_000;
    long backup = RestoreRequest.revisionAfter(1, term) + 10;
    long first = RestoreRequest.revisionAfter(backup, term + 60_000);
    long repeated = RestoreRequest.revisionAfter(backup, term + 120_000);
    long ofOlderBackup = RestoreRequest.revisionAfter(1, term + 180_000);
    assertThat(first).isGreaterThan(backup + writesPerMinute);
    assertThat(repeated).isGreaterThan(first + writesPerMinute);
    assertThat(ofOlderBackup).isGreaterThan(repeated + writesPerMinute);
  }

  @Test
  void revisionAheadOfClockStillIncreases() {
    assertThat(RestoreRequest.revisionAfter(9000, 7)).isEqualTo(1_000_009_000);
  }

  @Test
  void restoreKeepsKeysAndLeasesAndDropsClusterState() {
    Bytes key = Bytes.utf8("k");
    apply(PutRequest.of(key, key));
    apply(new LeaseGrantRequest(7, 10));
    apply(new TickRequest(0, TickRequest.MARGIN_MILLIS));
    apply(new AlarmRequest(AlarmRequest.Action.ACTIVATE, 3, Alarm.Type.CORRUPT));
    apply(new MemberAttributesRequest(new MemberAttributes(3, "former", List.of(), List.of())));
    apply(new RestoreRequest());
    startTerm(store, EPOCH + 20_000_000);
    startTerm(store, EPOCH + 20_000_001);

    StoreView view = store.view();
    assertThat(view.revision()).isEqualTo(1_000_000_000).isEqualTo(view.compactRevision());
    assertThat(view.get(key)).isEqualTo(new KeyValue(key, key, 2, 2, 1, 0));
    assertThat(view.leases().all().getFirst().remainingSeconds(view.logTimeMillis())).isEqualTo(10);
    assertThat(view.alarms()).isEmpty();
    assertThat(view.members().keys()).isEmpty();
    apply(PutRequest.of(key, key));
    assertThat(store.view().history().stream(0).toList())
        .extracting(Change::revision)
        .containsExactly(1_000_000_001L);
  }
}
