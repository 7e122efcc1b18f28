package dev.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.server.client.GatewayClient;
import dev.balsa.server.client.MemberStatus;
import dev.balsa.server.json.JsonValue;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The whole way from the client port to the disk, with a cluster of one. */
class OneMemberTest {
  @Test
  void whatWasAnsweredIsThereAfterARestartAndTheEventsTellTheStory(@TempDir Path directory)
      throws Exception {
    try (RunningMember running = new RunningMember(directory);
        GatewayClient client = new GatewayClient(List.of(running.address()), TestSettings.CLIENT)) {
      for (int i = 0; i < 100; i++) {
        client.put(PutRequest.of(Bytes.utf8("key" + i), Bytes.utf8("value")));
      }
      assertThat(client.health(running.address()).healthy()).isTrue();
      Set<String> kinds = new HashSet<>();
      client.events(
          running.address(),
          0,
          false,
          line -> {
            kinds.add(JsonValue.parse(line).get("kind").text());
            return !kinds.containsAll(Set.of("role", "leader"));
          });
    }
    try (RunningMember running = new RunningMember(directory);
        GatewayClient client = new GatewayClient(List.of(running.address()), TestSettings.CLIENT)) {
      assertThat(client.range(RangeRequest.prefix(Bytes.utf8("key"))).response().count())
          .isEqualTo(100);
      MemberStatus status = client.status(running.address());
      assertThat(status.role()).isEqualTo("leader");
      assertThat(status.boot()).isEqualTo(2);
      assertThat(status.keys()).isEqualTo(100);
      assertThat(status.revision()).isEqualTo(101);
    }
  }
}
