package dev.balsa.server;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.ConfigurationAt;
import dev.balsa.core.CoreStatus;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.core.MembershipTarget;
import dev.balsa.core.RoleName;
import dev.balsa.kv.Store;
import dev.balsa.node.Counter;
import dev.balsa.node.MembershipView;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.timing.NodeTimings;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.error.ApiException;
import dev.balsa.server.rpc.Replica;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Phaser;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A member that applies at once, or fails, or never answers, as a test wants it. */
public final class FakeReplica implements Replica {
  private static final int LONG = 64 << 10;

  public final Store store = new Store();
  private final BlockingQueue<CompletableFuture<?>> unanswered = new LinkedBlockingQueue<>();
  private final Phaser gate = new Phaser(1);
  private final Semaphore held = new Semaphore(0);
  private long index;
  private volatile @Nullable String holding;
  private volatile Throwable failure;
  private volatile boolean silent;
  private volatile long leader = 1;
  private volatile boolean witness;
  volatile Configuration configuration = new Configuration(List.of(1L));
  volatile long configurationIndex;

  /** Whether it starts with an empty log and cannot catch up, so that linearizable reads fail. */
  volatile boolean newcomer;

  /** From now on every request fails so; null for none. */
  public void fail(Throwable with) {
    failure = with;
  }

  /** From now on nothing is answered. */
  public void fallSilent() {
    silent = true;
  }

  /** From now on a thread that proposes a long command with a text in it is held there. */
  void hold(String text) {
    holding = text;
  }

  boolean holds() {
    return holding != null;
  }

  /** Waits until so many threads have come to be held. */
  void awaitHeld(int threads) throws InterruptedException {
    held.acquire(threads);
  }

  /** Lets all go on that are held, and holds no more. */
  void release() {
    holding = null;
    gate.arrive();
  }

  /** Waits for a request that the silence leaves without an answer, and leaves the answer open. */
  public CompletableFuture<?> awaitUnanswered() throws InterruptedException {
    return unanswered.take();
  }

  /** From now on it says that it keeps no state. */
  void witness() {
    witness = true;
  }

  void loseLeader() {
    leader = 0;
  }

  @Override
  public CompletableFuture<Bytes> propose(Bytes command) {
    int phase = gate.getPhase();
    String text = holding;
    if (text != null && command.length() > LONG && command.utf8().contains(text)) {
      held.release();
      gate.awaitAdvance(phase);
    }
    return answer(() -> apply(command));
  }

  private synchronized Bytes apply(Bytes command) {
    return store.apply(new Entry(++index, 3, EntryKind.COMMAND, command));
  }

  @Override
  public <T> CompletableFuture<T> read(Supplier<T> query) {
    return newcomer
        ? CompletableFuture.failedFuture(new ApiException(ApiError.NO_LEADER))
        : answer(query);
  }

  @Override
  public <T> CompletableFuture<T> readLocal(Supplier<T> query) {
    return answer(query);
  }

  private <T> CompletableFuture<T> answer(Supplier<T> query) {
    if (silent) {
      CompletableFuture<T> open = new CompletableFuture<>();
      unanswered.add(open);
      return open;
    }
    Throwable with = failure;
    return with != null
        ? CompletableFuture.failedFuture(with)
        : CompletableFuture.completedFuture(query.get());
  }

  @Override
  public CompletableFuture<MembershipView> changeMembers(UnaryOperator<MembershipTarget> change) {
    return CompletableFuture.failedFuture(new UnsupportedOperationException("a fake has no peers"));
  }

  @Override
  public CompletableFuture<Long> transferLeadership(long to) {
    return CompletableFuture.failedFuture(new UnsupportedOperationException("a fake has no peers"));
  }

  @Override
  public CompletableFuture<Long> takeSnapshot() {
    return CompletableFuture.completedFuture(store.appliedIndex());
  }

  @Override
  public long count(Counter counter) {
    return counter == Counter.APPLIED ? store.appliedIndex() : 0;
  }

  @Override
  public NodeStatus status() {
    long applied = store.appliedIndex();
    CoreStatus core =
        new CoreStatus(
            leader == 1 ? RoleName.LEADER : RoleName.FOLLOWER,
            3,
            leader,
            leader,
            newcomer ? applied : applied + 7,
            applied + 6,
            applied + 5,
            0,
            new ConfigurationAt(configurationIndex, configuration),
            true,
            false,
            List.of());
    return new NodeStatus(
        1, NodeStatus.Phase.RUNNING, core, applied, 250, Map.of(), Map.of(), 0, witness);
  }

  @Override
  public int electionTimeoutMillis() {
    return 20;
  }

  @Override
  public NodeTimings timings() {
    return new NodeTimings();
  }
}
