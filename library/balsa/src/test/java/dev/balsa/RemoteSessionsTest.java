package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.core.Bytes;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.internal.running.RemoteSessions;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.codec.Origin;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.AuthRequest;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRenewRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.node.sessions.SessionCommand;
import dev.balsa.node.sessions.SessionLimits;
import dev.balsa.node.sessions.SessionResult;
import dev.balsa.node.sessions.SessionResult.Done;
import dev.balsa.node.sessions.SessionResult.Opened;
import dev.balsa.node.sessions.SessionResult.Reason;
import dev.balsa.node.sessions.SessionResult.Rejected;
import dev.balsa.node.sessions.Sessions;
import dev.balsa.testing.FaultsTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Applies the entries of {@link RemoteSessions} to a session table and a store. */
class RemoteSessionsTest {
  /** Two sessions, 1 KiB of results in all, and a timeout of one second. */
  private static final SessionLimits LIMITS = new SessionLimits(2, 100, 1 << 20, 1024, 1000);

  private static final Bytes KEY = Bytes.utf8("k");
  private static final Request ADD = new AddRequest(KEY, 1);
  private static final Rejected EXPIRED = new Rejected(Reason.EXPIRED);
  private static final Rejected FULL = new Rejected(Reason.TOO_MANY_SESSIONS);
  private static final RemoteSessions.Id A = new RemoteSessions.Id(Bytes.utf8("a"), "ann");
  private static final RemoteSessions.Id B = new RemoteSessions.Id(Bytes.utf8("b"), "ann");
  private static final RemoteSessions.Id C = new RemoteSessions.Id(Bytes.utf8("c"), "ann");

  private final Store store = new Store();
  private final Sessions sessions = new Sessions(store);
  private int level = ClusterLevel.FIRST;
  private long millis;
  private long index;
  private final RemoteSessions member = member(0);

  private RemoteSessions member(long offsetMillis) {
    return new RemoteSessions(
        sessions,
        LIMITS,
        StoreLimits.DEFAULT,
        () -> level,
        () -> TimeUnit.MILLISECONDS.toNanos(millis + offsetMillis));
  }

  private Bytes applyEncoded(Bytes entry) {
    return sessions.apply(new Entry(++index, 1, EntryKind.COMMAND, entry));
  }

  private SessionResult apply(Bytes entry) {
    return SessionResult.decode(applyEncoded(entry));
  }

  private Bytes open(RemoteSessions.Id id) {
    return member.open(id, "10.0.0.1");
  }

  private Bytes write(RemoteSessions.Id id, long number, Request request) {
    return member.write(id, number, 1, request, Caller.ANONYMOUS, Origin.UNKNOWN);
  }

  /** Unlike the tests of the server, this does not depend on the level that the seed draws. */
  @Test
  void resultHasTheLevelOfTheClientForEveryPairOfLevels() {
    var response = new AddResponse(2, 1);
    for (int cluster : List.of(ClusterLevel.LATEST, ClusterLevel.TEST)) {
      for (int client : List.of(ClusterLevel.FIRST, cluster)) {
        for (boolean repeated : List.of(false, true)) {
          var applied =
              new SessionResult.Done(Commands.encodeResponse(cluster, response), repeated);
          assertThat(SessionResult.decode(RemoteSessions.resultAt(client, applied.encode())))
              .isEqualTo(
                  new SessionResult.Done(Commands.encodeResponse(client, response), repeated));
        }
      }
    }
  }

  @Test
  void resendAtAnotherMemberIsAppliedOnce() {
    apply(open(A));
    Done first = (Done) apply(write(A, 1, ADD));
    assertThat(apply(member(999_999).write(A, 1, 1, ADD, Caller.ANONYMOUS, Origin.UNKNOWN)))
        .isEqualTo(new Done(first.result(), true));
    assertThat(store.revision()).isEqualTo(2);
  }

  @Test
  void olderClientReceivesResultAtItsLevel() {
    level = ClusterLevel.TEST;
    apply(open(A));
    Bytes entry = write(A, 1, ADD);
    assertThat(sessions.level(entry)).isEqualTo(ClusterLevel.TEST);
    Bytes expected = Commands.encodeResponse(ClusterLevel.FIRST, new AddResponse(2, 1));
    for (boolean repeated : new boolean[] {false, true}) {
      Bytes result = applyEncoded(entry);
      assertThat(SessionResult.decode(result)).isNotEqualTo(new Done(expected, repeated));
      assertThat(SessionResult.decode(RemoteSessions.resultAt(ClusterLevel.FIRST, result)))
          .isEqualTo(new Done(expected, repeated));
    }
  }

