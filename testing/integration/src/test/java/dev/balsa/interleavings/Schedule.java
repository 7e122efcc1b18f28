package dev.balsa.interleavings;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BooleanSupplier;
import java.util.function.IntUnaryOperator;

/**
 * One execution of a scenario, in which only one thread runs at a time. The code that {@link
 * SteppingClassLoader} has rewritten calls the static methods in place of the JDK's.
 *
 * <p>A parked thread never wakes up spuriously, and the scheduler advances the clock only when all
 * threads are blocked. A lost wake-up is therefore a deadlock, or a late event.
 */
public final class Schedule {
  private static final int STEPS_MAX = 10_000;
  private static final long NEVER = Long.MAX_VALUE / 2;

  private static Schedule current;

  private final class Task {
    final int number = tasks.size();
    final Semaphore turn = new Semaphore(0);
    final Thread thread;
    BooleanSupplier canRun = () -> false;
    long timeoutNanos = NEVER;
    boolean hasPermit;
    boolean isVirtual;

    Task(Runnable body) {
      thread = Thread.ofVirtual().unstarted(() -> run(this, body));
      tasks.add(this);
    }
  }

  private record Step(Task task, String site) {}

  private final IntUnaryOperator choices;
  private final List<Task> tasks = new ArrayList<>();
  private final IdentityHashMap<Object, Task> owners = new IdentityHashMap<>(4);
  private final List<Step> steps = new ArrayList<>();
  private final CompletableFuture<String> ended = new CompletableFuture<>();
  private Task running;
  private int alive;
  private int preemptionsLeft;
  private long nowNanos;
  private Object result;

  /** Creates an execution whose choices return a number below their argument. */
  Schedule(int preemptionsMax, IntUnaryOperator choices) {
    this.preemptionsLeft = preemptionsMax;
    this.choices = choices;
  }

  /** Returns the scenario's result once all threads have ended, or the reason why they did not. */
  String run(Callable<?> scenario) {
    current = this;
    running = new Task(() -> result = call(scenario));
    start(running.thread);
    running.turn.release();
    return ended.join();
  }

  private void run(Task task, Runnable body) {
    task.turn.acquireUninterruptibly();
    try {
      body.run();
    } catch (Throwable thrown) {
      ended.complete(thrown.toString());
      return;
    }
    task.canRun = () -> false;
    if (--alive == 0) {
      ended.complete(String.valueOf(result));
    } else {
      runAnother();
    }
  }

  private static Object call(Callable<?> task) {
    try {
      return task.call();
    } catch (Exception e) {
      throw new AssertionError(e);
    }
  }

  /** Returns one line for each stretch in which a thread ran. */
  String trace() {
    StringBuilder text = new StringBuilder();
    int last = -1;
    for (Step step : steps) {
      text.append(step.task.number == last ? " " : "\nthread " + step.task.number + ": ");
      text.append(step.site);
      last = step.task.number;
    }
    return text.toString();
  }

  private List<Task> runnable() {
    List<Task> found = new ArrayList<>(tasks.size());
    for (Task task : tasks) {
      if (task.canRun.getAsBoolean()) {
        found.add(task);
      }
    }
    return found;
  }

  private void runAnother() {
    if (runnable().isEmpty()) {
      nowNanos = tasks.stream().mapToLong(task -> task.timeoutNanos).min().orElseThrow();
    }
    if (nowNanos == NEVER) {
      ended.complete("deadlock");
      return;
    }
    List<Task> runnable = runnable();
    resume(runnable.get(choices.applyAsInt(runnable.size())));
  }

  private void resume(Task next) {
    running = next;
    next.turn.release();
  }

  private void preempt(String site) {
    Task self = running;
    if (steps.size() > STEPS_MAX) {
      ended.complete("livelock");
      self.turn.acquireUninterruptibly();
    }
    if (preemptionsLeft > 0) {
      List<Task> others = runnable();
      others.remove(self);
      int choice = choices.applyAsInt(1 + others.size());
      if (choice > 0) {
        preemptionsLeft--;
        resume(others.get(choice - 1));
        self.turn.acquireUninterruptibly();
      }
    }
    steps.add(new Step(self, site));
  }

