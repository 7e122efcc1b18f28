package dev.balsa.fuzz.store;

import static dev.balsa.fuzz.store.Structures.LARGE;
import static dev.balsa.fuzz.store.Structures.NEW_KEY;
import static dev.balsa.fuzz.store.Structures.NEW_NUMBER;
import static dev.balsa.fuzz.store.Structures.SMALL_SESSIONS;
import static dev.balsa.node.sessions.SessionCommand.REMOTE_MIN;

import dev.balsa.core.Bytes;
import dev.balsa.internal.machine.SchemaAnnouncement;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.codec.Origin;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.AlarmRequest;
import dev.balsa.kv.requests.AuthRequest;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRenewRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.MemberAttributes;
import dev.balsa.kv.requests.MemberAttributesRequest;
import dev.balsa.kv.requests.Permission;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.PutSequentialRequest;
import dev.balsa.kv.requests.QuotaRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.node.sessions.SessionCommand;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Sequences in which every kind of command succeeds, and which reach states that are hard to find.
 */
final class CommandSeeds {
  private static final Bytes A = Bytes.utf8("a");
  private static final Bytes B = Bytes.utf8("b");
  private static final Bytes PREFIX = Bytes.utf8("a/");
  private static final PutRequest PUT = PutRequest.of(A, B);
  private static final PutRequest PUT_NEW = PutRequest.of(NEW_KEY, B);
  private static final RangeRequest ALL = RangeRequest.prefix(PREFIX);

  private CommandSeeds() {}

  static List<List<Step>> all() {
    TxnRequest inner = new TxnRequest(List.of(), List.of(PUT.withPrevKv()), List.of());
    return List.of(
        steps(
            PUT,
            PutRequest.of(B, LARGE),
            new AddRequest(PREFIX, 1),
            new AddRequest(PREFIX, Long.MAX_VALUE),
            new TxnRequest(List.of(Compare.unchanged(A, 2)), List.of(inner, ALL), List.of(PUT)),
            new DeleteRangeRequest(A, B, true),
            new CompactionRequest(3),
            RangeRequest.of(A).at(4)),
        steps(
            new LeaseGrantRequest(1, 1),
            new LeaseGrantRequest(2, 2),
            PUT.withLease(1),
            new PutSequentialRequest(PREFIX, A),
            new TxnRequest(
                List.of(),
                List.of(new PutSequentialRequest(B, A, true), new AddRequest(PREFIX, 1)),
                List.of()),
            new TakeRequest(PREFIX, B, 2, A),
            new LeaseRenewRequest(List.of(1L)),
            new TickRequest(0, 250),
            new TickRequest(250, 1_000),
            new LeaseRevokeRequest(2)),
        // More than one leaf of the tree, and more than one chunk of the history.
        steps(new Step.Repeat(40), PUT_NEW, ALL.at(9), DeleteRangeRequest.prefix(PREFIX)),
        steps(
            new Step.Repeat(60),
            new TxnRequest(List.of(), Collections.nCopies(18, PUT_NEW), List.of()),
            new CompactionRequest(40)),
        steps(sender(Caller.TRUSTED, Structures.SMALL_HISTORY), new Step.Repeat(11), PUT, ALL),
        steps(sender(Caller.ANONYMOUS, Structures.SMALL_QUOTA), PUT, new Step.Repeat(11), PUT_NEW),
        steps(
            PUT,
            new AlarmRequest(AlarmRequest.Action.ACTIVATE, 1, Alarm.Type.NOSPACE),
            new QuotaRequest(1, 2_000, 60_000),
            new MemberAttributesRequest(new MemberAttributes(1, "u", List.of("r"), List.of())),
            new RestoreRequest(),
            new RestoreRequest(1000),
            new Step.Restore(),
            new Step.NewTerm()),
        auth(),
        sessions(),
        steps(
            new Step.OfApplication(new Replica.Ledger.Change("u", 5)),
            new Step.Announce(
                new SchemaAnnouncement(new SchemaAnnouncement.Subject("Ledger", 1), A)),
            new Step.Raw(Commands.encode(PUT, StoreLimits.DEFAULT)),
            new Step.Alter(-4, 1, A)));
  }

  private static List<Step> auth() {
    return steps(
        new AuthRequest.UserAdd("root", A, false),
        new AuthRequest.UserGrantRole("root", "root"),
        new AuthRequest.UserAdd("u", A, false),
        new AuthRequest.RoleAdd("r"),
        new AuthRequest.RoleGrantPermission("r", new Permission(Permission.Type.READWRITE, A, B)),
        new AuthRequest.UserGrantRole("u", "r"),
        new AuthRequest.Enable(),
        new AuthRequest.Authenticate("u", 4, A, 1_000),
        new TickRequest(0, 250),
        new AuthRequest.TokenRenew(A),
        sender(new Caller.Bearer(A), StoreLimits.DEFAULT),
        new LeaseGrantRequest(1, 1),
        sender(new Caller.Signed("u", 7), StoreLimits.DEFAULT),
        PUT.withLease(1),
        sender(new Caller.Named("root"), StoreLimits.DEFAULT),
        new AuthRequest.UserChangePassword("u", B),
        new AuthRequest.RoleRevokePermission("r", A, B),
        new AuthRequest.UserRevokeRole("u", "r"),
        new AuthRequest.RoleDelete("r"),
        new AuthRequest.UserDelete("u"),
        new AuthRequest.Disable());
  }

  private static List<Step> sessions() {
    return steps(
        new SessionCommand.Open(SMALL_SESSIONS),
        new SessionCommand.Open(SMALL_SESSIONS, REMOTE_MIN, 0, 1),
        new SessionCommand.Open(SMALL_SESSIONS, REMOTE_MIN + 1, 250, 2),
        new Step.InSession(1, 1, 1, 0, PUT),
        new Step.Repeat(7),
        new Step.InSession(REMOTE_MIN, NEW_NUMBER, 1, 0, PUT),
        new Step.InSession(1, 1, 1, 250, PUT),
        new Step.InSession(REMOTE_MIN + 1, 1, 1, 250, ALL),
        new SessionCommand.KeepAlive(1, 2, 1_000),
        new SessionCommand.Close(REMOTE_MIN + 1));
  }

  private static Step sender(Caller caller, StoreLimits limits) {
    return new Step.Sender(caller, limits, 0, Origin.UNKNOWN);
  }

  private static List<Step> steps(Object... steps) {
    return Stream.of(steps)
        .map(step ->
            switch (step) {
              case Request request -> new Step.Submit(request);
              case SessionCommand command -> new Step.OfSessions(command);
              default -> (Step) step;
            })
        .toList();
  }
}
