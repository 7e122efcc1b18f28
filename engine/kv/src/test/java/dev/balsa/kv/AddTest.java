package dev.balsa.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.kv.responses.ErrorResponse;
import org.junit.jupiter.api.Test;

class AddTest {
  private static final Bytes HITS = Bytes.utf8("hits");

  private final Fixtures.Log log = new Fixtures.Log();

  @Test
  void missingKeyCountsAsZero() {
    assertThat(log.apply(new AddRequest(HITS, -3))).isEqualTo(new AddResponse(2, -3));
    assertThat(log.apply(new AddRequest(HITS, 5))).isEqualTo(new AddResponse(3, 2));
  }

  @Test
  void addsToNumberWrittenByPut() {
    log.apply(PutRequest.of(HITS, Bytes.utf8("41")));
    assertThat(log.apply(new AddRequest(HITS, 1)).as(AddResponse.class).sum()).isEqualTo(42);
  }

  @Test
  void rejectsNonNumericValueAndOverflow() {
    for (String text : new String[] {"", "many", "1.5", "1".repeat(30), "9223372036854775807"}) {
      log.apply(PutRequest.of(HITS, Bytes.utf8(text)));
      assertThat(log.apply(new AddRequest(HITS, 1))).isEqualTo(new ErrorResponse(KvError.NO_SUM));
    }
  }
}
