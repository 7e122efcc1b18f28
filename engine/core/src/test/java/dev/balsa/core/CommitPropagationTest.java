package dev.balsa.core;

import static dev.balsa.core.OneServer.append;
import static dev.balsa.core.OneServer.entry;
import static dev.balsa.core.OneServer.ok;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when followers learn of commits (docs/design/consensus.md#commits-at-a-follower). */
class CommitPropagationTest {
  private static final Predicate<String> COMMITS = Pattern.compile("^commit ").asPredicate();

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
  void sendsCommitIndexImmediatelyToForwarderThatIsNoQuorum() {
    OneServer server = OneServer.of(5).leader();
    server.on(new Event.Propose(1, List.of(Bytes.utf8("x")), 3));
    assertThat(server.persisted()).isEmpty();
    assertThat(server.receive(ok(2, 1, 1, 1, 2), ok(3, 1, 1, 1, 2)))
        .containsExactly("send AppendEntries 1->3 term=1 prev=2/1 commit=2 round=1", "commit 2");
  }

  @Test
  void sendsDurableIndexToForwarderInsteadOfAnImmediateCommit() {
    OneServer server = OneServer.of(3).settled();
    server.elapse(1);
    server.on(new Event.Propose(1, List.of(Bytes.utf8("x")), 3));
    server.propose(2, "y");
    assertThat(server.persisted())
        .containsExactly(
            "send AppendEntries 1->3 term=1 prev=3/1 commit=1 round=1 match=1 durable=2");
    assertThat(server.receive(ok(3, 1, 1, 2, 3))).containsExactly("commit 3");
  }

  @Test
  void sendsNoDurableIndexUntilTheConfigurationIsCommitted() {
    OneServer server = OneServer.of(3).settled();
    server.elapse(1);
    server.change(1, List.of(1L, 2L, 3L), List.of(4L));
    server.on(new Event.Propose(2, List.of(Bytes.utf8("x")), 3));
    assertThat(server.persisted()).isEmpty();
    assertThat(server.receive(ok(2, 1, 1, 1, 2))).anyMatch(line -> line.endsWith("durable=3"));
  }

  /** If the third member is down, such an entry cannot commit, and reads would wait for it. */
  @ParameterizedTest
  @CsvSource({"false, false, 0", "true, true, 0", "true, false, 100"})
  void sendsNoDurableIndexToAFollowerThatCannotStoreTheEntry(
      boolean matches, boolean diskFull, int diskMillis) {
    OneServer server = OneServer.of(3).settled();
    server.elapse(1);
    server.on(new Event.Propose(1, List.of(Bytes.utf8("x")), 3));
    server.receive(
        new Message.AppendEntriesResponse(
            3, 1, 1, 1, matches, 2, matches ? 1 : 0, 1, 1, diskFull, 0, diskMillis));
    assertThat(server.persisted()).isEmpty();
    assertThat(server.on(new Event.Read(2, 3, 1))).contains("read-ready #2 at=1");
  }

  @Test
  void followerCommitsOnlyEntriesOfItsTermThatBothDisksHave() {
    OneServer follower = OneServer.inTerm(2, HardState.NONE, 3, 1);
    assertThat(follower.receive(durable(0, 0, 3, entry(1, 1)))).noneMatch(COMMITS);
    assertThat(follower.receive(durable(1, 1, 0, entry(2, 2), entry(3, 2), entry(4, 2))))
        .noneMatch(COMMITS);
    assertThat(follower.persisted()).contains("commit 3");
  }

  @Test
  void followerForgetsTheDurableIndexOfAnEarlierLeader() {
    OneServer follower = OneServer.inTerm(2, HardState.NONE, 3, 1);
    follower.receive(durable(1, 1, 3));
    follower.receive(append(3, 3, 1, 1, 0, 1, entry(2, 3)));
    assertThat(follower.persisted()).noneMatch(COMMITS);
  }

  @Test
  void readIndexCoversTheDurableIndexThatWasSent() {
    OneServer server = OneServer.of(3).settled();
    server.elapse(1);
    server.on(new Event.Propose(1, List.of(Bytes.utf8("x")), 3));
    server.persisted();
    assertThat(server.on(new Event.Read(2, 2, 1)))
        .contains(
            "send AppendEntries 1->2 term=1 prev=2/1 commit=1 round=1 match=1 durable=2",
            "read-ready #2 at=2");
    server.on(new Event.Read(3));
    assertThat(server.receive(ok(2, 1, 2, 2, 1))).containsExactly("read-ready #3 at=2");
  }

  @Test
  void sendsNoCommitIndexThatTheDurableIndexHasCovered() {
    OneServer server = OneServer.of(3).settled();
    server.elapse(1);
    server.on(new Event.Propose(1, List.of(Bytes.utf8("x")), 3));
    server.persisted();
    server.receive(ok(3, 1, 1, 1, 2));
    assertThat(server.elapse(1))
        .containsExactly("send AppendEntries 1->2 term=1 prev=2/1 commit=2 round=1 match=1");
  }

  @Test
  void followerAnswersAProbeButNotADurableIndexAlone() {
    OneServer follower = OneServer.inTerm(2, HardState.NONE, 3, 1);
    follower.receive(durable(1, 1, 0, entry(2, 2)));
    follower.persisted();
    assertThat(follower.receive(durable(2, 2, 2)))
        .contains("commit 2")
        .noneMatch(line -> line.startsWith("send"));
    assertThat(follower.receive(durable(2, 2, 0))).singleElement().asString().contains("match=2");
    assertThat(follower.receive(durable(1, 1, 2, entry(2, 2)))).hasSize(1);
  }

  @Test
  void writesAfterPausesAreReportedImmediately() {
    OneServer server = prompting();
    for (int i = 0; i < 20; i++) {
      server.elapse(1);
      assertThat(writeIsPrompt(server)).isTrue();
    }
  }

  @Test
  void clientThatWaitsForFollowersIsDelayedOnceInEachRun() {
    OneServer server = prompting();
    assertThat(writes(server, 30, true)).isEqualTo(".!.!!!.!!!!!!!.!!!!!!!.!!!!!!!");
  }

  @Test
  void streamOfWritesEndsThePromptCommitsAndMakesTheNextRunShort() {
    OneServer server = prompting();
    writes(server, 15, true);
    assertThat(writes(server, 12, false)).isEqualTo("!!!!!!!.....");
    server.elapse(1);
    assertThat(writes(server, 4, false)).isEqualTo("!...");
  }

  @Test
  void slowWriteIsNoPause() {
    OneServer server = prompting();
    server.propose(1, "x");
    server.propose(2, "y");
    server.persisted();
    server.receive(ok(2, 1, 1, 1, 2));
    server.elapse(1);
    assertThat(server.receive(ok(2, 1, 1, 2, 3))).containsExactly("commit 3");
  }

  @Test
  void promptCommitsAnnounceOnlyForwardedEntriesAsDurable() {
    OneServer server = prompting();
    server.elapse(1);
    server.on(new Event.Propose(1, List.of(Bytes.utf8("x")), 3));
    server.propose(2, "y");
    assertThat(server.persisted())
        .containsExactly(
            "send AppendEntries 1->2 term=1 prev=3/1 commit=1 round=1 match=1 durable=2",
            "send AppendEntries 1->3 term=1 prev=3/1 commit=1 round=1 match=1 durable=2");
  }

  private static OneServer prompting() {
    return OneServer.with(OneServer.SETTINGS.withTimes(1000, 300).withPromptCommits(7), 3)
        .wait(2000)
        .settled();
  }

  /** Returns '!' for each write whose commit is prompt, and '.' for each other one. */
  private static String writes(OneServer server, int count, boolean waitsForFollowers) {
    StringBuilder commits = new StringBuilder();
    for (int i = 0; i < count; i++) {
      boolean isPrompt = writeIsPrompt(server);
      commits.append(isPrompt ? '!' : '.');
      if (waitsForFollowers && !isPrompt) {
        server.elapse(1);
      }
    }
    return commits.toString();
  }

  /** Commits a write, and returns whether both followers are told in the same turn. */
  private static boolean writeIsPrompt(OneServer server) {
    long index = server.raft().lastIndex() + 1;
    server.propose(index, "x");
    server.persisted();
    List<String> effects =
        server.receive(ok(2, 1, 1, index - 1, index), ok(3, 1, 1, index - 1, index));
    return effects.stream().filter(line -> line.contains("commit=" + index)).count() == 2;
  }

  /** Returns a request of leader 2 in term 2 that commits nothing. */
  private static Message durable(long prev, long prevTerm, long durableIndex, Entry... entries) {
    return new Message.AppendEntries(
        2, 1, 2, prev, prevTerm, List.of(entries), 0, 1, 0, durableIndex);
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
