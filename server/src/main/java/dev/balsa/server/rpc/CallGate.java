package dev.balsa.server.rpc;

import com.google.protobuf.Message;
import dev.balsa.core.ConfigurationAt;
import dev.balsa.core.CoreStatus;
import dev.balsa.core.HardState;
import dev.balsa.server.ApiError;
import dev.balsa.server.Replica;
import dev.balsa.server.ServedMember;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Refuses the calls that this member cannot serve now, and ends long calls when it no longer can:
 * it has stopped, it is a learner, or it has no leader and the client asked for one with {@code
 * hasleader}. Clients then go to another member. Safe for use by many threads.
 */
public final class CallGate implements Interceptor, AutoCloseable {
  private static final ApiError LEARNER =
      ApiError.of(ApiError.FAILED_PRECONDITION, "etcdserver: rpc not supported for learner");
  private static final Set<String> FOR_LEARNERS =
      Set.of("Maintenance/Status", "Maintenance/Snapshot", "Health/Check", "Health/Watch");
  private static final Set<String> WAITING = Set.of("Lock/Lock", "Election/Campaign");
  private static final Set<String> READING_LOCALLY =
      Set.of(
          "KV/Range",
          "KV/RangeStream",
          "KV/Txn",
          "Watch/Watch",
          "Maintenance/Snapshot",
          "Maintenance/Hash",
          "Maintenance/HashKV");

  /** Streams end after so many election timeouts without a leader, as in etcd. */
  private static final int LEADERLESS_TIMEOUTS = 3;

  private final Replica replica;
  private final long self;
  private final long lastIndexAtStart;
  private final Set<Call> longCalls = ConcurrentHashMap.newKeySet();
  private final Set<Call> needingLeader = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean watching = new AtomicBoolean();
  private volatile boolean closed;
  private volatile boolean replayed;
  private int leaderless;

  public CallGate(ServedMember member) {
    this.replica = member.replica();
    this.self = member.identity().memberId();
    this.lastIndexAtStart = replica.coreStatus().lastIndex();
  }

  @Override
  public void intercept(Call call, Message request, Runnable proceed) {
    boolean needsLeader = "true".equals(call.metadata("hasleader"));
    boolean stream = call.method().type() != RpcMethod.Type.UNARY;
    if (stream || WAITING.contains(call.method().name())) {
      keep(call, longCalls);
    }
    if (stream && needsLeader) {
      keep(call, needingLeader);
      if (watching.compareAndSet(false, true)) {
        int millis = replica.electionTimeoutMillis();
        call.executor()
            .scheduleWithFixedDelay(this::checkLeader, millis, millis, TimeUnit.MILLISECONDS);
      }
    }
    CoreStatus status = replica.coreStatus();
    if (closed) {
      call.answer(ApiError.STOPPED);
    } else if (status.configuration().configuration().learners().contains(self)
        && !learnerServes(call, request)) {
      call.answer(LEARNER);
    } else if (needsLeader && status.leader() == HardState.NONE) {
      call.answer(ApiError.NO_LEADER);
    } else if (!hasReplayed() && READING_LOCALLY.contains(call.method().name())) {
      call.when(
          replica.read(() -> true),
          read -> {
            replayed = true;
            proceed.run();
          });
    } else {
      proceed.run();
    }
  }

  /**
   * A restarted member applies its log only when a leader tells it the commit index. Until then its
   * store lacks writes that it has acknowledged, perhaps also the one that enabled authentication.
   * A new member passes through such states until it has applied the entry that added it.
   */
  private boolean hasReplayed() {
    if (!replayed) {
      ConfigurationAt members = replica.coreStatus().configuration();
      if (members.configuration().isMember(self)
          && replica.status().appliedIndex() >= Math.max(lastIndexAtStart, members.index())) {
        replayed = true;
      }
    }
    return replayed;
  }

  /**
   * A learner can pass any request on to the leader, and does so for JSON, which Balsa's own
   * commands speak.
   */
  private static boolean learnerServes(Call call, Message request) {
    return call.isJson()
        || FOR_LEARNERS.contains(call.method().name())
        || (request instanceof dev.balsa.etcd.rpc.RangeRequest range && range.getSerializable());
  }

  private static void keep(Call call, Set<Call> calls) {
    calls.add(call);
    call.onEnd(() -> calls.remove(call));
  }

  private void checkLeader() {
    leaderless = replica.coreStatus().leader() == HardState.NONE ? leaderless + 1 : 0;
    if (leaderless >= LEADERLESS_TIMEOUTS) {
      needingLeader.forEach(call -> call.answer(ApiError.NO_LEADER));
    }
  }

  @Override
  public void close() {
    closed = true;
    longCalls.forEach(call -> call.answer(ApiError.STOPPED));
  }
}
