package dev.balsa.kv;

import static dev.balsa.kv.Fixtures.bytes;
import static dev.balsa.kv.Fixtures.delete;
import static dev.balsa.kv.Fixtures.put;
import static dev.balsa.kv.Fixtures.range;
import static dev.balsa.kv.Fixtures.txn;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.kv.codec.Origin;
import dev.balsa.kv.requests.AuthRequest;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.QuotaRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.responses.TickResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the limits of what a store keeps on the heap regardless of its quota. */
class MemoryQuotaTest {
  /** Fits four leases, or ten changes of three-byte keys with 6 bytes to spare. */
  private static final long QUOTA = 4096;

  private final Fixtures.Log log = new Fixtures.Log();
  private StoreLimits limits = StoreLimits.DEFAULT.withMemoryQuotaBytes(QUOTA);

  @Test
  void largeDeletionIsRejectedButItsPartsSucceed() {
    putKeys(10, 21, "", 0);
    assertRejected(delete("k", "l"), KvError.WRITE_TOO_LARGE);
    assertRejected(txn(delete("k", "k15"), delete("k15", "l")), KvError.WRITE_TOO_LARGE);
    succeed(delete("k", "k20"));
    succeed(delete("k", "l"));
    assertThat(log.store.keyCount()).isZero();
  }

  @Test
  void keysCountThreeTimes() {
    putKeys(10, 19, "", 0);
    succeed(put("k19...", ""));
    assertRejected(delete("k", "l"), KvError.WRITE_TOO_LARGE);
  }

  @Test
  void copiedAndReturnedValuesCountButDeletedValuesDoNot() {
    putKeys(10, 14, "v".repeat(1000), 0);
    RequestOp[] copies =
        IntStream.range(10, 14)
            .mapToObj(i -> new PutRequest(bytes("k" + i), Bytes.EMPTY, 0, false, true, false))
            .toArray(RequestOp[]::new);
    assertRejected(txn(copies), KvError.WRITE_TOO_LARGE);
    assertRejected(txn(put("a", ""), range("k", "l")), KvError.WRITE_TOO_LARGE);
    assertRejected(new DeleteRangeRequest(bytes("k"), bytes("l"), true), KvError.WRITE_TOO_LARGE);
    succeed(delete("k", "l"));
  }

  @Test
  void changesSinceAPastRevisionDoNotCount() {
    putKeys(10, 21, "", 0);
    succeed(txn(put("a", ""), range("k", "l").at(1)));
  }

  @Test
  void singleKeyAlwaysFits() {
    String key = "k".repeat((int) QUOTA);
    succeed(new LeaseGrantRequest(1, 10));
    succeed(put(key, key).withLease(1));
    succeed(new DeleteRangeRequest(bytes("k"), bytes("l"), true));
    assertThat(log.store.keyCount()).isZero();
  }

  @Test
  void numberOfLeasesIsLimited() {
    for (int id = 1; id <= 4; id++) {
      succeed(new LeaseGrantRequest(id, 10));
    }
    assertRejected(new LeaseGrantRequest(5, 10), KvError.LEASES_FULL);
    succeed(new LeaseRevokeRequest(1));
    succeed(new LeaseGrantRequest(5, 10));
  }

  @Test
  void fullLeaseAcceptsOnlyItsOwnKeys() {
    succeed(new LeaseGrantRequest(1, 10));
    putKeys(10, 20, "", 1);
    assertRejected(put("k20", "").withLease(1), KvError.TOO_MANY_LEASE_KEYS);
    succeed(put("k10", "new").withLease(1));
    succeed(put("k10", "detached"));
    assertRejected(put("k20...", "").withLease(1), KvError.TOO_MANY_LEASE_KEYS);
    succeed(put("k20", "").withLease(1));
  }

  @Test
  void tickExpiresLeasesThatFitAndAtLeastOne() {
    for (int id = 1; id <= 3; id++) {
      succeed(new LeaseGrantRequest(id, id));
      putKeys(10 * id, 10 * id + 5, "", id);
    }
    assertThat(succeed(new TickRequest(10_000, 0)).as(TickResponse.class).expired())
        .containsExactly(1L, 2L);
    limits = limits.withMemoryQuotaBytes(1024);
    assertThat(succeed(new TickRequest(10_000, 0)).as(TickResponse.class).expired())
        .containsExactly(3L);
  }

  @Test
  void usersAndRolesDependOnTheMemoryQuota() {
    Bytes large = Bytes.wrap(new byte[120_000]);
    for (int i = 0; i < 8; i++) {
      succeed(new AuthRequest.UserAdd("a" + i, large, false));
    }
    assertRejected(new AuthRequest.UserAdd("b", large, false), KvError.AUTH_FULL);
    limits = StoreLimits.DEFAULT;
    succeed(new AuthRequest.UserAdd("b", large, false));
  }

  @Test
  void smallestRecordedQuotaAppliesAndSurvivesSnapshot() throws IOException {
    limits = StoreLimits.DEFAULT;
    succeed(limits.quotas(1));
    succeed(limits.withMemoryQuotaBytes(QUOTA).quotas(2));
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    log.store.view().writeTo(snapshot);
    log.store.restore(new ByteArrayInputStream(snapshot.toByteArray()));
    putKeys(10, 21, "", 0);
    assertRejected(delete("k", "l"), KvError.WRITE_TOO_LARGE);
    succeed(QuotaRequest.deletion(2));
    succeed(delete("k", "l"));
  }

  private void putKeys(int from, int to, String value, long lease) {
    IntStream.range(from, to).forEach(i -> succeed(put("k" + i, value).withLease(lease)));
  }

  private Response succeed(Request request) {
    Response response = apply(request);
    assertThat(response).isNotInstanceOf(ErrorResponse.class);
    return response;
  }

  private void assertRejected(Request request, KvError error) {
    long hash = log.store.stateHash();
    assertThat(apply(request)).isEqualTo(new ErrorResponse(error));
    assertThat(log.store.stateHash()).isEqualTo(hash);
  }

  /** The command has a waiter, so that only the memory quota limits its response. */
  private Response apply(Request request) {
    return log.apply(
        Commands.command(ClusterLevel.FIRST, request, limits, Caller.TRUSTED, 42, Origin.UNKNOWN));
  }
}
