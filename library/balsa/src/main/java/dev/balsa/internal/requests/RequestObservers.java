package dev.balsa.internal.requests;

import dev.balsa.core.Bytes;
import dev.balsa.core.Effect;
import dev.balsa.core.Entry;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.CallbackList;
import dev.balsa.internal.threads.NonBlocking;
import dev.balsa.kv.Commands;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.log.AsyncLogger;
import dev.balsa.log.Completions;
import dev.balsa.node.NanoClock;
import dev.balsa.node.NodeEvent;
import dev.balsa.node.NodeObserver;
import dev.balsa.node.sessions.ClientSession;
import dev.balsa.recipes.Subscription;
import dev.balsa.telemetry.RequestObserver;
import dev.balsa.telemetry.RequestObserver.Observation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports the progress of requests to a member's {@link RequestObserver}s. Adds no overhead if
 * there are no observers. Thread-safe.
 */
public final class RequestObservers implements NodeObserver {
  private static final System.Logger LOG = AsyncLogger.of(RequestObservers.class);

  private final NanoClock clock;
  private final CallbackList<RequestObserver> observers;
  private final AtomicBoolean logged = new AtomicBoolean();

  /**
   * The in-flight writes by entry payload, which the session ID and sequence number make unique.
   */
  private final Map<Bytes, List<Observation>> writes = new ConcurrentHashMap<>();

  /** The commit times of entries that have not been applied yet, by commit index. */
  private final NavigableMap<Long, Long> commitNanos = new ConcurrentSkipListMap<>();

  public RequestObservers(ApplicationThreads threads) {
    this.clock = threads;
    this.observers = new CallbackList<>(threads);
  }

  /** Adds an observer for subsequent requests. */
  public Subscription add(RequestObserver observer) {
    return observers.add(Objects.requireNonNull(observer, "observer"));
  }

  /** Removes all observers, because the member or client has stopped, and waits for their calls. */
  public void stop() {
    observers.close();
  }

  /** Starts an observed read. */
  public <T extends @Nullable Object> CompletableFuture<T> read(
      Supplier<CompletableFuture<T>> read) {
    return observe("Read", read);
  }

  /** Starts an observed request of which only the beginning and the end are known. */
  public <T extends @Nullable Object> CompletableFuture<T> observe(
      String operation, Supplier<CompletableFuture<T>> request) {
    if (observers.isEmpty()) {
      return request.get();
    }
    List<Observation> observations = begin(operation);
    return request.get().whenComplete((response, failure) -> ended(observations, failure));
  }

  /** Reports a request that failed before it was sent. */
  public void rejected(String operation, Throwable failure) {
    ended(begin(operation), failure);
  }

  /** Returns the name under which a write is reported. */
  public static String operation(Request request) {
    return request.getClass().getSimpleName().replace("Request", "");
  }

  /** Starts an observed write to the store. */
  public CompletableFuture<Bytes> write(ClientSession session, Request request, Bytes command) {
    if (observers.isEmpty()) {
      return session.propose(command);
    }
    List<Observation> observations = begin(operation(request));
    return propose(session, command, observations)
        .whenComplete(
            (result, failure) -> ended(observations, result == null ? failure : rejection(result)));
  }

  /** Starts an observed command for an application state machine. */
  public CompletableFuture<Bytes> command(ClientSession session, Bytes command) {
    if (observers.isEmpty()) {
      return session.propose(command);
    }
    List<Observation> observations = begin("Command");
    return propose(session, command, observations)
        .whenComplete((result, failure) -> ended(observations, failure));
  }

  private CompletableFuture<Bytes> propose(
      ClientSession session, Bytes command, List<Observation> observations) {
    List<Bytes> payloads = new CopyOnWriteArrayList<>();
    return session
        .propose(
            command,
            payload -> {
              payloads.add(payload);
              writes.put(payload, observations);
              notifyEach(observations, Observation::sent);
            })
        .whenComplete((result, failure) -> payloads.forEach(writes::remove));
  }

  private static @Nullable KvException rejection(Bytes result) {
    return Commands.decodeResponse(result) instanceof ErrorResponse rejected
        ? new KvException(rejected.error())
        : null;
  }

  @Override
  public void on(NodeEvent event) {
    if (observers.isEmpty() && writes.isEmpty()) {
      return;
    }
    if (event instanceof NodeEvent.TurnEnded turn && !writes.isEmpty()) {
      for (Effect effect : turn.effects()) {
        if (effect instanceof Effect.Commit commit) {
          commitNanos.put(commit.index(), clock.nanos());
        }
      }
    } else if (event instanceof NodeEvent.Applied applied) {
      applied(applied.entry());
    }
  }

  private void applied(Entry entry) {
    commitNanos.headMap(entry.index()).clear();
    List<Observation> observations = writes.isEmpty() ? null : writes.get(entry.payload());
    if (observations != null) {
      // The entry may be applied before the turn that committed it is reported.
      Map.Entry<Long, Long> commit = commitNanos.ceilingEntry(entry.index());
      long sinceNanos = commit == null ? 0 : clock.nanos() - commit.getValue();
      notifyEach(observations, each -> each.applied(entry.index(), sinceNanos));
    }
  }

  private List<Observation> begin(String operation) {
    List<Observation> observations = new ArrayList<>();
    notifyEach(
        observers.all(),
        each -> each.invoke(observer -> observations.add(observer.begin(operation))));
    return observations;
  }

  private void ended(List<Observation> observations, @Nullable Throwable failure) {
    RequestFailedException reported = failure == null ? null : toReport(failure);
    notifyEach(observations, each -> each.ended(reported));
  }

  private static RequestFailedException toReport(Throwable failure) {
    Throwable cause = Completions.cause(failure);
    return cause instanceof RuntimeException
            && Failures.convert(cause) instanceof RequestFailedException converted
        ? converted
        : new UnknownOutcomeException(failure.toString(), cause);
  }

  private <T> void notifyEach(List<T> receivers, Consumer<T> news) {
    for (T receiver : receivers) {
      try {
        NonBlocking.run("a request observer", () -> news.accept(receiver));
      } catch (Throwable thrown) {
        if (!logged.getAndSet(true)) {
          LOG.log(
              System.Logger.Level.WARNING,
              "a request observer failed; further failures will not be logged",
              thrown);
        }
      }
    }
  }
}
