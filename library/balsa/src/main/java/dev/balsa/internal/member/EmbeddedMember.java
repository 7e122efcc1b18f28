package dev.balsa.internal.member;

import dev.balsa.BalsaMember;
import dev.balsa.LocalMachine;
import dev.balsa.Machine;
import dev.balsa.Member;
import dev.balsa.MemberStatus;
import dev.balsa.core.Configuration;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.internal.BalsaInstance;
import dev.balsa.internal.duties.DutyProposer;
import dev.balsa.internal.duties.EarlierLeases;
import dev.balsa.internal.local.LocalBackend;
import dev.balsa.internal.local.LocalMachineRecipe;
import dev.balsa.internal.machine.MachineCommand;
import dev.balsa.internal.machine.MachineType;
import dev.balsa.internal.machine.MachineTypes;
import dev.balsa.internal.monitoring.MemberGauge;
import dev.balsa.internal.monitoring.MemberHealth;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.internal.requests.RequestObservers;
import dev.balsa.internal.running.Leadership;
import dev.balsa.internal.running.MembershipChanges;
import dev.balsa.internal.running.RunningMember;
import dev.balsa.internal.schema.SchemaAnnouncer;
import dev.balsa.internal.settings.MemberSettings;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.internal.threads.LeaderCallbacks;
import dev.balsa.internal.threads.RealThreads;
import dev.balsa.internal.threads.RetriedCode;
import dev.balsa.internal.threads.Termination;
import dev.balsa.kv.Store;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.log.backup.LogBackup;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.MemberId;
import dev.balsa.net.tcp.TcpTransport;
import dev.balsa.node.EntriesLostException;
import dev.balsa.node.NodeLimits;
import dev.balsa.node.NodeObserver;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.driver.Availability;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.node.sessions.SessionTicker;
import dev.balsa.node.sessions.Sessions;
import dev.balsa.recipes.Subscription;
import dev.balsa.telemetry.Metric;
import dev.balsa.telemetry.RequestObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An embedded member, with access to its components for the server and the test kit. */
public final class EmbeddedMember extends BalsaInstance implements BalsaMember {
  private static final long READY_POLL_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long DURABLE_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final MemberConfig cluster;
  private final RunningMember member;
  private final LeaderCallbacks leadership;
  private final LocalBackend backend;
  private final MembershipChanges changes;
  private final RequestObservers observers;
  private final Termination terminated = new Termination(requests.threads(), this::runOnNewThread);

  private EmbeddedMember(
      MemberConfig cluster,
      RunningMember member,
      Leadership leadership,
      RequestObservers observers,
      LocalBackend backend) {
    super(
        backend,
        cluster.part().namespace(),
        KeyLayout.inNamespace(
            cluster.part().namespace(), KeyLayout.leases(member.identity().memberId())),
        cluster.memberSettings().leaseSeconds(),
        cluster.member(MemberId.number(member.identity().memberId())).address());
    this.cluster = cluster;
    this.member = member;
    this.leadership = leadership.callbacks();
    this.backend = backend;
    this.changes = new MembershipChanges(member.node(), member.threads());
    this.observers = observers;
  }

  private static EmbeddedMember create(
      MemberConfig cluster,
      RunningMember member,
      Leadership leadership,
      RequestObservers observers) {
    var backend = new LocalBackend(member, cluster.memberSettings(), observers);
    return new EmbeddedMember(cluster, member, leadership, observers, backend).begin();
  }

  /**
   * Converts a linkage error caused by Netty to an exception that explains the fix.
   *
   * @throws LinkageError the given error, if it is unrelated to Netty
   */
  private static BalsaStartException explain(long member, LinkageError unusable) {
    String what = String.valueOf(unusable.getMessage());
    if (!what.contains("io/netty/") && !what.contains("io.netty.")) {
      throw unusable;
    }
    return new BalsaStartException(
        BalsaStartException.Kind.INCOMPATIBLE_DEPENDENCY,
        "Member "
            + member
            + " cannot start: Netty is missing or incompatible ("
            + what
            + "). Put the same version (4.1 or 4.2) of netty-handler and "
            + "netty-transport-classes-epoll on the class path. To give all Netty jars one version,"
            + " import io.netty:netty-bom in your build",
        unusable);
  }

