package dev.balsa.core;

import static dev.balsa.core.OneServer.ok;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when the leader sends the commit index to followers. */
class CommitPropagationTest {
  @Test
  void piggybacksCommitIndexOnNextEntries() {
    OneServer server = committed();
    assertThat(server.propose(2, "y"))
        .contains("send AppendEntries 1->2 term=1 prev=2/1 [3/1 y] commit=2 round=1")
        .contains("send AppendEntries 1->3 term=1 prev=2/1 [3/1 y] commit=2 round=1");
    assertThat(server.elapse(1)).isEmpty();
  }

  @Test
  void sendsCommitIndexWithinOneMillisecond() {
    OneServer server = committed();
    assertThat(server.on()).isEmpty();
    assertThat(server.elapse(1))
        .containsExactly(
            "send AppendEntries 1->2 term=1 prev=2/1 commit=2 round=1",
            "send AppendEntries 1->3 term=1 prev=2/1 commit=2 round=1");
  }

  @Test
  void sendsCommitIndexImmediatelyToForwarder() {
    OneServer server = OneServer.of(3).settled();
    server.elapse(1);
    server.on(new Event.Propose(1, List.of(Bytes.utf8("x")), 3));
    server.persisted();
    assertThat(server.receive(ok(3, 1, 1, 1, 2)))
        .containsExactly("send AppendEntries 1->3 term=1 prev=2/1 commit=2 round=1", "commit 2");
    assertThat(server.elapse(1))
        .containsExactly("send AppendEntries 1->2 term=1 prev=2/1 commit=2 round=1 match=1");
  }

  /** Returns a leader that has just committed entry 2. */
  private static OneServer committed() {
    OneServer server = OneServer.of(3).settled();
    server.elapse(1);
    server.propose(1, "x");
    server.persisted();
    assertThat(server.receive(ok(2, 1, 1, 1, 2), ok(3, 1, 1, 1, 2))).containsExactly("commit 2");
    return server;
  }
}
