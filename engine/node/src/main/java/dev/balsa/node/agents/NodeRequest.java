package dev.balsa.node.agents;

import dev.balsa.core.Bytes;
import dev.balsa.core.MembershipTarget;
import dev.balsa.node.ChangeOptions;
import dev.balsa.node.ChangeRequest;
import dev.balsa.node.CommandClass;
import dev.balsa.node.Consistency;
import dev.balsa.node.MembershipView;
import dev.balsa.node.NodeLimits;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A client request, which also serves as the client's future. One agent owns it at a time, and only
 * the owner completes it.
 *
 * @param <T> the result type
 */
public abstract sealed class NodeRequest<T extends @Nullable Object> extends CompletableFuture<T>
    implements ConsensusMessage, ApplierMessage {
  private final long deadlineNanos;
  private final Quota quota;
  private final long cost;
  private boolean open = true;

  private NodeRequest(long deadlineNanos, Quota quota, long cost) {
    this.deadlineNanos = deadlineNanos;
    this.quota = quota;
    this.cost = cost;
  }

  /** Returns the time at which the request expires. */
  public long deadlineNanos() {
    return deadlineNanos;
  }

  /** Returns the amount of quota that the request holds. */
  public long cost() {
    return cost;
  }

  /** Completes the request with its result. */
  public final void succeed(T result) {
    release();
    complete(result);
  }

  /** Fails the request. Has no effect if it has already completed. */
  public void fail(Throwable cause) {
    release();
    completeExceptionally(cause);
  }

  @Override
  public void drop(String reason) {
    fail(RequestErrors.stopped(reason));
  }

  final void release() {
    if (open) {
      open = false;
      quota.release(cost);
    }
  }

  /** A command that is waiting to be applied. */
  public static final class Proposal extends NodeRequest<Bytes> {
    private final Bytes command;
    private long term;
    private @Nullable Proposal next;
    private @Nullable CommandClass batchClass;

    public Proposal(Bytes command, long deadlineNanos, Quota quota) {
      super(deadlineNanos, quota, costBytes(command));
      this.command = command;
    }

    @Override
    public boolean isProposal() {
      return true;
    }

    public static long costBytes(Bytes command) {
      return NodeLimits.PROPOSAL_OVERHEAD_BYTES + command.length();
    }

    public Bytes command() {
      return command;
    }

    /** Returns the class of all commands that may share a batch with this one, or null for any. */
    public @Nullable CommandClass batchClass() {
      return batchClass;
    }

    /** From now on, sends this command only together with others of the same class. */
    public void batchWith(CommandClass commandClass) {
      batchClass = commandClass;
    }

    /** Returns the term in which the command was appended. Valid only after {@link #appended}. */
    public long term() {
      return term;
    }

    /** Returns the next proposal at the same index, from an earlier term. */
    public @Nullable Proposal next() {
      return next;
    }

    /**
     * Records the term in which the proposal was appended.
     *
     * @param others earlier proposals at the same index
     */
    public void appended(long newTerm, @Nullable Proposal others) {
      term = newTerm;
      next = others;
    }
  }

  /** A request to transfer leadership. Completes with the new leader. */
  public static final class TransferLeadership extends NodeRequest<Long> {
    private final long to;

    public TransferLeadership(long to, long deadlineNanos, Quota quota) {
      super(deadlineNanos, quota, 1);
      this.to = to;
    }

    public long to() {
      return to;
    }
  }

  /** A request for a membership change; completes with the new members when they are committed. */
  public static final class MemberChange extends NodeRequest<MembershipView> {
    private final UnaryOperator<MembershipTarget> change;

    public MemberChange(UnaryOperator<MembershipTarget> change, long deadlineNanos, Quota quota) {
      super(deadlineNanos, quota, 1);
      this.change = change;
    }

    public UnaryOperator<MembershipTarget> change() {
      return change;
    }
  }

  /** A change that is taken to the leader, on whichever member that is. */
  public static final class Change extends NodeRequest<MembershipView> {
    private final ChangeRequest change;
    private final ChangeOptions options;
    private final int levelMax;

    public Change(
        ChangeRequest change,
        ChangeOptions options,
        int levelMax,
        long deadlineNanos,
        Quota quota) {
      super(deadlineNanos, quota, 1);
      this.change = change;
      this.options = options;
      this.levelMax = levelMax;
    }

    public ChangeRequest change() {
      return change;
    }

    public ChangeOptions options() {
      return options;
    }

    /** Returns the {@link Upgrade#levelMax} of an upgrade, and otherwise 0. */
    public int levelMax() {
      return levelMax;
    }
  }

  /** A request to raise the cluster level; completes when the highest possible one is committed. */
  public static final class Upgrade extends NodeRequest<MembershipView> {
    private final int levelMax;

    public Upgrade(int levelMax, long deadlineNanos, Quota quota) {
      super(deadlineNanos, quota, 1);
      this.levelMax = levelMax;
    }

    /** Returns the highest level to raise the cluster to, or 0 if there is no limit. */
    public int levelMax() {
      return levelMax;
    }
  }

  /** A request to take a snapshot now; completes with the index of its last entry. */
  public static final class TakeSnapshot extends NodeRequest<Long> {
    public TakeSnapshot(long deadlineNanos, Quota quota) {
      super(deadlineNanos, quota, 1);
    }
  }

  /** A read from the state machine. */
  public static final class Query<T extends @Nullable Object> extends NodeRequest<T> {
    private final Consistency consistency;
    private final long requestedNanos;
    private final LongFunction<T> reader;

    /**
     * Creates a read.
     *
     * @param reader the query, which receives {@link dev.balsa.node.ReadResult#staleMillis}
     */
    public Query(
        Consistency consistency,
        LongFunction<T> reader,
        long requestedNanos,
        long deadlineNanos,
        Quota quota) {
      super(deadlineNanos, quota, 1);
      this.consistency = consistency;
      this.reader = reader;
      this.requestedNanos = requestedNanos;
    }

    public Consistency consistency() {
      return consistency;
    }

    /** Returns the time at which the client made the request. */
    public long requestedNanos() {
      return requestedNanos;
    }

    /** Runs the query and completes with its result or exception. */
    public void execute(long staleMillis) {
      release();
      try {
        complete(reader.apply(staleMillis));
      } catch (Throwable thrown) {
        completeExceptionally(thrown);
      }
    }
  }
}