  static EmbeddedMember start(MemberConfig cluster, long member) {
    RealThreads threads = RealThreads.forCaller();
    Leadership leadership = new Leadership(member, threads);
    RequestObservers observers = new RequestObservers(threads);
    MemberAssembly parts;
    try {
      rejectIfInterrupted(member, null);
      parts = MemberAssembly.start(cluster, member, leadership, observers);
    } catch (LinkageError unusable) {
      throw explain(member, unusable);
    } catch (BalsaStartException failed) {
      rejectIfInterrupted(member, failed);
      throw failed;
    }
    return create(cluster, parts, leadership, observers);
  }

  /**
   * Wraps a member that is already running, for the test kit.
   *
   * @param observed registers an observer, which must see all events of the node
   */
  public static EmbeddedMember on(
      MemberConfig cluster, RunningMember member, Consumer<NodeObserver> observed) {
    Leadership leadership =
        new Leadership(MemberId.number(member.identity().memberId()), member.threads());
    RequestObservers observers = new RequestObservers(member.threads());
    observed.accept(leadership);
    observed.accept(observers);
    return create(cluster, member, leadership, observers);
  }

  private EmbeddedMember begin() {
    watch();
    checkAvailability();
    DutyProposer.start(member, cluster.memberSettings());
    EarlierLeases.revoke(
        member, key(KeyLayout.leases(member.identity().memberId())), recipes.lease());
    SchemaAnnouncer.start(member, backend, cluster.part().machines());
    return this;
  }

  private void checkAvailability() {
    Availability availability = member.node().availability();
    String name = "balsa-" + self().id() + "-checks";
    SessionTicker ticker = member.threads().ticker(name, availability.intervalMillis());
    availability.check();
    ticker.start(availability::check);
    var _ = member.node().terminated().whenComplete((nothing, failure) -> ticker.stop());
  }

  /**
   * Fails early if the thread is interrupted, because an interrupt closes any file channel that the
   * thread uses and would make startup fail at an arbitrary point.
   */
  private static void rejectIfInterrupted(long member, @Nullable BalsaStartException failed) {
    if (Thread.currentThread().isInterrupted()) {
      throw new BalsaStartException(
          BalsaStartException.Kind.INTERRUPTED,
          "Member " + member + " was not started: the starting thread is interrupted",
          failed);
    }
  }

  /**
   * Completes {@link #terminated} when the member stops. A fenced member is closed, and a member
   * that has lost entries is prevented from running again.
   */
  private void watch() {
    CompletableFuture<@Nullable Void> fenced = member.fenced();
    var _ =
        CompletableFuture.allOf(
            fenced.whenCompleteAsync(
                (nothing, rejected) -> {
                  member.threads().start("balsa-close", this::close);
                  terminated.completeExceptionally(rejected);
                },
                this::runOnNewThread),
            member
                .node()
                .terminated()
                .whenCompleteAsync(
                    (nothing, failure) -> {
                      recipes.stop();
                      backend.stop();
                      leadership.stop(null);
                      observers.stop();
                      if (failure != null) {
                        // Creating a file may fail before the periodic check notices the cause.
                        member.checkDirectory();
                      }
                      if (fenced.isDone()) {
                        return; // the callback above reports the cause, and may not have run yet
                      }
                      if (failure == null) {
                        terminated.complete(null);
                      } else if (failure.getCause() instanceof EntriesLostException lost) {
                        member.entriesLost(lost);
                      } else {
                        terminated.completeExceptionally(explainStop(failure));
                      }
                    },
                    this::runOnNewThread));
  }

  private void runOnNewThread(Runnable task) {
    member.threads().start("balsa-termination", task);
  }

