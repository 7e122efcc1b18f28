package dev.balsa.node.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.log.statefiles.CorruptFileException;
import dev.balsa.node.FrozenState;
import dev.balsa.node.StateMachine;
import org.junit.jupiter.api.Test;

/** A command that a failed read has interrupted is repeated without a trace in the sessions. */
final class InterruptedCommandTest {
  private static long hashAfter(int failures) {
    int[] left = {failures};
    Sessions sessions =
        new Sessions(
            new StateMachine() {
              @Override
              public Bytes apply(Entry entry) {
                if (left[0]-- > 0) {
                  throw new CorruptFileException("a", "it is missing");
                }
                return Bytes.utf8("done");
              }

              @Override
              public FrozenState freeze() {
                return out -> {};
              }
            });
    sessions.apply(entry(1, new SessionCommand.Open(SessionLimits.DEFAULT)));
    // The client's clock is far ahead, so each use of the session advances the log time by one
    // step.
    Entry command =
        entry(2, new SessionCommand.Numbered(1, 1, 1, Long.MAX_VALUE / 2, Bytes.utf8("command")));
    for (int i = 0; i < failures; i++) {
      assertThatThrownBy(() -> sessions.apply(command)).isInstanceOf(CorruptFileException.class);
      assertThat(sessions.freeze()).as("a snapshot in the middle of a command").isNull();
    }
    assertThat(SessionResult.decode(sessions.apply(command)))
        .isEqualTo(new SessionResult.Done(Bytes.utf8("done"), false));
    assertThat(sessions.freeze()).isNotNull();
    return sessions.stateHash();
  }

  private static Entry entry(long index, SessionCommand command) {
    return new Entry(index, 1, EntryKind.COMMAND, command.encode());
  }

  @Test
  void theStateIsThatOfAMemberWhoseReadSucceeded() {
    assertThat(hashAfter(2)).isEqualTo(hashAfter(0));
  }
}
