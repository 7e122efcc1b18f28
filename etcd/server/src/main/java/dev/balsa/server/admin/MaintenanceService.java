package dev.balsa.server.admin;

import dev.balsa.core.FollowerStatus;
import dev.balsa.core.HardState;
import dev.balsa.core.RoleName;
import dev.balsa.core.Settings;
import dev.balsa.etcd.rpc.AlarmMember;
import dev.balsa.etcd.rpc.AlarmRequest;
import dev.balsa.etcd.rpc.AlarmResponse;
import dev.balsa.etcd.rpc.AlarmType;
import dev.balsa.etcd.rpc.DefragmentRequest;
import dev.balsa.etcd.rpc.DefragmentResponse;
import dev.balsa.etcd.rpc.DowngradeInfo;
import dev.balsa.etcd.rpc.DowngradeRequest;
import dev.balsa.etcd.rpc.MoveLeaderRequest;
import dev.balsa.etcd.rpc.MoveLeaderResponse;
import dev.balsa.etcd.rpc.StatusRequest;
import dev.balsa.etcd.rpc.StatusResponse;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.AlarmRequest.Action;
import dev.balsa.log.AsyncLogger;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.statefiles.StateFileStats;
import dev.balsa.server.config.Version;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.MethodTable;
import dev.balsa.server.rpc.ServedMember;
import dev.balsa.server.rpc.StoreAccess;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** etcd's Maintenance service, except for hashes and snapshots. Thread-safe. */
public final class MaintenanceService {
  private static final System.Logger LOG = AsyncLogger.of(MaintenanceService.class);
  private static final ApiError NOT_LEADER =
      ApiError.of(ApiError.FAILED_PRECONDITION, "etcdserver: not leader");
  private static final ApiError BAD_TRANSFEREE =
      ApiError.of(ApiError.FAILED_PRECONDITION, "etcdserver: bad leader transferee");

  private static final int SPACE_POLL_MILLIS = 20;

  /**
   * How long a defragmentation waits for a step that may never happen. etcdctl allows 5 s in all.
   */
  private static final int GRACE_MILLIS = 1_000;

  private final ServedMember member;
  private final StoreAccess store;
  private final AtomicBoolean downgradeExplained = new AtomicBoolean();

  public MaintenanceService(ServedMember member, StoreAccess store) {
    this.member = member;
    this.store = store;
  }

  public void addTo(MethodTable methods) {
    methods.add(
        "Maintenance/Status",
        StatusRequest.getDefaultInstance(),
        (call, request) -> call.respond(status()));
    methods.add("Maintenance/Alarm", AlarmRequest.getDefaultInstance(), this::alarm);
    methods.add("Maintenance/MoveLeader", MoveLeaderRequest.getDefaultInstance(), this::moveLeader);
    methods.add(
        "Maintenance/Downgrade",
        DowngradeRequest.getDefaultInstance(),
        (call, request) -> call.respond(downgrade(request)));
    methods.add(
        "Maintenance/Defragment",
        DefragmentRequest.getDefaultInstance(),
        (call, request) -> defragment(call));
  }

  /**
   * Starts a round of cleaning without waiting for it. If this member is low on space or one of its
   * followers has a full disk, also replaces the log and the previous snapshot with a snapshot of
   * the current state. Otherwise it keeps the log, because operators schedule this call, and a
   * follower that lags would need a snapshot instead.
   */
  private void defragment(Call call) {
    member.store().requestCleaning();
    NodeStatus status = member.node().status();
    boolean lacksSpace =
        status.diskFull()
            || member.node().isLowOnSpace()
            || status.followers().stream().anyMatch(FollowerStatus::diskFull);
    if (!lacksSpace || status.appliedIndex() == 0) {
      call.respond(DefragmentResponse.getDefaultInstance());
    } else {
      // The time to write a snapshot depends on the size of the store.
      call.clearTimeout();
      // The snapshot should include the operator's compaction, but a member with a full disk may be
      // unable to catch up until it has space.
      CompletableFuture<?> caughtUp = store.caughtUp(call);
      after(call, GRACE_MILLIS, () -> caughtUp.complete(null));
      call.whenComplete(caughtUp, (result, failure) -> call.run(() -> reclaimSpace(call)));
    }
  }

  private void reclaimSpace(Call call) {
    member.store().requestCleaning();
    call.when(member.node().reclaimSpace(), index -> awaitSpace(call, Long.MAX_VALUE, 0, 0));
  }

  /**
   * Responds when the disk has space, so that the operator's next write succeeds, or when no more
   * space can be expected. Cleaning shrinks the tables only after the snapshot, and the log then
   * takes up to two election timeouts to notice.
   *
   * @param leastWork the lowest measure of the tables since the snapshot. It falls when one becomes
   *     obsolete, and again when that is deleted
   * @param idleMillis the time since it last fell
   * @param spaceMillis the time for which the disk has had space. The snapshot itself can fill it
   */
  private void awaitSpace(Call call, long leastWork, long idleMillis, long spaceMillis) {
    Settings consensus = member.node().settings().consensus();
    StateFileStats files = member.node().stateFileStats();
    long work = Math.min(leastWork, 2 * files.sizeBytes() + files.unlistedBytes());
    boolean full = member.node().coreStatus().diskFull();
    long nextIdleMillis = work < leastWork ? 0 : idleMillis + SPACE_POLL_MILLIS;
    long nextSpaceMillis = full ? 0 : spaceMillis + SPACE_POLL_MILLIS;
    boolean isStuck =
        full && nextIdleMillis > 2L * consensus.electionTimeoutMillis() + GRACE_MILLIS;
    // The leader learns of the space from the response to its next heartbeat.
    if (isStuck || (!full && spaceMillis >= 2L * consensus.heartbeatMillis())) {
      call.respond(DefragmentResponse.getDefaultInstance());
    } else {
      after(call, SPACE_POLL_MILLIS, () -> awaitSpace(call, work, nextIdleMillis, nextSpaceMillis));
    }
  }

