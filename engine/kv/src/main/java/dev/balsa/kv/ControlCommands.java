package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.auth.AuthCommands;
import dev.balsa.kv.auth.AuthState;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.AlarmRequest;
import dev.balsa.kv.requests.AuthRequest;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.ControlRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRenewRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.MemberAttributes;
import dev.balsa.kv.requests.MemberAttributesRequest;
import dev.balsa.kv.requests.QuotaRequest;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.responses.AlarmResponse;
import dev.balsa.kv.responses.ControlResponse;
import dev.balsa.kv.responses.LeaseGrantResponse;
import dev.balsa.kv.responses.LeaseRenewResponse;
import dev.balsa.kv.responses.RevisionResponse;
import dev.balsa.kv.responses.TickResponse;
import java.util.ArrayList;
import java.util.List;

/** Applies a {@link ControlRequest} to a draft. */
final class ControlCommands {
  /**
   * The number of deleted keys after which a tick stops expiring leases. A lease without keys
   * counts as one key.
   */
  static final int EXPIRED_KEYS_PER_TICK = 1000;

  /** The maximum number of alarms that clients may raise. */
  static final int ALARMS_MAX = 256;

  /** The maximum number of members with attributes, which failed additions also leave behind. */
  static final int MEMBERS_MAX = 128;

  /** The leases of a user other than root may fill the quota divided by this value. */
  private static final int USER_LEASES_DIVISOR = 8;

  /** Such a user may also hold the maximum number of leases divided by this value. */
  private static final int USER_LEASE_COUNT_DIVISOR = 4;

  /** The store holds one lease for this many bytes of the memory quota. */
  private static final int MEMORY_QUOTA_BYTES_PER_LEASE = 1024;

  /** Timers leave a limit of leases divided by this value to other leases, such as of locks. */
  private static final int RESERVED_LEASES_DIVISOR = 4;

  /** The number of timers that a tick examines for missing keys. */
  private static final int EXAMINED_TIMERS_PER_TICK = 32;

  /** The time after its grant during which a timer may wait for its first key. */
  private static final long TIMER_GRACE_MILLIS = 60_000;

  private final StoreView before;
  private final Draft draft;

  ControlCommands(StoreView before, Draft draft) {
    this.before = before;
    this.draft = draft;
  }

  /** Executes an authorized request, or throws a {@link KvException} to reject it. */
  ControlResponse run(
      ControlRequest request, Access access, long quotaBytes, long memoryQuotaBytes) {
    return switch (request) {
      case CompactionRequest compaction -> compact(compaction.revision());
      case LeaseGrantRequest grant -> grant(grant, owner(access), quotaBytes, memoryQuotaBytes);
      case LeaseRevokeRequest revoke -> revoke(revoke.id());
      case LeaseRenewRequest renew -> renew(renew.ids());
      case TickRequest tick -> tick(tick, memoryQuotaBytes);
      case AuthRequest change -> {
        long bytes = Math.min(quotaBytes, memoryQuotaBytes);
        AuthState auth = AuthCommands.apply(before.auth(), change, before.logTimeMillis(), bytes);
        draft.control(draft.control().withAuth(auth));
        yield done();
      }
      case RestoreRequest restore -> restore(restore);
      case QuotaRequest quota -> recordQuota(quota);
      case AlarmRequest alarm -> new AlarmResponse(draft.revision(), alarm(alarm));
      case MemberAttributesRequest member -> publish(member.attributes());
    };
  }

  /** A member that has started has a name, and is never rejected. */
  private RevisionResponse publish(MemberAttributes member) {
    draft.control(draft.control().withMember(member));
    if (member.name().isEmpty()
        && draft.control().members().size() > Math.max(MEMBERS_MAX, before.members().size())) {
      throw new KvException(KvError.TOO_LARGE);
    }
    return done();
  }

  private RevisionResponse compact(long revision) {
    if (revision <= before.etcdCompactRevision()) {
      throw new KvException(KvError.COMPACTED);
    }
    if (revision > before.revision()) {
      throw new KvException(KvError.FUTURE_REVISION);
    }
    draft.compact(revision);
    return done();
  }

