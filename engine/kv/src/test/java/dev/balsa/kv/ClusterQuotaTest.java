package dev.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.QuotaRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.Response;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Tests the cluster-wide quota. */
class ClusterQuotaTest {
  private static final long SMALL = 100_000;
  private static final long LARGE = 120_000;
  private static final Response NO_SPACE = new ErrorResponse(KvError.NO_SPACE);
  private static final StoreLimits LIMITS =
      StoreLimits.DEFAULT
          .withCommandBytesMax(1000)
          .withStoreBytesMax(LARGE)
          .withHistoryBytesMax(StoreLimits.HISTORY_UNLIMITED);

  private Store store = new Store();

  @Test
  void smallestQuotaAppliesAndSurvivesSnapshot() throws IOException {
    apply(new QuotaRequest(1, LARGE, LARGE));
    apply(new QuotaRequest(2, SMALL, SMALL));
    store = restored(new Store());
    fill();
    assertThat(store.sizeBytes()).isBetween(SMALL - 500, SMALL);
    assertThat(store.view().alarms()).containsExactly(Alarm.QUOTA);

    apply(new QuotaRequest(2, LARGE, LARGE));
    assertThat(store.view().alarms()).isEmpty();
    fill();
    assertThat(store.sizeBytes()).isBetween(LARGE - 500, LARGE);
    apply(new RestoreRequest());
    assertThat(store.view().quotaBytes()).isEqualTo(QuotaRequest.NONE);
  }

  private void fill() {
    Response response;
    do {
      response = apply(Fixtures.put("k" + store.keyCount(), ""));
    } while (!response.equals(NO_SPACE));
  }

  private Response apply(Request request) {
    var command = Commands.encode(Fixtures.command(request, LIMITS));
    return Commands.decodeResponse(
        store.apply(new Entry(store.appliedIndex() + 1, 1, EntryKind.COMMAND, command)));
  }

  private Store restored(Store into) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    store.view().writeTo(out);
    into.restore(new ByteArrayInputStream(out.toByteArray()));
    return into;
  }
}