  @Test
  void resultOfOtherKindIsNotConverted() {
    for (SessionResult result : List.of(EXPIRED, new Done(Bytes.utf8("{}"), true))) {
      assertThat(RemoteSessions.resultAt(ClusterLevel.FIRST, result.encode()))
          .isEqualTo(result.encode());
    }
  }

  @Test
  void duplicatesShareOneCopyOfResult() {
    apply(open(A));
    apply(write(A, 1, ADD));
    assertThat(applyEncoded(write(A, 1, ADD))).isSameAs(applyEncoded(write(A, 1, ADD)));
  }

  @Test
  void sessionRequiresItsSecretAndItsUser() {
    apply(open(A));
    apply(write(A, 1, ADD));
    for (RemoteSessions.Id other :
        List.of(
            B,
            new RemoteSessions.Id(A.secret(), "bob"),
            new RemoteSessions.Id(Bytes.utf8("aa"), "nn"))) {
      assertThat(apply(write(other, 1, ADD))).isEqualTo(EXPIRED);
      assertThat(apply(member.keepAlive(other, 100))).isEqualTo(EXPIRED);
      assertThat(apply(member.close(other))).isEqualTo(EXPIRED);
    }
    assertThat(apply(write(A, 2, ADD))).isInstanceOf(Done.class);
  }

  @Test
  void fullTableRejectsUntilSessionCloses() {
    apply(open(A));
    apply(open(B));
    assertThat(apply(open(C))).isEqualTo(FULL);
    assertThat(apply(write(A, 1, ADD))).isInstanceOf(Done.class);
    apply(member.close(B));
    assertThat(apply(open(C))).isInstanceOf(Opened.class);
  }

  @Test
  void fullTableIsSharedAmongUsersAndClients() {
    RemoteSessions.Id anonymous = new RemoteSessions.Id(Bytes.utf8("d"), "");
    apply(open(A));
    apply(open(B));
    assertThat(apply(member.open(C, "10.0.0.2"))).as("the same user").isEqualTo(FULL);
    assertThat(apply(member.open(anonymous, "10.0.0.2"))).isInstanceOf(Opened.class);
    assertThat(apply(member.keepAlive(A, 1))).isEqualTo(EXPIRED);
    assertThat(apply(open(C))).isEqualTo(FULL);
    assertThat(apply(open(new RemoteSessions.Id(Bytes.utf8("e"), "")))).isEqualTo(FULL);
    assertThat(apply(member.keepAlive(B, 1))).isInstanceOf(Done.class);
  }

  @Test
  void unacknowledgedResultsOfOneUserDoNotBlockAnother() {
    RemoteSessions.Id bob = new RemoteSessions.Id(Bytes.utf8("b"), "bob");
    apply(open(A));
    apply(open(bob));
    apply(write(A, 1, PutRequest.of(KEY, Bytes.wrap(new byte[2048]))));
    apply(write(bob, 1, PutRequest.of(Bytes.utf8("b"), KEY)));
    apply(write(A, 2, RangeRequest.of(KEY)));
    assertThat(apply(write(A, 3, ADD))).isEqualTo(new Rejected(Reason.TOO_MANY_BYTES));
    assertThat(apply(write(bob, 2, DeleteRangeRequest.of(KEY)))).isInstanceOf(Done.class);
    assertThat(apply(write(A, 3, ADD))).isEqualTo(EXPIRED);
  }

  @Test
  void idleMembersDoNotEachChargeTheirIdleTime() {
    List<RemoteSessions> idle = List.of(member(0), member(0), member(0), member(0));
    millis = 100_000;
    apply(open(A));
    apply(open(B));
    idle.forEach(other -> apply(other.keepAlive(B, 1)));
    assertThat(apply(member.keepAlive(A, 1))).isInstanceOf(Done.class);
  }

  @Test
  void sessionExpiresOnTimeDespiteSlowCommits() {
    apply(open(A));
    apply(open(B));
    for (int commit = 1; commit <= 5; commit++) {
      assertThat(sessions.remoteStatus().sessions()).isEqualTo(2);
      millis += 200;
      apply(member.keepAlive(B, 1));
    }
    assertThat(sessions.remoteStatus().sessions()).isEqualTo(1);
  }

  @Test
  void abandonedSessionsExpireEvenIfOnlyNewClientsArrive() {
    apply(open(A));
    apply(open(B));
    for (millis = 100; millis < LIMITS.timeoutMillis(); millis += 100) {
      assertThat(apply(open(C))).isEqualTo(FULL);
    }
    assertThat(apply(open(C))).isInstanceOf(Opened.class);
    assertThat(sessions.remoteStatus().sessions()).isEqualTo(1);
  }

