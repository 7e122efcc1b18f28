package dev.balsa.lab.nodefiles;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TickRequest;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class LeasedKeysTest {
  private final Store store = new Store();
  private final StateFields fields = new StateFields(1000);

  @Test
  void stateFileDropsKeysOfExpiredOrRevokedLease() {
    shownAfter(
        new LeaseGrantRequest(1, 1),
        new LeaseGrantRequest(2, 9),
        put("a", 1),
        put("b", 2),
        put("c", 1),
        put("c", 0));
    assertThat(shownAfter(new TickRequest(1500, 500))).isEqualTo("{\"b\": 5, \"c\": 5}\n");
    assertThat(shownAfter(new LeaseRevokeRequest(2))).isEqualTo("{\"c\": 5}\n");
  }

  private static PutRequest put(String key, long lease) {
    return new PutRequest(Bytes.utf8(key), Bytes.utf8("5"), lease, false, false, false);
  }

  private String shownAfter(Request... requests) {
    for (Request request : requests) {
      Bytes command = Commands.encode(request, StoreLimits.DEFAULT);
      StateChanges.apply(
          command,
          store.apply(new Entry(store.appliedIndex() + 1, 1, EntryKind.COMMAND, command)),
          fields);
    }
    return StandardCharsets.UTF_8.decode(fields.content()).toString();
  }
}
