package dev.balsa.fuzz.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.Request;
import dev.balsa.node.sessions.SessionCommand;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class CommandSeedsTest {
  /** A new kind needs a seed, because the fuzzer might never find the state that it requires. */
  @Test
  void everyKindOfCommandIsGeneratedAndSucceeds() throws Exception {
    Set<Class<?>> succeeded = new HashSet<>();
    for (byte[] seed : new CommandsTarget().seeds()) {
      succeeded.addAll(new CommandsTarget.Sequence(seed).succeeded);
    }
    for (Class<?> type : List.of(Request.class, Caller.class, SessionCommand.class, Step.class)) {
      assertThat(succeeded).containsAll(Structures.kinds(type));
    }
  }
}
