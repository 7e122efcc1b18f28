package dev.balsa.golden;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Entry;
import dev.balsa.internal.machine.MachineCommand;
import dev.balsa.kv.Commands;
import dev.balsa.kv.codec.Command;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.node.driver.SnapshotContent;
import dev.balsa.node.sessions.SessionCommand;
import dev.balsa.node.sessions.SessionResult;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class CommandsTest {
  private static final String RESULT = " => result";

  /** Errors with which a member rejects a request before it becomes a command. */
  private static final List<KvError> NEVER_APPLIED =
      List.of(KvError.TOO_MANY_OPS, KvError.PERMISSION_NOT_GIVEN);

  @ParameterizedTest
  @MethodSource("dev.balsa.golden.GoldenFile#levels")
  void commandsHaveTheRecordedBytesResultsAndState(int level) throws IOException {
    Replica replica = new Replica(level, TableSettings.IN_MEMORY);
    new GoldenFile(level, "log").assertContainsExactly(replay(Replica.log(level), replica));
    new GoldenFile(level, "state").assertContainsExactly(replica.state());
  }

  @ParameterizedTest
  @MethodSource("dev.balsa.golden.GoldenFile#levels")
  void fixedLimitsRejectTheSameCommands(int level) throws IOException {
    Script log = new Script(level);
    KeyScript.addLimits(log);
    new GoldenFile(level, "log-at-limits")
        .assertContainsExactly(replay(log, new Replica(level, TableSettings.IN_MEMORY)));
  }

  /** An import writes such a snapshot, without sessions and state machines. */
  @ParameterizedTest
  @MethodSource("dev.balsa.golden.GoldenFile#levels")
  void restoresASnapshotOfOnlyTheStore(int level) throws IOException {
    Bytes content = requireNonNull(new GoldenFile(level, "state").read().get(Replica.CONTENT));
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    SnapshotContent.of(out -> out.write(content.toArray())).writeTo(snapshot);
    Replica replica = new Replica(level, TableSettings.IN_MEMORY);
    replica.machine.restore(new ByteArrayInputStream(snapshot.toByteArray()));
    assertThat(replica.state()).containsEntry(Replica.CONTENT, content);
  }

  @Test
  void everyKindHasASample() throws IOException {
    List<Object> samples = new ArrayList<>();
    for (String name : List.of("log", "log-at-limits")) {
      Map<String, Bytes> log = new GoldenFile(ClusterLevel.LATEST, name).read();
      log.forEach((entry, payload) -> {
        Bytes result = log.get(entry + RESULT);
        if (result != null) {
          samples.addAll(decode(payload, result));
        }
      });
    }
    assertThat(
            Kinds.withoutSample(
                samples, Command.class, Response.class, SessionCommand.class, SessionResult.class))
        .containsExactlyInAnyOrderElementsOf(NEVER_APPLIED.stream().map(Kinds::name).toList());
    assertThat(Kinds.withoutSample(Replica.log(ClusterLevel.LATEST).entries, Entry.class))
        .isEmpty();
  }

  @Test
  void everyShapeOfASchemaHasASample() throws ClassNotFoundException {
    for (Class<?> shape :
        Class.forName("dev.balsa.internal.machine.Shape").getPermittedSubclasses()) {
      assertThat(Ledger.TYPE.schema().encoded().utf8()).contains('"' + shape.getSimpleName() + '"');
    }
  }

  private static Map<String, Bytes> replay(Script log, Replica replica) {
    Map<String, Bytes> samples = new LinkedHashMap<>();
    for (int i = 0; i < log.entries.size(); i++) {
      Entry entry = log.entries.get(i);
      samples.put(log.names.get(i), entry.payload());
      Bytes result = replica.apply(entry);
      if (!result.isEmpty()) {
        samples.put(log.names.get(i) + RESULT, result);
      }
    }
    return samples;
  }

  private static List<Object> decode(Bytes payload, Bytes result) {
    SessionCommand command = SessionCommand.decode(payload);
    if (!(command instanceof SessionCommand.Plain)) {
      return List.of(command, SessionResult.decode(result));
    }
    if (MachineCommand.decode(payload) != null) {
      return List.of();
    }
    Response response = Commands.decodeResponse(result);
    return response.equals(new ErrorResponse(KvError.MALFORMED))
        ? List.of(response)
        : List.of(command, Commands.decode(payload), response);
  }
}