  /** Reports an old build in the same way, whether it is detected at startup or later. */
  private Throwable explainStop(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof UnsupportedFormatException) {
        String text = "Member " + self().id() + " has stopped: " + each.getMessage();
        return new BalsaStartException(BalsaStartException.Kind.UNSUPPORTED_FORMAT, text, each);
      }
    }
    return failure;
  }

  @Override
  public <C, R extends @Nullable Object, S, M extends Machine<C, R, S>>
      LocalMachine<M, C, R> machine(Class<M> type) {
    MachineType<C, R, S> found = MachineTypes.find(cluster.part().machines(), type);
    return new LocalMachineRecipe<>(requests, backend, member.machines(), found, type);
  }

  @Override
  protected @Nullable Throwable machineFailure(long index) {
    return member.machines().failure(index);
  }

  /**
   * Checks a client's command for a state machine before it is proposed. Never blocks. The futures
   * of accepted commands complete in call order, possibly on an internal thread.
   *
   * @return a future that fails with a {@code NotDone} exception if the state machine is unknown,
   *     any member could not decode the command, or the members' schemas cannot be read
   */
  public CompletableFuture<?> checkCommand(MachineCommand command) {
    return backend.commands().check(command);
  }

  @Override
  public Subscription onRaftLeader(LongConsumer callback) {
    RetriedCode.check();
    Objects.requireNonNull(callback, "callback");
    return leadership.onLeader(term -> {
      try {
        callback.accept(recipes.report(term));
      } catch (RuntimeException thrown) {
        // Closing rejects an acquisition before it stops these callbacks.
        if (!requests.state().isCausedByClose(thrown)) {
          throw thrown;
        }
      }
    });
  }

  @Override
  public Subscription onRaftFollower(LongConsumer callback) {
    RetriedCode.check();
    return leadership.onFollower(callback);
  }

  @Override
  public boolean waitUntilRaftLeader(Duration timeout) throws InterruptedException {
    RetriedCode.check();
    return recipes.report(leadership.await(timeout));
  }

  @Override
  protected boolean awaitReady(Duration timeout) throws InterruptedException {
    ApplicationThreads threads = member.threads();
    long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
    long deadlineNanos = threads.nanos() + timeoutNanos;
    // A read is repeated in case its message was lost, but an earlier one may still succeed.
    CompletableFuture<Object> ready = new CompletableFuture<>();
    for (long left = timeoutNanos; left > 0; left = deadlineNanos - threads.nanos()) {
      threads.await(
          member.node().read(Object::new).thenApply(ready::complete),
          Math.min(left, READY_POLL_NANOS));
      if (ready.isDone()) {
        return true;
      }
      if (member.node().status().phase() != NodeStatus.Phase.RUNNING) {
        return false;
      }
    }
    return false;
  }

  /** See {@link RunningMember#awaitedMembers}. */
  public List<Long> awaitedMembers() {
    return member.awaitedMembers();
  }

  @Override
  public boolean isRaftLeader() {
    return recipes.report(leadership.reportTerm() != 0);
  }

  @Override
  public Optional<Member> raftLeader() {
    long leader = MemberId.number(member.node().coreStatus().leader());
    return members().stream().filter(member -> member.id() == leader).findAny();
  }

  @Override
  public Member self() {
    return cluster.member(MemberId.number(member.identity().memberId()));
  }

  @Override
  public List<Member> members() {
    Configuration now = member.node().coreStatus().configuration().configuration();
    if (now.isNone()) {
      return cluster.members();
    }
    Map<Long, Member> members = new TreeMap<>();
    // A simulated cluster's first configuration has no addresses.
    for (Member each : cluster.members()) {
      if (now.members().stream().anyMatch(id -> MemberId.isSameNumber(id, each.id()))) {
        members.put(each.id(), each);
      }
    }
    // A member that is being replaced appears twice; the later incarnation wins.
    for (Configuration.Address each : now.addresses()) {
      long number = MemberId.number(each.member());
      members.put(number, Member.of(number, each.address()));
    }
    return List.copyOf(members.values());
  }

  @Override
  public List<Metric> metrics() {
    List<Metric> ofMember = MemberGauge.metrics(member, cluster.memberSettings().store());
    return Stream.concat(ofMember.stream(), super.metrics().stream()).toList();
  }

  /** Returns whether the data directory had no log entries and no known peers at startup. */
  public boolean startedBlank() {
    return member instanceof MemberAssembly assembly && assembly.startedBlank();
  }

  @Override
  public void addVoter(long id, String address) {
    changes.addVoter(Member.of(id, address));
  }

  @Override
  public void addLearner(long id, String address) {
    changes.addLearner(Member.of(id, address));
  }

  @Override
  public void removeMember(long id) {
    changes.remove(id);
  }

  @Override
  public void transferLeadership(long id) {
    changes.transferLeadership(id);
  }

  @Override
  public int upgrade() {
    return changes.upgrade();
  }

  @Override
  public void backUp(Path destination) throws IOException {
    RetriedCode.check();
    Objects.requireNonNull(destination, "destination");
    Path directory = cluster.directory();
    if (directory == null || !(member instanceof MemberAssembly)) {
      throw new UnsupportedOperationException("a simulated member has no files to back up");
    }
    // After a linearizable read, this member's log contains every write that has completed.
    requests.reading(() -> backend.query(Object::new)).about(() -> " (backup)").await();
    awaitDurable();
    Instant now = memberSettings().clock().instant().truncatedTo(ChronoUnit.SECONDS);
    LogBackup.create(directory, destination, now, cluster.part().build().highestLevel());
  }

  /** A leader can commit an entry that only its followers have written to disk. */
  private void awaitDurable() throws IOException {
    long deadlineNanos = requests.deadlineNanos();
    NodeStatus now = member.node().status();
    long index = now.lastIndex();
    while (now.durableIndex() < Math.min(index, now.lastIndex())) {
      if (requests.isOver(deadlineNanos) || Thread.currentThread().isInterrupted()) {
        throw new IOException("stopped waiting for the disk of member " + self().id());
      }
      LockSupport.parkNanos(DURABLE_POLL_NANOS);
      now = member.node().status();
    }
  }

  @Override
  public Subscription observe(RequestObserver observer) {
    RetriedCode.check();
    return observers.add(observer);
  }

  @Override
  public String clusterName() {
    return cluster.name();
  }

  /** See {@link MemberConfig#aliases}. */
  public List<Long> aliases() {
    return cluster.part().aliases();
  }

  public MemberSettings memberSettings() {
    return cluster.memberSettings();
  }

  @Override
  public MemberStatus status() {
    return MemberHealth.status(member, cluster.memberSettings());
  }

  /** Returns why the last snapshot failed, or null if it succeeded. */
  public @Nullable String snapshotProblem() {
    return member.machines().snapshotProblem();
  }

  public Identity identity() {
    return member.identity();
  }

  /** Returns the node. Its futures complete on the member's threads, which must not be blocked. */
  public RaftNode raftNode() {
    return member.node();
  }

  /** Returns the local state, which the caller must not modify. */
  public Store store() {
    return member.store();
  }

  /** Returns the session tables, for reading. */
  public Sessions sessions() {
    return member.sessions();
  }

  @Override
  public CompletableFuture<@Nullable Void> terminated() {
    return terminated.shared();
  }

  /** Returns whether this member has ever been connected to one with the given number. */
  public boolean hasMet(long number) {
    return member.hasMet(number);
  }

  public TcpTransport transport() {
    return member.transport();
  }

  @Override
  protected void closeCallbacks() {
    leadership.close(member.threads().nanos());
  }

  @Override
  protected void closeBackend() {
    backend.close();
    CompletableFuture<Boolean> closed = new CompletableFuture<>();
    Runnable close =
        () -> {
          try {
            member.close();
            observers.stop();
          } finally {
            closed.complete(true);
          }
        };
    try {
      member.closer().execute(close);
    } catch (OutOfMemoryError noThread) {
      close.run(); // Waiting would not help if the member's own threads are the ones that must end.
    }
    // The node transfers leadership, takes its last snapshot, and then waits for its threads.
    NodeLimits.Timeouts node = memberSettings().node().timeouts();
    long reserveMillis = node.transferTimeoutMillis() + 2L * node.closeTimeoutMillis();
    Deadline deadline = closeDeadline(Duration.ofMillis(reserveMillis));
    deadline.awaitUninterruptibly(closed);
    if (!closed.isDone() && deadline.hasExpired()) {
      String text = "member " + self().id() + " is stuck; its files close in the background";
      AsyncLogger.of(EmbeddedMember.class).log(System.Logger.Level.ERROR, text);
      AsyncLogger.flushBeforeExit();
    }
    // The thread that reports a stop may not have run yet.
    if (member.node().terminated().state() == Future.State.SUCCESS && !member.fenced().isDone()) {
      terminated.complete(null);
    }
  }
}