  private RevisionResponse restore(RestoreRequest request) {
    // The bump is added now, so that a second recovery before the first term does not lose it.
    if (request.revisionBump().orElse(0) > 0) {
      draft.skipRevisions(request.revisionBump().getAsLong());
    }
    // An exact bump leaves nothing for the first term to add.
    RestoreRequest pending = request.isExact() ? new RestoreRequest(0) : request;
    draft.control(
        draft.control().withAuth(before.auth().at(Long.MAX_VALUE)).withRestoring(pending));
    before.alarms().forEach(alarm -> draft.control(draft.control().withAlarm(alarm, false)));
    for (long id : before.members().keys()) {
      draft.control(draft.control().withMember(new MemberAttributes(id, "", List.of(), List.of())));
    }
    for (long member : before.control().quotas().keys()) {
      draft.control(draft.control().withQuota(QuotaRequest.deletion(member)));
    }
    before.leases().all().forEach(this::refresh);
    return done();
  }

  private RevisionResponse recordQuota(QuotaRequest request) {
    draft.control(draft.control().withQuota(request));
    return done();
  }

  /** Completes a {@link RestoreRequest} when the first leader starts its term. */
  @SuppressWarnings("NullAway") // the generated method lacks the component's @Nullable
  void completeRestore(RestoreRequest request, long term) {
    if (!request.keepsRevision()) {
      long unbumped = before.revision() - request.revisionBump().orElse(0);
      long standard = RestoreRequest.revisionAfter(unbumped, term);
      draft.skipRevisions(Math.max(0, standard - before.revision()));
    }
    long authRevision = RestoreRequest.revisionAfter(before.auth().revision(), term);
    AuthState auth = before.auth().raisedTo(authRevision);
    draft.control(draft.control().withAuth(auth).withRestoring(null));
  }

  private static long owner(Access access) {
    return access.isUnchecked() || access.user().has(AuthState.ROOT)
        ? 0
        : ContentHash.mixed(ContentHash.add(0, Bytes.utf8(access.user().name())));
  }

  /** A grant needs no permission, so any user could otherwise fill the store. */
  private LeaseGrantResponse grant(
      LeaseGrantRequest request, long owner, long quotaBytes, long memoryQuotaBytes) {
    long id = request.id() != 0 ? request.id() : unusedId();
    if (leases().get(id) != null) {
      throw new KvException(KvError.LEASE_EXISTS);
    }
    long leasesMax = leasesMax(memoryQuotaBytes);
    long userLeasesMax =
        Math.min(
            quotaBytes / USER_LEASES_DIVISOR / Leases.LEASE_BYTES,
            leasesMax / USER_LEASE_COUNT_DIVISOR);
    if (owner != 0 && leases().count(owner) >= limitFor(id, userLeasesMax)) {
      throw new KvException(KvError.TOO_MANY_LEASES);
    }
    if (leases().size() >= limitFor(id, leasesMax)) {
      throw new KvException(KvError.LEASES_FULL);
    }
    long ttlSeconds = Math.max(1, request.ttlSeconds());
    start(id, ttlSeconds, owner);
    return new LeaseGrantResponse(draft.revision(), id, ttlSeconds);
  }

  private static long limitFor(long id, long leasesMax) {
    return leasesMax - (LeaseGrantRequest.isTimer(id) ? leasesMax / RESERVED_LEASES_DIVISOR : 0);
  }

  /**
   * Returns a deterministic ID. It depends on the applied index, so that the ID of an expired or
   * revoked lease is not reused.
   */
  private long unusedId() {
    long seed = ContentHash.add(before.stateHash(), before.appliedIndex());
    long id = 0;
    while (id == 0 || LeaseGrantRequest.isTimer(id) || leases().get(id) != null) {
      id = ContentHash.mixed(seed++) >>> 1;
    }
    return id;
  }

  private LeaseRenewResponse renew(List<Long> ids) {
    List<Long> ttlSeconds = new ArrayList<>(ids.size());
    for (long id : ids) {
      Lease lease = leases().get(id);
      ttlSeconds.add(lease == null ? 0 : lease.ttlSeconds());
      if (lease != null) {
        refresh(lease);
      }
    }
    return new LeaseRenewResponse(draft.revision(), ttlSeconds);
  }

  private void refresh(Lease lease) {
    start(lease.id(), lease.ttlSeconds(), lease.owner());
  }

  private void start(long id, long ttlSeconds, long owner) {
    Lease lease = Lease.startingAt(before.logTimeMillis(), id, ttlSeconds, owner);
    draft.control(draft.control().withLeases(leases().with(lease)));
  }

  private RevisionResponse revoke(long id) {
    Lease lease = leases().get(id);
    if (lease == null) {
      throw new KvException(KvError.LEASE_NOT_FOUND);
    }
    end(lease);
    return done();
  }

