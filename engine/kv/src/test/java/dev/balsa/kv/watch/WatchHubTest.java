package dev.balsa.kv.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.watch.WatchRequest.Option;
import dev.balsa.testing.Rounds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** In the transcripts, "a3<2" is a put of key a at revision 3 whose prev_kv has revision 2. */
class WatchHubTest implements WatchSink {
  private static final KeyRange ALL = new KeyRange(Bytes.EMPTY, null);
  private static final KeyRange A = KeyRange.of(Bytes.utf8("a"), Bytes.EMPTY);

  private final WatchedStore member = new WatchedStore(WatchedStore.LIMITS);
  private final WatchStream stream = member.hub.open(this);
  private final List<String> transcript = new ArrayList<>();
  private boolean ready = true;

  @Test
  void changesAreOrderedByRevisionAndNotByKey() {
    watch(ALL, 0);
    putEach("c", "b", "a");
    assertThat(sent()).containsExactly("created 0 at 1", "0: c2 b3 a4");
  }

  @Test
  void noDuplicatesWhenWatcherCatchesUpWhileHubLags() {
    watch(A, 0);
    putEach("b");
    sent();
    putEach("c", "d", "e", "f");
    watch(ALL, 2);
    assertThat(sent()).containsExactly("created 1 at 6", "1: b2 c3 d4", "1: e5 f6");
  }

  @Test
  void slowWatcherReceivesAllEventsOnceReady() {
    watch(ALL, 0);
    ready = false;
    putEach("a", "b", "c", "d");
    assertThat(sent()).containsExactly("created 0 at 1");
    assertThat(member.hub.slowWatcherCount()).isEqualTo(1);
    resume();
    assertThat(sent()).containsExactly("0: a2 b3 c4", "0: d5");
    assertThat(member.hub.slowWatcherCount()).isZero();
  }

  @Test
  void revisionIsAtomicBeyondBatchLimit() {
    watch(ALL, 0);
    member.put("a", "b", "c", "d", "e");
    putEach("f");
    assertThat(sent()).containsExactly("created 0 at 1", "0: a2 b2 c2 d2 e2", "0: f3");
  }

  @Test
  void batchRespectsByteLimit() {
    watch(ALL, 0);
    ready = false;
    putBytes("a", 5000);
    putEach("b");
    sent();
    resume();
    assertThat(sent()).containsExactly("0: a2", "0: b3");
  }

  @Test
  void replayIsOneBatchOnlyIfItFitsInFourTimesTheByteLimit() {
    putBytes("a", 8000);
    putBytes("b", 8000);
    watch(ALL, 2);
    assertThat(sent()).containsExactly("created 0 at 3", "0: a2 b3");

    stream.cancel(0);
    putBytes("c", 8000);
    watch(ALL, 2);
    assertThat(sent()).containsExactly("canceled 0", "created 1 at 4", "1: a2", "1: b3", "1: c4");
  }

  private void putBytes(String key, int length) {
    member.apply(PutRequest.of(Bytes.utf8(key), Bytes.wrap(new byte[length])));
  }

  @Test
  void resumesFromCompactRevisionButNotBelow() {
    putEach("a", "a", "a");
    member.apply(new CompactionRequest(3));
    watch(A, 3, Option.PREV_KV);
    assertThat(sent()).containsExactly("created 0 at 4", "0: a3 a4<3");
    watch(A, 2);
    assertThat(sent()).containsExactly("created 1 at 4", "compacted 1 below 3");
  }

  @Test
  void progressWaitsForSlowWatcher() {
    watch(A, 0);
    ready = false;
    putEach("a", "b", "b", "a", "b");
    sent();
    stream.requestProgress();
    assertThat(sent()).isEmpty();
    resume();
    assertThat(sent()).containsExactly("0: a2", "0: a5", "progress -1 at 6");
  }

  @Test
  void endingStreamReportsProgressOnlyIfACompactionHasPassedTheLastMessage() {
    watch(A, 0);
    putEach("a", "b", "b", "b");
    member.apply(new CompactionRequest(2));
    sent();
    stream.prepareToResume();
    assertThat(sent()).isEmpty();

    member.apply(new CompactionRequest(3));
    sent();
    stream.prepareToResume();
    stream.prepareToResume();
    assertThat(sent()).containsExactly("progress 0 at 5");

    putEach("b", "b");
    member.apply(new CompactionRequest(6));
    sent();
    stream.requestProgress();
    assertThat(sent()).containsExactly("progress -1 at 7");
    stream.prepareToResume();
    assertThat(sent()).isEmpty();
  }

  @Test
  void prevKvIsPreviousPair() {
    watch(A, 0, Option.PREV_KV);
    putEach("a", "a");
    member.apply(DeleteRangeRequest.of(Bytes.utf8("a")));
    putEach("a");
    assertThat(sent()).containsExactly("created 0 at 1", "0: a2 a3<2 -a4<3", "0: a5");
  }

  @Test
  void watcherWithoutEventsReceivesProgress() {
    watch(A, 0);
    stream.requestProgress();
    assertThat(sent()).containsExactly("created 0 at 1", "progress -1 at 1");
  }

  @Test
  void futureWatcherReceivesNothingBeforeStartRevision() {
    watch(A, 4, Option.PROGRESS_NOTIFY);
    putEach("a");
    stream.requestProgress();
    member.nowMillis = 1000;
    assertThat(sent()).containsExactly("created 0 at 1");
    putEach("a", "a");
    assertThat(sent()).containsExactly("0: a4");
  }

