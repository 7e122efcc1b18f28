package dev.balsa.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.agents.ApplierMessage;
import dev.balsa.node.agents.NodeRequest.Proposal;
import dev.balsa.node.agents.NodeRequest.Query;
import dev.balsa.node.agents.Quota;
import dev.balsa.node.driver.OpenRequests;
import dev.balsa.testing.Await;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Factories and assertions for requests. */
public final class Requests {
  private static final Quota PLENTY = new Quota(Long.MAX_VALUE);

  private Requests() {}

  /** Returns an empty request table whose IDs start at 1. */
  public static OpenRequests table(
      NodeSettings settings, Transport transport, List<ApplierMessage> toApplier) {
    return new OpenRequests(
        settings,
        transport,
        new AtomicLong(1)::getAndIncrement,
        new ListMachine(),
        new MembershipView(settings.configuration(), 0, true),
        toApplier);
  }

  /** Returns a proposal with the given deadline. */
  public static Proposal proposal(String command, long deadlineNanos) {
    return new Proposal(Bytes.utf8(command), deadlineNanos, PLENTY);
  }

  /** Returns a proposal without a deadline. */
  public static Proposal proposal(String command) {
    return proposal(command, Long.MAX_VALUE);
  }

  /** Returns a read whose result is the given text. */
  public static Query<String> query(String response, long deadlineNanos) {
    return query(Consistency.LINEARIZABLE, () -> response, deadlineNanos);
  }

  /** Returns a read that runs the given query. */
  public static <T> Query<T> query(Consistency consistency, Supplier<T> question) {
    return query(consistency, question, Long.MAX_VALUE);
  }

  private static <T> Query<T> query(
      Consistency consistency, Supplier<T> question, long deadlineNanos) {
    return new Query<>(consistency, stale -> question.get(), 0, deadlineNanos, PLENTY);
  }

  /** Returns a read without a deadline. */
  public static Query<String> query(String response) {
    return query(response, Long.MAX_VALUE);
  }

  /** Returns the result of a request without blocking, which would hang a single-threaded test. */
  public static <T> T resultOf(CompletableFuture<T> request) {
    assertThat(request).isDone();
    return request.join();
  }

  public static void assertNotDone(CompletableFuture<?> request, NotDone.Reason reason) {
    assertThat(request).isDone();
    assertThat(Await.failure(request))
        .isInstanceOfSatisfying(
            NotDone.class, cause -> assertThat(cause.reason()).isEqualTo(reason));
  }

  public static void assertUnknown(CompletableFuture<?> request) {
    assertThat(request).isDone();
    assertThat(Await.failure(request)).isInstanceOf(Unknown.class);
  }

  public static void assertResult(CompletableFuture<Bytes> request, String response) {
    assertThat(request).isCompletedWithValue(Bytes.utf8(response));
  }
}
