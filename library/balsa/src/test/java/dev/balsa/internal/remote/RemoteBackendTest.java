package dev.balsa.internal.remote;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RejectedException.Reason;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.backend.ReadMode;
import dev.balsa.internal.backend.WatchListener;
import dev.balsa.internal.remote.ScriptedTransport.Call;
import dev.balsa.internal.remote.ScriptedTransport.Create;
import dev.balsa.internal.remote.TransportException.Kind;
import dev.balsa.internal.threads.RealThreads;
import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.LeaseGrantResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TxnResponse;
import dev.balsa.testing.FaultsTest;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the responses of etcd that the test kit's simulated members never send. */
class RemoteBackendTest {
  private static final Bytes KEY = Bytes.utf8("k");
  private static final PutRequest PUT = PutRequest.of(KEY, KEY);

  private final ScriptedTransport server = new ScriptedTransport();
  private final RemoteBackend backend =
      new RemoteBackend(
          server, RealThreads.INSTANCE, new RemoteSettings("test", 600_000, 10, false, null));
  private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

  @AfterEach
  void close() {
    // An interrupt skips the wait for the server, which no longer responds.
    Thread.currentThread().interrupt();
    backend.close();
    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void requireExactlyOnceRejectsEtcd() {
    var settings = new RemoteSettings("test", 600_000, 10, true, null);
    try (RemoteBalsa client = new RemoteBalsa(server, RealThreads.INSTANCE, settings)) {
      assertRejected(client.backend().write(PUT), Reason.UNSUPPORTED, "requireExactlyOnce");
      assertThatThrownBy(() -> client.waitUntilReady(ofSeconds(30)))
          .hasMessageContaining("the server is etcd");
    }
  }

  @Test
  void aRenewalDoesNotCountWithoutAQuorum() throws InterruptedException {
    CompletableFuture<Long> renewal = backend.renew(7);

    Call read = server.nextCall();
    assertThat(((TxnRequest) read.request()).isSerializable()).isFalse();
    read.response().completeExceptionally(new TransportException(Kind.UNKNOWN, "timeout", null));

    assertRejected(renewal, Reason.UNAVAILABLE, "timeout");
  }

  @Test
  void aRenewalOfALeaseThatTheQuorumHasRevokedReturnsZero() throws InterruptedException {
    CompletableFuture<Long> renewal = backend.renew(7);

    server.nextCall().response().complete(new TxnResponse(5, false, List.of()));
    server.nextCall().response().completeExceptionally(new KvException(KvError.LEASE_NOT_FOUND));

    assertThat(renewal.join()).isZero();
  }

  @Test
  void aDeniedEpochKeyNamesThePermissionToGrant() throws InterruptedException {
    CompletableFuture<Response> write = backend.write(PUT);

    server.nextCall().response().complete(new LeaseGrantResponse(1, 7, 300));
    server.nextCall().response().completeExceptionally(new KvException(KvError.PERMISSION_DENIED));

    assertRejected(write, Reason.PERMISSION_DENIED, "on the prefix /lease/");
  }

  @Test
  void aWriteThatExceedsEtcdsQuotaMayHaveBeenApplied() throws InterruptedException {
    CompletableFuture<Response> write = backend.write(PUT);

    server.nextCall().response().complete(new LeaseGrantResponse(1, 7, 300));
    server.nextCall().response().complete(new PutResponse(2, null));
    server.nextCall().response().completeExceptionally(new KvException(KvError.NO_SPACE));

    assertThatThrownBy(write::join).hasCauseInstanceOf(UnknownOutcomeException.class);
  }

  @Test
  @FaultsTest
  void pendingRequestsAreBoundedExceptForRenewals() {
    var read = new TxnRequest(List.of(), List.of(RangeRequest.of(KEY)), List.of());
    for (int i = 0; i < RemoteBackend.PENDING_REQUESTS_MAX; i++) {
      var _ = backend.read(read, ReadMode.LINEARIZABLE);
    }

    assertRejected(backend.write(PUT), Reason.OVERLOADED, "requests without a response");
    assertThat(backend.renew(7)).isNotDone();
  }

  @Test
  void aNewClusterIdYieldsAGap() throws InterruptedException {
    Create first = watchAt(100);

    first.receiver().onClosed(new TransportException(Kind.CLUSTER_CHANGED, "new ID", null));

    assertContinuesAfterGap(40);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aServerThatIsBehindYieldsAGapOnlyIfTheClusterIs(boolean isRestored)
      throws InterruptedException {
    watchAt(100).receiver().onClosed(new TransportException(Kind.UNKNOWN, "reset", null));
    Create second = server.nextCreate();
    second.receiver().onCreated(second.request().watchId(), 40);

    long revision = isRestored ? 40 : 100;
    server.nextCall().response().complete(new RangeResponse(revision, List.of(), false, 0));

    if (isRestored) {
      assertContinuesAfterGap(40);
    } else {
      send(second, 101);
      assertThat(events.take()).isEqualTo("change 101");
    }
  }

  @Test
  void aChangeWhosePreviousValueWasCompactedYieldsAGap() throws InterruptedException {
    Create watch = watchAt(100);

    var deletion = new Change(101, 0, KEY, null, null);
    watch.receiver().onChanges(watch.request().watchId(), List.of(deletion, creation(102)), false);

    assertThat(events).containsExactly("gap 101", "change 102");
  }

  /** etcd sends up to 1,000 revisions in one response to a watcher that is behind. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLargeResponseYieldsAGapOnlyIfItIsOneRevision(boolean isOneRevision)
      throws InterruptedException {
    Create watch = watchAt(100);
    Bytes value = Bytes.wrap(new byte[1 << 20]);

    for (int i = 0; i < 40; i++) {
      long revision = isOneRevision ? 101 : 101 + i;
      var change =
          new Change(revision, 0, KEY, null, new KeyValue(KEY, value, revision, revision, 1, 0));
      watch.receiver().onChanges(watch.request().watchId(), List.of(change), i < 39);
    }

    if (isOneRevision) {
      assertContinuesAfterGap(101);
    } else {
      assertThat(events).hasSize(40).startsWith("change 101").endsWith("change 140");
    }
  }

  @Test
  void aDeniedWatchFailsAlone() throws InterruptedException {
    Create allowed = watchAt(100);
    watch(100);

    server.nextCreate().receiver().onRejected("rpc error: etcdserver: permission denied");
    send(allowed, 101);
    backend.close();

    assertThat(events).containsExactly("PERMISSION_DENIED", "change 101", "CLOSED");
  }

  private void assertContinuesAfterGap(long revision) throws InterruptedException {
    Create next = server.nextCreate();
    assertThat(next.request().startRevision()).isZero();
    next.receiver().onCreated(next.request().watchId(), revision);
    send(next, revision + 1);
    assertThat(List.of(events.take(), events.take()))
        .containsExactly("gap " + revision, "change " + (revision + 1));
  }

  private static void send(Create watch, long revision) {
    watch.receiver().onChanges(watch.request().watchId(), List.of(creation(revision)), false);
  }

  private static Change creation(long revision) {
    return new Change(revision, 0, KEY, null, new KeyValue(KEY, KEY, revision, revision, 1, 0));
  }

  private Create watchAt(long revision) throws InterruptedException {
    watch(revision);
    Create create = server.nextCreate();
    create.receiver().onCreated(create.request().watchId(), revision);
    return create;
  }

  private void watch(long afterRevision) {
    backend.watch(
        KeyRange.of(KEY, Bytes.EMPTY),
        afterRevision,
        new WatchListener() {
          @Override
          public boolean onChanges(List<Change> changes) {
            changes.forEach(change -> events.add("change " + change.revision()));
            return true;
          }

          @Override
          public void onGap(long revision) {
            events.add("gap " + revision);
          }

          @Override
          public void onFailure(RuntimeException failure) {
            events.add(((RejectedException) failure).reason().name());
          }
        });
  }

  private static void assertRejected(CompletableFuture<?> response, Reason reason, String words) {
    assertThatThrownBy(response::join)
        .extracting(Failures::convert)
        .isInstanceOfSatisfying(
            RejectedException.class,
            rejected -> {
              assertThat(rejected.reason()).isEqualTo(reason);
              assertThat(rejected).hasMessageContaining(words);
            });
  }
}