  @Test
  void notifiesProgressAfterIdleInterval() {
    watch(A, 0, Option.PROGRESS_NOTIFY);
    watch(ALL, 0, Option.PROGRESS_NOTIFY);
    member.nowMillis = 999;
    putEach("b");
    assertThat(sent()).endsWith("1: b2");
    member.nowMillis = 1000;
    assertThat(sent()).containsExactly("progress 0 at 2");
    assertThat(member.hub.deadlineMillis()).isEqualTo(1999);
  }

  @Test
  void watcherThatStallsRepeatedlyKeepsItsEventsAndItsProgressInterval() throws Exception {
    watch(A, 0, Option.PROGRESS_NOTIFY);
    sent();
    Rounds.Round<String> stall =
        round -> {
          watch(KeyRange.of(Bytes.utf8("z" + round), Bytes.EMPTY), 0, Option.PROGRESS_NOTIFY);
          ready = false;
          putEach("a", "a");
          member.settle();
          stream.cancel(round);
          resume();
          for (int half = 0; half < 5; half++) {
            member.settle();
            transcript.add("|");
            member.nowMillis += 500;
          }
          member.apply(new CompactionRequest(1 + 2L * round));
          return String.join(" ", sent()).replaceAll("\\d+", "N");
        };
    assertThat(Rounds.repeat(member.hub, stall))
        .isEqualTo("created N at N canceled N N: aN aN | | progress N at N | | progress N at N |");
  }

  @Test
  void syncedWatcherSurvivesCompactionBeforeDispatch() {
    watch(A, 0, Option.PREV_KV);
    putEach("a", "a");
    member.apply(new CompactionRequest(3));
    assertThat(sent()).containsExactly("created 0 at 1", "0: a2 a3<2");
  }

  @Test
  void compactionCancelsOnlySlowWatcherThatMissedChange() {
    watch(A, 0);
    watch(ALL, 0);
    ready = false;
    putEach("b", "b");
    member.apply(new CompactionRequest(3));
    sent();
    resume();
    assertThat(sent()).containsExactly("compacted 1 below 3");
  }

  @Test
  void snapshotCancelsOnlyWatchersNeedingCompactedRevisions() throws IOException {
    watch(A, 0);
    watch(A, 4);
    sent();
    putEach("a", "a", "a");
    member.apply(new CompactionRequest(3));
    member.installSnapshot();
    assertThat(sent()).containsExactly("compacted 0 below 3", "1: a4");
  }

  @Test
  void assignsAndRejectsIdsLikeEtcd() {
    stream.create(new WatchRequest(A, 0, 1, Set.of()));
    stream.create(new WatchRequest(A, 0, 1, Set.of()));
    watch(A, 0);
    watch(A, 0);
    watch(new KeyRange(Bytes.utf8("a"), Bytes.utf8("a")), 0);
    watch(A, -1);
    stream.cancel(2);
    stream.cancel(2);
    assertThat(sent())
        .containsExactly(
            "created 1 at 1",
            "mvcc: duplicate watch ID provided on the WatchStream",
            "created 0 at 1",
            "created 2 at 1",
            "mvcc: watcher range is empty",
            "etcdserver: mvcc: required revision has been compacted",
            "canceled 2");
  }

  @Test
  void streamCountsKeysAndRangeEnds() {
    watch(new KeyRange(Bytes.wrap(new byte[60_000]), Bytes.utf8("z".repeat(40_000))), 0);
    assertThat(stream.sizeBytes()).isBetween(200_000L, 201_000L);
    stream.cancel(0);
    assertThat(stream.sizeBytes()).isZero();
  }

  @Test
  void viewQueueIsBounded() {
    for (int revision = 2; revision < 50; revision++) {
      putEach("a");
      member.apply(new CompactionRequest(revision));
    }
    assertThat(member.views.drain()).hasSize(ViewQueue.VIEWS_MAX).endsWith(member.store.view());
  }

  @Override
  public boolean isReady() {
    return ready;
  }

  @Override
  public void send(WatchResponse response) {
    transcript.add(
        switch (response) {
          case WatchResponse.Created(long id, long at) -> "created " + id + " at " + at;
          case WatchResponse.Progress(long id, long at) -> "progress " + id + " at " + at;
          case WatchResponse.Rejected rejected -> rejected.reason();
          case WatchResponse.Canceled end -> "canceled " + end.watchId();
          case WatchResponse.Compacted end ->
              "compacted " + end.watchId() + " below " + end.compactRevision();
          case WatchResponse.Events events ->
              events.changes().stream()
                  .map(change -> text(events, change))
                  .collect(Collectors.joining(" ", events.watchId() + ": ", ""));
        });
  }

  private static String text(WatchResponse.Events events, Change change) {
    KeyValue before = events.prevKv(change);
    return (change.after() == null ? "-" : "")
        + change.key().utf8()
        + change.revision()
        + (before == null ? "" : "<" + before.modRevision());
  }

  private void watch(KeyRange keys, long start, Option... options) {
    member.advance();
    stream.create(WatchRequest.of(keys, start, options));
  }

  private void putEach(String... keys) {
    List.of(keys).forEach(member::put);
  }

  private void resume() {
    ready = true;
    stream.onReady();
  }

  private List<String> sent() {
    member.settle();
    List<String> sent = List.copyOf(transcript);
    transcript.clear();
    return sent;
  }
}