  @Test
  void timeNeitherAddsUpAcrossMembersNorCatchesUpAfterOutage() {
    RemoteSessions other = member(5_000);
    apply(open(A));
    apply(open(B));
    for (int step = 0; step < 5; step++) {
      millis += 100;
      apply(member.keepAlive(A, 1));
      apply(other.keepAlive(A, 1));
    }
    assertThat(sessions.remoteStatus().timeMillis()).isEqualTo(500);
    millis += 1_000_000;
    for (int step = 0; step < 10; step++) {
      apply(member.keepAlive(A, 1));
    }
    assertThat(apply(member.keepAlive(B, 1))).isInstanceOf(Done.class);
  }

  @Test
  void clientsAtTheirLimitsDoNotAffectMembers() {
    long own = ((Opened) apply(new SessionCommand.Open(LIMITS).encode())).session();
    apply(open(A));
    apply(open(B));
    apply(write(A, 1, PutRequest.of(KEY, Bytes.wrap(new byte[2048]))));
    apply(write(A, 2, RangeRequest.of(KEY)));
    assertThat(apply(write(A, 3, RangeRequest.of(KEY))))
        .isEqualTo(new Rejected(Reason.TOO_MANY_BYTES));
    assertThat(sessions.remoteStatus().resultBytes()).isBetween(2048L, 4096L);
    for (; millis < 2L * LIMITS.timeoutMillis(); millis += 100) {
      apply(member.keepAlive(A, 1));
    }
    Bytes command = Commands.encode(DeleteRangeRequest.of(KEY), StoreLimits.DEFAULT);
    assertThat(apply(new SessionCommand.Numbered(own, 1, 1, 0, command).encode()))
        .isInstanceOf(Done.class);
  }

  @Test
  void snapshotKeepsRemoteSessions() throws IOException {
    apply(open(A));
    millis = 100;
    Done first = (Done) apply(write(A, 1, ADD));
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    Objects.requireNonNull(sessions.freeze()).writeTo(snapshot);

    Sessions restored = new Sessions(new Store());
    restored.restore(new ByteArrayInputStream(snapshot.toByteArray()));
    assertThat(restored.stateHash()).isEqualTo(sessions.stateHash());
    assertThat(restored.remoteStatus()).isEqualTo(sessions.remoteStatus());
    Bytes again = restored.apply(new Entry(++index, 1, EntryKind.COMMAND, write(A, 1, ADD)));
    assertThat(SessionResult.decode(again)).isEqualTo(new Done(first.result(), true));
  }

  @Test
  void rejectsControlRequestsAndLargeRequests() {
    for (Request control :
        List.of(
            new AuthRequest.Enable(),
            new CompactionRequest(1),
            new LeaseRenewRequest(List.of(1L)))) {
      assertThatThrownBy(() -> write(A, 1, control)).hasMessageContaining("permission denied");
    }
    Bytes value = Bytes.wrap(new byte[StoreLimits.DEFAULT.commandBytesMax() - 40]);
    assertThatThrownBy(() -> write(A, 1, PutRequest.of(KEY, value)))
        .hasMessageContaining("too large");
  }

  /** An exception from {@code apply} would stop every member. */
  @Test
  @FaultsTest
  void mutatedRequestsAreRejectedOrApplied() {
    List<Request> samples =
        List.of(
            ADD,
            new PutSequentialRequest(KEY, KEY),
            new TakeRequest(KEY, Bytes.utf8("m"), 1, KEY),
            new TakeRequest(KEY, Bytes.utf8("kk"), 0, KEY),
            new LeaseGrantRequest(1, 10),
            new TxnRequest(
                List.of(), List.of(RangeRequest.of(KEY), PutRequest.of(KEY, KEY)), List.of()));
    byte[] interesting = {0, 1, 2, '0', 'k', 'm', 127, -128, -1};
    Random random = new Random(1);
    apply(open(A));
    long number = 1;
    for (int round = 0; round < 20_000; round++) {
      byte[] bytes = Commands.encodeRequest(samples.get(round % samples.size())).toArray();
      for (int changes = random.nextInt(3); changes > 0; changes--) {
        bytes[random.nextInt(bytes.length)] = interesting[random.nextInt(interesting.length)];
      }
      Bytes entry;
      try {
        Request request = Commands.decodeRequest(Bytes.wrap(bytes));
        entry = member.write(A, number, number, request, Caller.ANONYMOUS, Origin.UNKNOWN);
      } catch (MalformedBytesException | KvException rejected) {
        continue;
      }
      assertThat(apply(entry)).isInstanceOf(Done.class);
      number++;
    }
    assertThat(number).isGreaterThan(5_000);
  }
}
