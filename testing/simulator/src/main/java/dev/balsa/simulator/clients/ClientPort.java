package dev.balsa.simulator.clients;

import dev.balsa.core.Bytes;
import dev.balsa.node.RequestLifecycle;
import dev.balsa.node.RequestLifecycle.Outcome;
import dev.balsa.simulator.disk.SeededRandom;
import dev.balsa.simulator.machine.Incarnation;
import dev.balsa.simulator.machine.World;
import dev.balsa.simulator.marks.SimMarks;
import dev.balsa.simulator.plan.Plan;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The client port of one process: few workers for long bodies and long answers, little memory for
 * answers that wait for one, and a time after which a client is answered in any case. The shipped
 * {@link RequestLifecycle} decides which outcome a client gets.
 */
final class ClientPort {
  /** Receives the end of a request without an answer. */
  interface Ended {
    /**
     * Reports the outcome to the client.
     *
     * @param failure the error of the node, or null if the port gave up
     */
    void because(Outcome outcome, @Nullable Throwable failure);
  }

  private record Call<T>(RequestLifecycle lifecycle, Consumer<T> answered, Ended ended) {
    void giveUp() {
      end(lifecycle.giveUp(), null);
    }

    void fail(Throwable failure) {
      end(lifecycle.fail(failure), failure);
    }

    void answer(T answer) {
      if (lifecycle.answer()) {
        answered.accept(answer);
      }
    }

    private void end(@Nullable Outcome outcome, @Nullable Throwable failure) {
      if (outcome != null) {
        ended.because(outcome, failure);
      }
    }
  }

  private record Work(Call<?> call, Runnable done, Runnable dropped) {}

  private final World world;
  private final Incarnation process;
  private final SeededRandom random;
  private final Plan.Port limits;
  private final Queue<Work> waiting = new ArrayDeque<>();
  private int busy;
  private int answersBytes;
  private boolean closed;

  ClientPort(World world, Incarnation process, SeededRandom random) {
    this.world = world;
    this.process = process;
    this.random = random;
    this.limits = world.plan().workload().port();
  }

  /** The process is gone, and its clients see a connection that ends. */
  void close() {
    closed = true;
  }

  /** Takes in a command. */
  void write(Bytes command, Consumer<Bytes> answered, Ended ended) {
    Call<Bytes> call = call(answered, ended);
    if (isLong(command.length())) {
      work(new Work(call, () -> propose(call, command), () -> {}));
    } else {
      propose(call, command);
    }
  }

  private void propose(Call<Bytes> call, Bytes command) {
    if (!call.lifecycle.propose()) {
      world.mark(SimMarks.WORK_DROPPED);
      return;
    }
    CompletableFuture<Bytes> future = process.node().propose(command);
    process.asked();
    var unused =
        future.whenComplete((answer, failure) -> {
          if (failure != null) {
            call.fail(failure);
          } else if (call.lifecycle.isOpen()) {
            call.lifecycle.applied();
            answer(call, answer, answer.length());
          }
        });
  }

  /** Takes in a read, which changes nothing. */
  <T> void read(
      Supplier<CompletableFuture<T>> query, Sized<T> size, Consumer<T> answered, Ended ended) {
    Call<T> call = call(answered, ended);
    CompletableFuture<T> future = query.get();
    process.asked();
    var unused =
        future.whenComplete((answer, failure) -> {
          if (failure != null) {
            call.fail(failure);
          } else {
            answer(call, answer, size.bytes(answer));
          }
        });
  }

  /** How long an answer is. */
  interface Sized<T> {
    int bytes(T answer);
  }

  private <T> Call<T> call(Consumer<T> answered, Ended ended) {
    Call<T> call = new Call<>(new RequestLifecycle(), answered, ended);
    if (!limits.isIdle()) {
      later(limits.timeoutNanos(), () -> expire(call));
    }
    return call;
  }

  private boolean isLong(int bytes) {
    return !limits.isIdle() && bytes >= limits.longBytes();
  }

  private <T> void answer(Call<T> call, T answer, int bytes) {
    if (!isLong(bytes)) {
      call.answer(answer);
    } else if (answersBytes + bytes > limits.answersBytesMax()) {
      world.mark(SimMarks.NO_ROOM_FOR_ANSWER);
      call.giveUp();
    } else {
      answersBytes += bytes;
      Runnable giveBack = () -> answersBytes -= bytes;
      Runnable write =
          () -> {
            giveBack.run();
            call.answer(answer);
          };
      work(new Work(call, write, giveBack));
    }
  }

  private void expire(Call<?> call) {
    Outcome outcome = call.lifecycle.giveUp();
    if (outcome != null) {
      world.mark(
          switch (outcome) {
            case NOT_DONE -> SimMarks.EXPIRED_BEFORE_PROPOSAL;
            case UNKNOWN -> SimMarks.EXPIRED_AFTER_PROPOSAL;
            case DONE -> SimMarks.EXPIRED_AFTER_APPLIED;
          });
      call.ended.because(outcome, null);
    }
  }

  private void work(Work work) {
    waiting.add(work);
    next();
  }

  private void next() {
    while (busy < limits.workers() && !waiting.isEmpty()) {
      Work work = waiting.remove();
      if (work.call.lifecycle.isOpen()) {
        busy++;
        later(random.pause(limits.workNanos()), () -> end(work));
      } else {
        world.mark(SimMarks.WORK_DROPPED);
        work.dropped.run();
      }
    }
  }

  private void end(Work work) {
    busy--;
    work.done.run();
    next();
  }

  /** The threads of a port stand still when its process does. */
  private void later(long nanos, Runnable action) {
    world.at(
        world.nowNanos() + nanos,
        () -> {
          long goesOn = process.machine().pausedUntilNanos();
          if (closed) {
            return;
          }
          if (goesOn > world.nowNanos()) {
            later(goesOn - world.nowNanos(), action);
          } else {
            action.run();
          }
        });
  }
}
