package dev.balsa.kv;

import dev.balsa.kv.codec.Command;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/**
 * Limits the keys that one request may visit and the size of its response. Both are counted during
 * execution, so an oversized request is rejected before it consumes excessive time or memory. Each
 * request has a separate budget. Not thread-safe.
 */
public final class RequestBudget {
  /** The number of visited keys between cancellation checks. */
  static final int KEYS_PER_CANCELLATION_CHECK = 1024;

  /** Comparing this many bytes of a value counts as visiting one more key. */
  static final int COMPARED_BYTES_PER_KEY = 1024;

  private final long visitedKeysMax;
  private final long responseBytesMax;
  private final BooleanSupplier isCanceled;
  private long visitedKeys;
  private long responseBytes;
  private long nextCancellationCheck = KEYS_PER_CANCELLATION_CHECK;

  /**
   * Creates an unused budget.
   *
   * @param visitedKeysMax see {@link StoreLimits#visitedKeysMax()}
   * @param responseBytesMax see {@link StoreLimits#responseBytesMax()}
   * @param isCanceled returns whether the request has completed or been canceled; polled every
   *     1,024 keys. If it returns true, execution stops with a {@link CancellationException}
   */
  public RequestBudget(long visitedKeysMax, long responseBytesMax, BooleanSupplier isCanceled) {
    this.visitedKeysMax = visitedKeysMax;
    this.responseBytesMax = responseBytesMax;
    this.isCanceled = isCanceled;
  }

  /** Returns the budget of a command, which is the same on every member. */
  static RequestBudget of(Command command) {
    long responseBytesMax =
        command.waiterId() != 0
            ? Long.MAX_VALUE
            : Math.min(command.responseBytesMax(), StoreLimits.RESPONSE_BYTES_MAX);
    return new RequestBudget(command.visitedKeysMax(), responseBytesMax, () -> false);
  }

  /** Returns a budget without limits. */
  public static RequestBudget unlimited() {
    return new RequestBudget(Long.MAX_VALUE, Long.MAX_VALUE, () -> false);
  }

  /**
   * Counts a visited key.
   *
   * @throws KvException if the limit is exceeded
   * @throws CancellationException if the request was canceled
   */
  void visit() {
    visit(1);
  }

  /** Counts a visited pair whose value is compared. */
  void visitAndCompareValue(KeyValue pair) {
    visit(1 + pair.valueLength() / COMPARED_BYTES_PER_KEY);
  }

  void visit(long keys) {
    visitedKeys += keys;
    if (visitedKeys > visitedKeysMax) {
      throw new KvException(KvError.TOO_MANY_KEYS);
    }
    if (visitedKeys >= nextCancellationCheck) {
      nextCancellationCheck = visitedKeys + KEYS_PER_CANCELLATION_CHECK;
      if (isCanceled.getAsBoolean()) {
        throw new CancellationException("the request was canceled or has already completed");
      }
    }
  }

  /**
   * Counts a pair toward the response size.
   *
   * @throws KvException if the response becomes too large
   */
  void addToResponse(KeyValue pair) {
    addToResponse(pair, false);
  }

  void addToResponse(KeyValue pair, boolean keyOnly) {
    responseBytes += pair.sizeBytes() - (keyOnly ? pair.valueLength() : 0);
    checkResponseSize(responseBytes);
  }

  long responseBytes() {
    return responseBytes;
  }

  /**
   * Checks that the given number of additional pairs can fit in the response.
   *
   * @throws KvException if the response would be too large even with the smallest pairs
   */
  void expectPairs(int pairs) {
    checkResponseSize(responseBytes + (long) pairs * KeyValue.OVERHEAD_BYTES);
  }

  private void checkResponseSize(long bytes) {
    if (bytes > responseBytesMax) {
      throw new KvException(KvError.RESPONSE_TOO_LARGE);
    }
  }
}
