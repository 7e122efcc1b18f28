package dev.balsa.golden;

import static dev.balsa.core.Bytes.utf8;

import dev.balsa.core.Bytes;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.codec.Origin;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.AlarmRequest;
import dev.balsa.kv.requests.AlarmRequest.Action;
import dev.balsa.kv.requests.AuthRequest;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.Compare.Relation;
import dev.balsa.kv.requests.Compare.Target;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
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
import dev.balsa.kv.requests.RangeRequest.SortOrder;
import dev.balsa.kv.requests.RangeRequest.SortTarget;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.kv.requests.TakeRequest;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.requests.TxnRequest;
import java.time.Instant;
import java.util.List;

/** The commands for keys, leases and the store's control state. */
final class KeyScript {
  private static final Bytes A = utf8("k/a");
  private static final Bytes B = utf8("k/b");
  private static final Bytes NONE = Bytes.EMPTY;
  private static final RangeRequest ALL = RangeRequest.prefix(utf8("k/"));

  private KeyScript() {}

  static void addWrites(Script log) {
    log.add("grant a lease", new LeaseGrantRequest(7, 60));
    log.add("grant a lease with a generated ID", new LeaseGrantRequest(0, 3600));
    log.add("put", PutRequest.of(B, utf8("3")));
    log.add("put with a lease", PutRequest.of(A, utf8("1")).withLease(7));
    log.add("put another", PutRequest.of(utf8("k/c"), utf8("2")));
    log.add("put and keep the lease", new PutRequest(A, utf8("4"), 0, true, false, true));
    log.add("put and keep the value", new PutRequest(B, NONE, 7, false, true, false));
    log.add("add", new AddRequest(utf8("sum"), -5));
    log.add("append", new PutSequentialRequest(utf8("q/"), utf8("first")));
    log.add("append another", new PutSequentialRequest(utf8("q/"), utf8("second")));
    log.add("take with a lease", new TakeRequest(utf8("q/"), utf8("t/"), 7, utf8("me")));
    log.add("take", new TakeRequest(utf8("q/"), utf8("t/"), 0, NONE));
    log.add("take nothing", new TakeRequest(utf8("q/"), utf8("t/"), 0, NONE));
    log.add("put a large value", PutRequest.of(utf8("large"), Bytes.wrap(new byte[2100])));
    log.add(
        "put with an origin and a waiter",
        log.command(
            PutRequest.of(utf8("large"), utf8("small")).withPrevKv(),
            Script.LIMITS,
            Caller.ANONYMOUS,
            9,
            new Origin("192.0.2.1", "CN=client")));
    log.add("delete", new DeleteRangeRequest(utf8("q/"), utf8("q0"), true));
  }

  static void addReads(Script log) {
    log.add("range", ALL);
    log.add("range at a revision", ALL.at(4).withLimit(2));
    log.add("count", ALL.counting().local());
    log.add(
        "range with filters",
        new RangeRequest(
            A,
            KeyRange.NO_END,
            9,
            0,
            SortOrder.ASCEND,
            SortTarget.KEY,
            false,
            true,
            false,
            3,
            20,
            2,
            4));
    for (SortTarget target : SortTarget.values()) {
      log.add("first by " + target, ALL.sorted(target, SortOrder.DESCEND).withLimit(1));
    }
    List<Compare> holding =
        List.of(
            Compare.of(A, Target.VERSION, Relation.EQUAL, 2),
            Compare.of(A, Target.CREATE, Relation.LESS, 4),
            Compare.of(A, Target.LEASE, Relation.NOT_EQUAL, 0),
            new Compare(A, utf8("k0"), Relation.GREATER, Target.MOD, 3, NONE),
            Compare.ofValue(B, Relation.EQUAL, utf8("3")));
    var failing =
        new TxnRequest(List.of(Compare.absent(A)), List.of(), List.of(RangeRequest.of(A)));
    log.add(
        "transaction",
        new TxnRequest(
            holding,
            List.of(PutRequest.of(utf8("k/d"), NONE), DeleteRangeRequest.of(B), failing),
            List.of(ALL)));
  }

