package dev.balsa.node.driver;

import dev.balsa.core.CoreStatus;
import dev.balsa.core.HardState;
import dev.balsa.core.RoleName;
import dev.balsa.node.PeerMessage.Symptoms;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.agents.NodeContext;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future.State;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether clients should use another member (docs/design/server.md#unavailable-members).
 *
 * <p>The member tests itself without writing: each {@link #check} starts a linearizable read and
 * follows one write of a client. It is <em>slow</em> if either takes longer than an election
 * timeout. A member that stays slow, or whose disk is full, is unavailable, unless a majority
 * reports the same symptom, because no other member would then do better. For that reason too, a
 * leader's slow writes are not held against it: the writes of every other member pass through it. A
 * leader whose disk alone hangs steps down, and is then judged like any follower.
 *
 * <p>Checks are counted instead of timed, so that a pause of this process does not look like an
 * outage. Thread-safe.
 */
public final class Availability {
  /** How often the owner of the node must call {@link #check}. */
  public static final int CHECKS_PER_ELECTION_TIMEOUT = 2;

  /** The third slow check comes two election timeouts after the start of a request. */
  private static final int SLOW_CHECKS_MAX = 3;

  /** The good checks that the first return needs. Each relapse doubles them, up to the maximum. */
  private static final int RETURN_CHECKS_MIN = 5 * CHECKS_PER_ELECTION_TIMEOUT;

  private static final int RETURN_CHECKS_MAX = 16 * RETURN_CHECKS_MIN;

  /** The good checks after which a failure no longer counts as a relapse. */
  private static final int CURED_CHECKS = 4 * RETURN_CHECKS_MAX;

  private record Report(Symptoms symptoms, long arrivalNanos) {}

  private final RaftNode node;
  private final Applier applier;
  private final NodeContext context;
  private final Map<Long, Report> reports = new ConcurrentHashMap<>();

  private long lastCheckNanos;
  private long checkBeforeLastNanos;
  private long lastCommitIndex;
  private int uncommittedChecks;
  private int writeChecks;
  private int slowChecks;
  private long goodChecks;
  private int returnChecks = RETURN_CHECKS_MIN / 2;

  private volatile boolean wantsWrite;
  private volatile @Nullable CompletableFuture<?> followedWrite;
  private volatile boolean isSlow;

  /** Whether the member has stayed slow for too long, and has not yet returned. */
  private volatile boolean isUnavailable;

  /** Why the member was last slow. Written before {@link #isUnavailable} is set. */
  private volatile String cause = "";

  Availability(RaftNode node, Applier applier, NodeContext context) {
    this.node = node;
    this.applier = applier;
    this.context = context;
    this.lastCheckNanos = context.clock().nanos();
    this.checkBeforeLastNanos = lastCheckNanos;
  }

  /** Evaluates the earlier tests, starts the next, and reports any symptom to the other members. */
  public synchronized void check() {
    CoreStatus status = node.coreStatus();
    boolean isWriteSlow = checkWrite();
    boolean isCommitStalled = checkCommit(status);
    isSlow =
        (isWriteSlow && status.role() != RoleName.LEADER)
            || !applier.staleness().isConfirmedSince(checkBeforeLastNanos);
    reports.values().removeIf(report -> report.arrivalNanos - checkBeforeLastNanos < 0);
    checkBeforeLastNanos = lastCheckNanos;
    lastCheckNanos = context.clock().nanos();
    var unused = node.read(() -> true);
    if (hasStarted()) {
      decide(isSharedByMajority(Symptoms::slow));
    }
    Symptoms own =
        new Symptoms(
            isSlow || isWriteSlow || isCommitStalled || isUnavailable, status.lacksSpace());
    if (own.slow() || own.lacksSpace()) {
      status.configuration().configuration().members().stream()
          .filter(member -> member != node.settings().member())
          .forEach(member -> context.transport().send(member, own));
    }
  }

  /** Returns whether the followed writes have been pending or getting lost for too long. */
  private boolean checkWrite() {
    CompletableFuture<?> write = followedWrite;
    boolean isPending = write != null && !write.isDone();
    boolean isLost =
        write != null && write.state() == State.FAILED && write.exceptionNow() instanceof Unknown;
    writeChecks = isPending || isLost ? writeChecks + 1 : 0;
    if (!isPending) {
      followedWrite = null;
      wantsWrite = true;
    }
    return writeChecks > CHECKS_PER_ELECTION_TIMEOUT;
  }

  /**
   * Returns whether the log has had the same first uncommitted entry for two checks. This tells a
   * member without clients that its writes would be slow, before the others find that theirs are.
   */
  private boolean checkCommit(CoreStatus status) {
    uncommittedChecks = status.commitIndex() == lastCommitIndex ? uncommittedChecks : 0;
    uncommittedChecks = status.lastIndex() > status.commitIndex() ? uncommittedChecks + 1 : 0;
    lastCommitIndex = status.commitIndex();
    return uncommittedChecks >= CHECKS_PER_ELECTION_TIMEOUT;
  }

  private void decide(boolean isMajoritySlow) {
    goodChecks = isSlow ? 0 : goodChecks + 1;
    if (isMajoritySlow || goodChecks >= RETURN_CHECKS_MIN) {
      slowChecks = 0;
    } else if (isSlow) {
      slowChecks++;
    }
    if (goodChecks >= CURED_CHECKS) {
      returnChecks = RETURN_CHECKS_MIN / 2;
    }
    if (!isUnavailable && slowChecks >= SLOW_CHECKS_MAX) {
      returnChecks = Math.min(2 * returnChecks, RETURN_CHECKS_MAX);
      cause = diagnose();
      isUnavailable = true;
    } else if (isUnavailable && isSlow) {
      cause = diagnose();
    } else if (isMajoritySlow || goodChecks >= returnChecks) {
      isUnavailable = false;
    }
  }

  private String diagnose() {
    long leader = node.coreStatus().leader();
    if (leader == HardState.NONE) {
      return "it has no leader";
    } else if (leader != node.settings().member() && !context.transport().isConnected(leader)) {
      return "it has no working connection to the leader";
    }
    return applier.hasWaitingReads()
        ? "it is behind the leader; if this lasts, check its disk and its network"
        : "its requests are slow or get lost; check its network and its load";
  }

  /** Returns whether this member and those that have reported a symptom form a majority. */
  private boolean isSharedByMajority(Predicate<Symptoms> symptom) {
    return node.coreStatus()
        .configuration()
        .configuration()
        .isQuorum(member -> {
          Report report = reports.get(member);
          return member == node.settings().member()
              || (report != null && symptom.test(report.symptoms));
        });
  }

  /** Returns the time between two calls of {@link #check}. */
  public int intervalMillis() {
    return Math.ceilDiv(
        node.settings().consensus().electionTimeoutMillis(), CHECKS_PER_ELECTION_TIMEOUT);
  }

  void received(long from, Symptoms symptoms) {
    reports.put(from, new Report(symptoms, context.clock().nanos()));
  }

  /** Called with each write of a client. */
  void proposed(CompletableFuture<?> write) {
    if (wantsWrite) {
      wantsWrite = false;
      followedWrite = write;
    }
  }

  /** Returns whether a linearizable read has succeeded, before which the state may be very old. */
  public boolean hasStarted() {
    return applier.staleness().isKnown();
  }

  /** Returns whether this member's disk is full while a majority has space. */
  public boolean lacksSpaceAlone() {
    return node.coreStatus().diskFull() && !isSharedByMajority(Symptoms::lacksSpace);
  }

  /** Returns whether this member is unavailable and has not begun to recover. */
  public boolean isFailing() {
    return lacksSpaceAlone() || (isUnavailable && isSlow);
  }

  /** Returns why clients should use another member, as a clause, or null if they need not. */
  public @Nullable String problem() {
    if (lacksSpaceAlone()) {
      return "its disk is full; free disk space";
    } else if (!hasStarted()) {
      return "it has not caught up with a leader since it started";
    } else if (!isUnavailable) {
      return null;
    }
    return isSlow ? cause : "it has only just recovered from this problem: " + cause;
  }
}
