package dev.balsa.kv;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.kv.auth.AuthSnapshot;
import dev.balsa.kv.auth.AuthState;
import dev.balsa.kv.codec.ControlCodec;
import dev.balsa.kv.codec.SnapshotInput;
import dev.balsa.kv.codec.SnapshotOutput;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.MemberAttributes;
import dev.balsa.kv.requests.QuotaRequest;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.tree.ImmutableTreeMap;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The state of a store other than its keys and their history. Most writes do not change it.
 *
 * @param restoring the restore that is completed when the next term starts, if there is one
 */
@RecordBuilder
record ControlState(
    LogTime logTime,
    Leases leases,
    List<Alarm> alarms,
    ImmutableTreeMap<Long, MemberAttributes> members,
    AuthState auth,
    ImmutableTreeMap<Long, QuotaRequest> quotas,
    @Nullable RestoreRequest restoring)
    implements ControlStateBuilder.With {
  static final ControlState EMPTY =
      new ControlState(
          new LogTime(0, 0),
          Leases.EMPTY,
          List.of(),
          ImmutableTreeMap.empty(),
          AuthState.EMPTY,
          ImmutableTreeMap.empty(),
          /* restoring= */ null);

  /** See {@link StoreView#logTimeMillis()} and {@link StoreView#tickFromMillis()}. */
  record LogTime(long millis, long tickFromMillis) {}

  long logTimeMillis() {
    return logTime.millis();
  }

  /** Returns the state after a tick that advances log time, before anything expires. */
  ControlState advanced(TickRequest tick, long millis) {
    long from = tick.fromMillis();
    return withLogTime(new LogTime(millis, from))
        .withLeases(tick.isLong() ? leases.restarted(from, millis) : leases)
        .withAuth(tick.isLong() ? auth.withTokensRestarted(from, millis) : auth);
  }

  ControlState withAlarm(Alarm alarm, boolean raised) {
    if (alarms.contains(alarm) == raised) {
      return this;
    }
    List<Alarm> changed = new ArrayList<>(alarms);
    if (!changed.remove(alarm)) {
      changed.add(alarm);
    }
    return withAlarms(List.copyOf(changed));
  }

  ControlState withMember(MemberAttributes member) {
    return withMembers(
        member.isEmpty() ? members.without(member.id()) : members.with(member.id(), member));
  }

  ControlState withQuota(QuotaRequest quota) {
    long member = quota.member();
    boolean isDeletion = quota.quotaBytes() == QuotaRequest.NONE;
    return withQuotas(isDeletion ? quotas.without(member) : quotas.with(member, quota));
  }

  long quotaBytes() {
    return smallest(QuotaRequest::quotaBytes);
  }

  long memoryQuotaBytes() {
    return smallest(QuotaRequest::memoryQuotaBytes);
  }

  private long smallest(ToLongFunction<QuotaRequest> bytes) {
    long least = QuotaRequest.NONE;
    for (QuotaRequest quota : quotas.values()) {
      least = Math.min(least, bytes.applyAsLong(quota));
    }
    return least;
  }

  /** Returns whether anything can expire, which requires the leader to propose ticks. */
  boolean needsTicks() {
    return !leases.isEmpty() || auth.tokenCount() > 0;
  }

  /** Returns the memory that counts toward the quota. The rest has separate limits. */
  long sizeBytes() {
    return leases.sizeBytes();
  }

  long hash() {
    return ContentHash.mixed(
        ContentHash.add(
            ContentHash.add(leases.hash() + auth.hash(), logTimeMillis()), alarmsAndMembers()));
  }

  private Bytes alarmsAndMembers() {
    ByteWriter out = new ByteWriter(16);
    ControlCodec.writeList(alarms, out, alarm -> ControlCodec.writeAlarm(alarm, out));
    ControlCodec.writeList(members.values(), out, member -> ControlCodec.writeMember(member, out));
    ControlCodec.writeList(
        quotas.values(),
        out,
        each ->
            out.varint(each.member()).varint(each.quotaBytes()).varint(each.memoryQuotaBytes()));
    // 0 stands for no restore, 1 for one without a bump, and a larger number for a bump plus 2.
    out.varint(restoring == null ? 0 : restoring.revisionBump().orElse(-1) + 2);
    return out.written();
  }

  /**
   * Writes this part of a snapshot. The keys of a lease are omitted because each pair records its
   * lease.
   */
  void write(SnapshotOutput out) throws IOException {
    out.buffer().varint(logTimeMillis()).varint(leases.size());
    for (Lease lease : leases.all()) {
      out.buffer().varint(lease.id()).varint(lease.ttlSeconds()).varint(lease.expiryMillis());
      out.buffer().varint(lease.renewedMillis()).varint(lease.owner());
      out.flushIfFull();
    }
    out.buffer().bytes(alarmsAndMembers()).bytes(AuthSnapshot.encodeState(auth));
  }

  static ControlState read(SnapshotInput in) throws IOException {
    long logTimeMillis = in.varint("the log time", 0, Long.MAX_VALUE);
    Leases leases = Leases.EMPTY;
    for (long left = in.varint("the number of leases", 0, Integer.MAX_VALUE); left > 0; left--) {
      leases =
          leases.with(
              new Lease(
                  in.varint(),
                  in.varint("a time to live", 1, LeaseGrantRequest.TTL_SECONDS_MAX),
                  in.varint(),
                  in.varint(),
                  in.varint()));
    }
    ByteReader rest =
        new ByteReader("the list of alarms and members", in.bytes("alarms and members"));
    List<Alarm> alarms = ControlCodec.readList(rest, () -> ControlCodec.readAlarm(rest));
    AuthState auth = AuthSnapshot.decodeState(in.bytes("users and roles"));
    ControlState state =
        new ControlState(
            new LogTime(logTimeMillis, logTimeMillis),
            leases,
            alarms,
            ImmutableTreeMap.empty(),
            auth,
            ImmutableTreeMap.empty(),
            /* restoring= */ null);
    for (MemberAttributes member :
        ControlCodec.readList(rest, () -> ControlCodec.readMember(rest))) {
      state = state.withMember(member);
    }
    for (int left = rest.elements("quotas"); left > 0; left--) {
      state =
          state.withQuota(
              new QuotaRequest(
                  rest.varint("member"), rest.varint("quotaBytes"), rest.varint("memoryQuota")));
    }
    long restore = rest.varint("restore");
    rest.end();
    if (restore < 0 || restore - 2 > RestoreRequest.REVISION_BUMP_MAX) {
      throw new MalformedBytesException("the pending restore is invalid: " + restore);
    }
    return restore == 0
        ? state
        : state.withRestoring(
            restore == 1 ? new RestoreRequest() : new RestoreRequest(restore - 2));
  }
}