  static void addErrors(Script log) {
    Bytes absent = utf8("absent");
    PutRequest put = PutRequest.of(absent, A);
    Bytes whole = log.command(put);
    log.add("truncated", whole.slice(0, whole.length() - 1));
    log.add("no key", PutRequest.of(NONE, A));
    log.add("value and ignoreValue", new PutRequest(A, A, 0, false, true, false));
    log.add("lease and ignoreLease", new PutRequest(A, A, 7, false, false, true));
    log.add("ignoreValue of an absent key", new PutRequest(absent, NONE, 0, false, true, false));
    log.add("unknown lease", put.withLease(8));
    log.add("duplicate key", new TxnRequest(List.of(), List.of(put, put), List.of()));
    log.add("compact", new CompactionRequest(3));
    log.add("compacted revision", ALL.at(2));
    log.add("future revision", ALL.at(1000));
    log.add("over the quota", put, Script.LIMITS.withStoreBytesMax(1));
    log.add("put the last number", PutRequest.of(utf8("q/9999999999999999"), NONE));
    log.add("append after the last number", new PutSequentialRequest(utf8("q/"), NONE));
    log.add("large response", ALL, Script.limits(200, 100_000));
    log.add("many keys", ALL.sorted(SortTarget.VALUE, SortOrder.ASCEND), Script.limits(4096, 160));
    log.add("add to text", new AddRequest(utf8("large"), 1));
    log.add("grant a lease twice", new LeaseGrantRequest(7, 60));
    log.add("long TTL", new LeaseGrantRequest(8, 9_000_000_001L));
    StoreLimits little = Script.LIMITS.withMemoryQuotaBytes(1024);
    log.add("many leases", new LeaseGrantRequest(8, 60), little);
    log.add("many keys of a lease", put.withLease(7), little);
    log.add("large deletion", new DeleteRangeRequest(A, KeyRange.NO_END, false), little);
    var prepend = new PutSequentialRequest(utf8("p/"), NONE, true);
    var add = new AddRequest(utf8("p"), 1);
    var append = new PutSequentialRequest(utf8("r/"), NONE);
    log.add(
        "blind writes",
        new TxnRequest(List.of(), List.of(prepend, prepend, append, add), List.of()));
    log.add("add twice", new TxnRequest(List.of(), List.of(add, add), List.of()));
  }

  static void addControl(Script log) {
    log.add("restore at the same revision", new RestoreRequest(0));
    log.add("restore with a bump", new RestoreRequest(1000));
    log.startTerm();
    log.add("restore", new RestoreRequest());
    log.startTerm(Instant.parse("2026-02-01T00:00:00Z").toEpochMilli());
    log.add("grant a short lease", new LeaseGrantRequest(-2, 1));
    log.add("put with the short lease", PutRequest.of(B, NONE).withLease(-2));
    log.add("tick", new TickRequest(0, 200));
    log.add("renew", new LeaseRenewRequest(List.of(-2L, 8L)));
    log.add("long tick", new TickRequest(200, 900));
    log.add("tick that ends a lease", new TickRequest(1100, 2000));
    log.add("revoke", new LeaseRevokeRequest(7));
    log.add("grant a long lease", new LeaseGrantRequest(9, 86_400));
    log.add("put with the long lease", PutRequest.of(A, utf8("5")).withLease(9));
    log.add("raise an alarm", new AlarmRequest(Action.ACTIVATE, 2, Alarm.Type.NOSPACE));
    log.add("raise another", new AlarmRequest(Action.ACTIVATE, 3, Alarm.Type.CORRUPT));
    log.add("list alarms", new AlarmRequest(Action.GET, 0, Alarm.Type.NONE));
    log.add("disarm", new AlarmRequest(Action.DEACTIVATE, 2, Alarm.Type.NOSPACE));
    log.add("record quotas", new QuotaRequest(1, 1 << 30, 1 << 28));
    log.add(
        "publish a member",
        new MemberAttributesRequest(
            new MemberAttributes(1, "one", List.of("http://a:2380"), List.of("http://a:2379"))));
    log.add(
        "trim the history",
        PutRequest.of(utf8("k/e"), NONE),
        Script.LIMITS.withHistoryBytesMax(1500));
  }

  /** Reaches the fixed limits, which takes too many commands and bytes for the other files. */
  static void addLimits(Script log) {
    for (int member = 1; member <= 257; member++) {
      log.add("alarm", new AlarmRequest(Action.ACTIVATE, member, Alarm.Type.CORRUPT));
    }
    log.add("long name", new AuthRequest.RoleAdd("\0".repeat(1025)));
    log.add("add a role", new AuthRequest.RoleAdd("app"));
    var large = new Permission(Permission.Type.READ, Bytes.wrap(new byte[1 << 20]), NONE);
    log.add("large permission", new AuthRequest.RoleGrantPermission("app", large));
  }
}
