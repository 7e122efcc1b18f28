package dev.balsa.node.turns;

import dev.balsa.core.Effect;
import dev.balsa.log.AsyncLogger;
import dev.balsa.node.DivergedException;
import dev.balsa.node.EntriesLostException;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.RemovedException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Whether a node runs, and why it stopped. A stopped node never runs again. Safe for use by many
 * threads.
 */
public final class Lifecycle {
  private static final System.Logger LOGGER = AsyncLogger.of(Lifecycle.class);

  /** The value for a stop without an error. */
  private static final Object ON_PURPOSE = new Object();

  private final long member;
  private final Observers observers;

  /**
   * Null while the node runs; then the exception that ended it, or {@link #ON_PURPOSE}. It is the
   * exception itself, without a wrapper, because a node that is out of memory must be able to end.
   */
  private final AtomicReference<@Nullable Object> ending = new AtomicReference<>();

  /** Set once, before the node is used by more than one thread. */
  private List<AgentRunner> runners = List.of();

  /** Creates the state of a running node. */
  public Lifecycle(long member, Observers observers) {
    this.member = member;
    this.observers = observers;
  }

  /** Sets the runners to wake when the node ends, so that they close their agents. */
  public void wakes(List<AgentRunner> newRunners) {
    runners = List.copyOf(newRunners);
  }

  /** Whether the node runs. */
  public boolean isRunning() {
    return ending.get() == null;
  }

  public NodeStatus.Phase phase() {
    return switch (ending.get()) {
      case null -> NodeStatus.Phase.RUNNING;
      case RemovedException removed -> NodeStatus.Phase.REMOVED;
      case Throwable cause -> NodeStatus.Phase.FAILED;
      default -> NodeStatus.Phase.STOPPED;
    };
  }

  /** The exception that ended the node; null if it runs or was stopped on purpose. */
  public @Nullable Throwable failure() {
    return ending.get() instanceof Throwable cause ? cause : null;
  }

  /** Why the node refuses requests, as a text for clients. */
  public String reason() {
    Throwable cause = failure();
    if (cause instanceof RemovedException) {
      return String.valueOf(cause.getMessage());
    }
    return cause == null
        ? "member " + member + " was stopped"
        : "member " + member + " failed: " + cause;
  }

  /** Stops on purpose. */
  public void stop() {
    end(ON_PURPOSE);
  }

  /** Stops because of an error. Only the first call counts and is reported. */
  public void fail(Throwable cause) {
    if (end(cause)) {
      String message = "member " + member + " failed and stops: " + cause;
      // A stack trace does not help to find a broken disk or a different state.
      if (cause instanceof UncheckedIOException
          || cause instanceof DivergedException
          || cause instanceof EntriesLostException) {
        LOGGER.log(System.Logger.Level.ERROR, message);
      } else {
        LOGGER.log(System.Logger.Level.ERROR, message, cause);
      }
      observers.failed(cause);
    }
  }

  /** Stops because the cluster has removed this member. */
  public void removed(long index) {
    RemovedException cause = new RemovedException(member, index);
    if (end(cause)) {
      LOGGER.log(System.Logger.Level.WARNING, cause.getMessage());
      observers.failed(cause);
    }
  }

  /** Stops because this member has lost entries that it had acknowledged. */
  public void entriesLost(Effect.EntriesLost lost) {
    fail(new EntriesLostException(member, lost.matchIndex(), lost.leader()));
  }

  private boolean end(Object how) {
    boolean first = ending.compareAndSet(null, how);
    for (int i = 0; i < runners.size(); i++) {
      runners.get(i).wake();
    }
    return first;
  }
}
