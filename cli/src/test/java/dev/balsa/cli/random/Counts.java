package dev.balsa.cli.random;

import dev.balsa.cli.RangeDeletion;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.faults.history.CheckResult;
import dev.balsa.faults.workload.ClientThreads;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** Counts what a {@link RandomWorkload} completed, and the errors that it received. Thread-safe. */
public final class Counts {
  static final String EVENTS = "watch events";
  static final String RECOVERIES = "recoveries from a full store";

  /** Legal requests that a member may reject, in addition to those that exceed its capacity. */
  private static final List<String> EXPECTED_REJECTIONS =
      List.of(
          "required revision has been compacted",
          "response is too large",
          "request scans too many keys",
          RangeDeletion.WRITE_TOO_LARGE,
          "too many watchers");

  private static final int MAX_ERROR_LENGTH = 120;

  private final Map<String, Long> completed = new ConcurrentSkipListMap<>();
  private final Map<String, Long> errors = new ConcurrentSkipListMap<>();
  private final Map<String, Long> unexpected = new ConcurrentSkipListMap<>();

  Counts() {
    for (Kind kind : Kind.values()) {
      completed.put(kind.label(false), 0L);
      completed.put(kind.label(kind.hasJson()), 0L);
    }
    completed.put(EVENTS, 0L);
    completed.put(RECOVERIES, 0L);
  }

  /** Returns the number of successful steps by kind. */
  public Map<String, Long> completed() {
    return new TreeMap<>(completed);
  }

  /** Returns the number of failed steps by error. */
  public Map<String, Long> errors() {
    return new TreeMap<>(errors);
  }

  /** Checks that every kind has succeeded, and that faults and limits explain all errors. */
  CheckResult check() {
    List<String> violations = new ArrayList<>();
    unexpected.forEach((error, count) -> violations.add(count + " x " + error));
    completed.keySet().stream()
        .filter(this::isMissing)
        .forEach(label -> violations.add("none succeeded: " + label));
    long steps = completed.values().stream().mapToLong(count -> count).sum();
    return new CheckResult("requests", steps, "random requests and events", violations);
  }

  boolean isMissing(String label) {
    return completed.getOrDefault(label, 0L) == 0;
  }

  void add(String label, long count) {
    completed.merge(label, count, Long::sum);
  }

  void failed(String label, RuntimeException failure) {
    Status status = Status.fromThrowable(failure);
    String reason =
        switch (failure) {
          case ClientException e -> e.reason();
          case StatusRuntimeException _ -> String.valueOf(status.getDescription());
          default -> failure.toString();
        };
    String error = status.getCode() + " " + reason.replaceAll("\\b\\d[\\w.]*", "N");
    error = error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH));
    errors.merge(error, 1L, Long::sum);
    if (!isExpected(failure, status, reason)) {
      unexpected.merge(label + ": " + error, 1L, Long::sum);
    }
  }

  private static boolean isExpected(RuntimeException failure, Status status, String reason) {
    return switch (status.getCode()) {
      case RESOURCE_EXHAUSTED, UNAVAILABLE, DEADLINE_EXCEEDED -> true;
      default ->
          EXPECTED_REJECTIONS.stream().anyMatch(reason::contains)
              || ClientThreads.isExpectedRejection(reason)
              || (failure instanceof ClientException e && e.isTransient());
    };
  }
}
