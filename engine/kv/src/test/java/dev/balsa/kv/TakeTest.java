package dev.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.RangeResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class TakeTest {
  private static final Bytes JOBS = Bytes.utf8("jobs:");

  private final Fixtures.Log log = new Fixtures.Log();

  TakeTest() {
    log.apply(new LeaseGrantRequest(7, 10));
    log.apply(new PutSequentialRequest(JOBS, Bytes.utf8("a")));
    log.apply(new PutSequentialRequest(JOBS, Bytes.utf8("b")));
  }

  private static TakeRequest request(long lease) {
    return new TakeRequest(JOBS, Bytes.utf8("/taken/jobs/"), lease, Bytes.utf8("ann"));
  }

  /** Returns the value of the taken element, followed by its version. */
  private List<String> take(long lease) {
    return log.apply(request(lease)).as(RangeResponse.class).kvs().stream()
        .map(pair -> pair.value().utf8() + pair.version())
        .toList();
  }

  @Test
  void withoutALeaseElementsAreDeletedInOrder() {
    assertThat(take(0)).containsExactly("a1");
    assertThat(take(0)).containsExactly("b1");
    assertThat(log.apply(request(0))).isEqualTo(new RangeResponse(5, List.of(), false, 0));
  }

  @Test
  void skipsMarkedElementUntilLeaseIsRevoked() {
    assertThat(take(7)).containsExactly("a2");
    assertThat(take(0)).containsExactly("b1");
    assertThat(take(7)).isEmpty();
    log.apply(new LeaseRevokeRequest(7));
    assertThat(take(0)).containsExactly("a2");
  }

  @Test
  void unknownLeaseChangesNothing() {
    assertThat(log.apply(request(8))).isEqualTo(new ErrorResponse(KvError.LEASE_NOT_FOUND));
    assertThat(take(0)).containsExactly("a1");
  }
}