  private Task task(Thread thread) {
    return tasks.stream().filter(task -> task.thread.equals(thread)).findAny().orElseThrow();
  }

  /** Runs the first task on this thread and each other on a new one, and returns their results. */
  public static List<Object> concurrently(Callable<?> first, Callable<?>... others) {
    List<CompletableFuture<Object>> futures = new ArrayList<>();
    for (Callable<?> other : others) {
      CompletableFuture<Object> future = new CompletableFuture<>();
      futures.add(future);
      fork(() -> future.complete(call(other)));
    }
    List<Object> results = new ArrayList<>();
    results.add(call(first));
    for (CompletableFuture<Object> future : futures) {
      await(future::isDone);
      results.add(future.resultNow());
    }
    return results;
  }

  /** Starts a thread. */
  public static Thread fork(Runnable body) {
    Thread thread = current.new Task(body).thread;
    start(thread);
    return thread;
  }

  /** Blocks until a condition holds. It runs on any thread, and must not call rewritten code. */
  public static void await(BooleanSupplier condition) {
    await(condition, NEVER);
  }

  /** Blocks until a condition holds or the time has passed, and returns whether it holds. */
  public static boolean await(BooleanSupplier condition, long nanos) {
    if (!condition.getAsBoolean()) {
      Task self = current.running;
      self.timeoutNanos = nanos < NEVER - nanos() ? nanos() + nanos : NEVER;
      self.canRun = () -> condition.getAsBoolean() || nanos() >= self.timeoutNanos;
      pause();
      self.canRun = () -> true;
      self.timeoutNanos = NEVER;
    }
    return condition.getAsBoolean();
  }

  /** Lets any thread run next, which does not count as a preemption. */
  public static void pause() {
    Task self = current.running;
    current.runAnother();
    self.turn.acquireUninterruptibly();
  }

  public static long nanos() {
    return current.nowNanos;
  }

  public static long advance(long nanos) {
    current.nowNanos += nanos;
    return nanos();
  }

  /** Sets what {@link Thread#isVirtual} returns for this thread. It is false initially. */
  public static void setVirtual(boolean isVirtual) {
    current.running.isVirtual = isVirtual;
  }

  // The remaining methods are for rewritten code.

  public static void step(String site) {
    current.preempt(site);
  }

  /** Precedes an access to a plain field, which is assumed to be guarded if a monitor is held. */
  public static void plainStep(String site) {
    if (!current.owners.containsValue(current.running)) {
      current.preempt(site);
    }
  }

  public static void lock(Object monitor) {
    Schedule all = current;
    Task self = all.running;
    await(() -> all.owners.getOrDefault(monitor, self).equals(self));
    if (all.owners.put(monitor, self) != null) {
      throw new UnsupportedOperationException("reentrant monitors are not modeled");
    }
  }

  public static void unlock(Object monitor) {
    current.owners.remove(monitor);
  }

  public static void parkNanos(Object blocker, long nanos) {
    parkNanos(nanos);
  }

  public static void parkNanos(long nanos) {
    Task self = current.running;
    await(() -> self.hasPermit, nanos);
    self.hasPermit = false;
  }

  public static void unpark(Thread thread) {
    current.task(thread).hasPermit = true;
  }

  public static Thread newThread(ThreadFactory factory, Runnable body) {
    return current.new Task(body).thread;
  }

  public static void start(Thread thread) {
    current.task(thread).canRun = () -> true;
    current.alive++;
    thread.start();
  }

  public static boolean isVirtual(Thread thread) {
    return current.task(thread).isVirtual;
  }

  public static void execute(Executor executor, Runnable task) {
    if (executor instanceof ThreadPoolExecutor) {
      fork(task);
    } else {
      executor.execute(task);
    }
  }
}