  private static void after(Call call, int millis, Runnable step) {
    // The timer must not keep a canceled call in memory.
    CompletableFuture<Boolean> due = new CompletableFuture<>();
    Runnable expire = () -> due.complete(true);
    var unused = call.executor().schedule(expire, millis, TimeUnit.MILLISECONDS);
    call.when(due, ignored -> step.run());
  }

  private StatusResponse status() {
    NodeStatus status = member.node().status();
    StoreView view = member.store().view();
    // etcdctl divides by the size.
    StatusResponse.Builder response =
        StatusResponse.newBuilder()
            .setHeader(store.header(view.revision()))
            .setVersion(Version.ETCD)
            .setStorageVersion(Version.ETCD_CLUSTER)
            .setDbSize(Math.max(1, member.dbSizeBytes(view)))
            .setDbSizeInUse(Math.max(1, view.sizeBytes()))
            .setDbSizeQuota(view.quotaBytes(member.limits()))
            .setLeader(member.ids().toEtcd(status.leader()))
            .setRaftIndex(status.commitIndex())
            .setRaftTerm(status.term())
            .setRaftAppliedIndex(status.appliedIndex())
            .setIsLearner(status.members().configuration().learners().contains(status.member()))
            .setDowngradeInfo(DowngradeInfo.getDefaultInstance());
    if (status.leader() == HardState.NONE) {
      response.addErrors(ApiError.NO_LEADER.message());
    }
    for (AlarmMember alarm : describe(member.alarms(view))) {
      response.addErrors(
          "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:" + alarm.getAlarm());
    }
    return response.build();
  }

  private void alarm(Call call, AlarmRequest request) {
    if (request.getAction() == AlarmRequest.AlarmAction.UNRECOGNIZED
        || request.getAlarm() == AlarmType.UNRECOGNIZED) {
      call.respond(ApiError.of(ApiError.INVALID_ARGUMENT, "balsa: unknown alarm action or type"));
      return;
    }
    Action action = Action.valueOf(request.getAction().name());
    Alarm.Type type = Alarm.Type.valueOf(request.getAlarm().name());
    if (action == Action.GET) {
      // Health checks call this, so it writes no entry and works even if the disk is full.
      store.view(
          call,
          false,
          view ->
              call.respond(
                  alarms(
                      view.revision(),
                      member.alarms(view).stream()
                          .filter(each -> type == Alarm.Type.NONE || each.type() == type)
                          .toList())));
    } else {
      store.propose(
          call,
          new dev.balsa.kv.requests.AlarmRequest(action, request.getMemberID(), type),
          dev.balsa.kv.responses.AlarmResponse.class,
          done -> call.respond(alarms(done.revision(), done.alarms())));
    }
  }

  private AlarmResponse alarms(long revision, List<Alarm> alarms) {
    return AlarmResponse.newBuilder()
        .setHeader(store.header(revision))
        .addAllAlarms(describe(alarms))
        .build();
  }

  /**
   * Converts alarms. The quota alarm applies to all members, so each reports it with its own ID.
   */
  private List<AlarmMember> describe(List<Alarm> alarms) {
    long self = member.etcdId();
    return alarms.stream()
        .map(each ->
            AlarmMember.newBuilder()
                .setMemberID(each.equals(Alarm.QUOTA) ? self : each.memberId())
                .setAlarm(AlarmType.valueOf(each.type().name()))
                .build())
        .distinct()
        .toList();
  }

  private void moveLeader(Call call, MoveLeaderRequest request) {
    NodeStatus status = member.node().status();
    long target = member.ids().fromEtcd(request.getTargetID());
    if (status.role() != RoleName.LEADER) {
      call.respond(NOT_LEADER);
    } else if (target == status.member()) {
      call.respond(MoveLeaderResponse.getDefaultInstance());
    } else if (!status.members().configuration().voters().contains(target)) {
      call.respond(BAD_TRANSFEREE);
    } else if (call.propose()) {
      call.when(
          member.node().transferLeadership(target),
          leader -> call.respond(MoveLeaderResponse.getDefaultInstance()));
    }
  }

  /**
   * Rejects a downgrade. Clients match etcd's messages, so the advice is logged instead of
   * returned.
   */
  private ApiError downgrade(DowngradeRequest request) {
    if (request.getAction() == DowngradeRequest.DowngradeAction.CANCEL) {
      return ApiError.of(ApiError.FAILED_PRECONDITION, "etcdserver: no inflight downgrade job");
    }
    if (!request.getVersion().matches("\\d+\\.\\d+(\\.\\d+)?")) {
      return ApiError.of(
          ApiError.INVALID_ARGUMENT, "etcdserver: wrong downgrade target version format");
    }
    if (!downgradeExplained.getAndSet(true)) {
      LOG.log(
          System.Logger.Level.WARNING,
          "rejected a downgrade request; to migrate to etcd, use 'etcdctl snapshot "
              + "save' and 'etcdutl snapshot restore'");
    }
    return ApiError.of(ApiError.INVALID_ARGUMENT, "etcdserver: invalid downgrade target version");
  }
}