  private TickResponse tick(TickRequest tick, long memoryQuotaBytes) {
    long now = Math.max(before.logTimeMillis(), tick.fromMillis() + tick.elapsedMillis());
    if (now > before.logTimeMillis()) {
      ControlState advanced = draft.control().advanced(tick, now);
      draft.control(advanced.withAuth(advanced.auth().at(now)));
    }
    List<Long> expired = new ArrayList<>();
    int keys = 0;
    long bytes = 0;
    for (Lease due = leases().due(now);
        due != null && keys < EXPIRED_KEYS_PER_TICK;
        due = leases().due(now)) {
      bytes += endBytes(leases(), due.id());
      if (bytes > memoryQuotaBytes && !expired.isEmpty()) {
        break;
      }
      keys += Math.max(1, end(due));
      expired.add(due.id());
    }
    endUnusedTimers(now, expired);
    return new TickResponse(draft.revision(), expired);
  }

  /**
   * Ends the timers without keys in a sample that changes with the time. A write that removes the
   * last key cannot do this, because writers share a timer and usually attach the next key soon.
   */
  private void endUnusedTimers(long nowMillis, List<Long> ended) {
    long from = ContentHash.mixed(nowMillis);
    for (int i = Math.min(EXAMINED_TIMERS_PER_TICK, leases().size()); i > 0; i--) {
      Lease timer = leases().timerFrom(LeaseGrantRequest.timerId(from));
      if (timer == null) {
        return;
      }
      if (leases().keyCount(timer.id()) == 0
          && nowMillis - timer.renewedMillis() >= TIMER_GRACE_MILLIS) {
        end(timer);
        ended.add(timer.id());
      }
      from = timer.id() + 1;
    }
  }

  /**
   * Checks that a lease has room for another key. The end of a lease cannot be rejected, so its
   * deletions must fit in the memory quota.
   */
  static void checkAttach(Draft draft, long id, Bytes key, RequestBudget budget) {
    long bytes = endBytes(draft.control().leases(), id);
    if (bytes > 0
        && bytes + RequestBudget.changeBytes(1, key.length()) > budget.memoryQuotaBytes()) {
      throw new KvException(KvError.TOO_MANY_LEASE_KEYS);
    }
  }

  static long leasesMax(long memoryQuotaBytes) {
    return memoryQuotaBytes / MEMORY_QUOTA_BYTES_PER_LEASE;
  }

  /** Returns what the deletion of a lease's keys counts toward the memory quota. */
  static long endBytes(Leases leases, long id) {
    return RequestBudget.changeBytes(leases.keyCount(id), leases.keyBytes(id));
  }

  /** Returns the number of deleted keys. Reads only the lease's attachments, in one scan. */
  private int end(Lease lease) {
    int keys = leases().keyCount(lease.id());
    leases()
        .pairs(lease.id())
        .forEach(attached -> {
          // A value that is not yet in a table must remain reachable from the history.
          KeyValue recent = draft.tree().inMemory().find(attached.key());
          draft.delete(recent != null ? recent : attached);
        });
    draft.endRevision();
    draft.control(draft.control().withLeases(leases().without(lease)));
    return keys;
  }

  private List<Alarm> alarm(AlarmRequest request) {
    Alarm alarm = new Alarm(request.memberId(), request.type());
    boolean none = alarm.type() == Alarm.Type.NONE;
    return switch (request.action()) {
      case GET ->
          before.alarms().stream().filter(each -> none || each.type() == alarm.type()).toList();
      case ACTIVATE -> none ? List.of() : activate(alarm);
      case DEACTIVATE -> deactivate(alarm);
    };
  }

  private List<Alarm> activate(Alarm alarm) {
    draft.control(draft.control().withAlarm(alarm, true));
    if (draft.control().alarms().size() > ALARMS_MAX) {
      throw new KvException(KvError.TOO_MANY_ALARMS);
    }
    return List.of(alarm);
  }

  private List<Alarm> deactivate(Alarm alarm) {
    draft.control(draft.control().withAlarm(alarm, false));
    if (alarm.type() == Alarm.Type.NOSPACE) {
      draft.control(draft.control().withAlarm(Alarm.QUOTA, false));
    }
    return draft.control().alarms().equals(before.alarms()) ? List.of() : List.of(alarm);
  }

  private Leases leases() {
    return draft.control().leases();
  }

  private RevisionResponse done() {
    return new RevisionResponse(draft.revision());
  }
}
