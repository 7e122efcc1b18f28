package dev.balsa.node.driver;

import dev.balsa.log.AsyncLogger;
import dev.balsa.log.segments.SegmentedLog;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.agents.AgentRunner;
import dev.balsa.node.agents.NodeContext;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Closes a node's transport and log after its last agent, and reports the outcome. Thread-safe. */
final class Termination {
  private static final System.Logger LOGGER = AsyncLogger.of(RaftNode.class);

  private final NodeSettings settings;
  private final SegmentedLog log;
  private final NodeContext context;
  private final AtomicInteger running = new AtomicInteger();
  private final CompletableFuture<@Nullable Void> future = new CompletableFuture<>();

  Termination(NodeSettings settings, SegmentedLog log, NodeContext context) {
    this.settings = settings;
    this.log = log;
    this.context = context;
  }

  /** See {@link RaftNode#terminated}. */
  CompletableFuture<@Nullable Void> future() {
    return future;
  }

  /** Counts an agent, before any agent runs, and returns the action to run once it is closed. */
  Runnable register() {
    running.incrementAndGet();
    return this::agentClosed;
  }

  private void agentClosed() {
    if (running.decrementAndGet() > 0) {
      return;
    }
    closeOwned("transport", context.transport());
    closeOwned("log", log);
    Throwable failure = context.lifecycle().failure();
    if (failure == null) {
      future.complete(null);
    } else {
      future.completeExceptionally(failure);
    }
  }

  /** Terminates without waiting for the stuck threads, which keep the log open. */
  void abandon(List<AgentRunner> runners, Applier applier, ConsensusLoop consensus) {
    String stuck =
        runners.stream()
            .filter(AgentRunner::isAlive)
            .map(AgentRunner::describeLocation)
            .collect(Collectors.joining(", "));
    IllegalStateException cause =
        new IllegalStateException(
            "member %s did not stop within %s ms: %s"
                .formatted(
                    settings.member(), settings.limits().timeouts().closeTimeoutMillis(), stuck));
    LOGGER.log(System.Logger.Level.ERROR, cause.getMessage());
    // The applier's thread may be the stuck one, so fail its requests from this thread.
    applier.abandon();
    consensus.abandon();
    context.transport().close();
    future.completeExceptionally(cause);
  }

  private void closeOwned(String what, AutoCloseable owned) {
    try {
      owned.close();
    } catch (Exception e) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "failed to close the " + what + " of member " + settings.member(),
          e);
    }
  }
}
