package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.codec.Command;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.responses.PairList;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.UnaryOperator;

/**
 * Limits the keys that one request may visit, the size of its response, and the memory of its
 * changes. They are counted during execution, so an oversized request is rejected before it
 * consumes excessive time or memory. Each request has a separate budget. Not thread-safe.
 */
public final class RequestBudget {
  /** The number of visited keys between cancellation checks. */
  static final int KEYS_PER_CANCELLATION_CHECK = 1024;

  /** Comparing this many bytes of a value counts as visiting one more key. */
  static final int COMPARED_BYTES_PER_KEY = 1024;

  /** The size of a response up to which its values are loaded before it is returned. */
  static final int LOADED_BYTES_MAX = 256 << 10;

  /** The memory of a change in the history and in the trees, without its key and value. */
  private static final int CHANGE_BYTES = 400;

  private static final int COPIES_PER_KEY = 3;

  /**
   * The changes and returned pairs that never exceed the memory quota, so that any key can be
   * written, deleted and taken. A transaction may read a key before and after it changes it.
   */
  private static final int SINGLE_KEY_ITEMS = 3;

  private final long visitedKeysMax;
  private final long responseBytesMax;
  private final BooleanSupplier isCanceled;
  private long memoryQuotaBytes = Long.MAX_VALUE;
  private long loadedBytesMax = Long.MAX_VALUE;
  private LongConsumer beforeHolding = bytes -> {};
  private long deferredBytes;
  private long heldBytes;
  private long heldItems;
  private long visitedKeys;
  private long polls;
  private boolean isOfCommand;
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
  static RequestBudget of(Command command, StoreView before) {
    long responseBytesMax =
        command.waiterId() != 0
            ? Long.MAX_VALUE
            : Math.min(command.responseBytesMax(), StoreLimits.RESPONSE_BYTES_MAX);
    var budget = new RequestBudget(command.visitedKeysMax(), responseBytesMax, () -> false);
    budget.isOfCommand = true;
    budget.memoryQuotaBytes =
        Math.min(command.memoryQuotaBytes(), before.control().memoryQuotaBytes());
    return command.waiterId() != 0 ? budget.deferringValues(bytes -> {}) : budget;
  }

  /**
   * Lets the lists of a response above 256 KiB load each value from its table whenever it is
   * accessed, so that the response needs memory only for its keys.
   *
   * @param listener receives each new {@link #heldBytes}, before any of the values are loaded. It
   *     may throw an exception to stop the request
   * @return this budget
   */
  public RequestBudget deferringValues(LongConsumer listener) {
    loadedBytesMax = LOADED_BYTES_MAX;
    beforeHolding = listener;
    return this;
  }

  /** Returns the size of the largest value that the response loads on access, or 0 if none. */
  public long deferredBytes() {
    return deferredBytes;
  }

  /** Returns the memory that the request keeps, as if it shared none with the store, in bytes. */
  public long heldBytes() {
    return heldBytes;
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
      checkCanceled();
    }
  }

  /** Counts work that was charged in advance toward the next cancellation check. */
  void poll() {
    if (++polls % KEYS_PER_CANCELLATION_CHECK == 0) {
      checkCanceled();
    }
  }

  private void checkCanceled() {
    if (isCanceled.getAsBoolean()) {
      throw new CancellationException("the request was canceled or has already completed");
    }
  }

  /**
   * Counts a pair toward the response size.
   *
   * @throws KvException if the response becomes too large
   */
  void addToResponse(KeyValue pair) {
    responseBytes += pair.sizeBytes();
    checkResponseSize(responseBytes);
    hold(pair.sizeBytes());
  }

  /** Like {@link #addToResponse}, for a pair of a list that {@link #build} completes. */
  void addToList(KeyValue pair, boolean keyOnly) {
    long keyBytes = pair.sizeBytes() - pair.valueLength();
    long bytes = keyOnly ? keyBytes : pair.sizeBytes();
    responseBytes += bytes;
    checkResponseSize(responseBytes);
    hold(defersValues() ? keyBytes : bytes);
  }

  boolean isOfCommand() {
    return isOfCommand;
  }

  boolean defersValues() {
    return responseBytes > loadedBytesMax;
  }

  PairList build(
      PairList.Builder pairs, boolean keysOnly, boolean reversed, UnaryOperator<KeyValue> loader) {
    if (keysOnly || !defersValues()) {
      return pairs.build(keysOnly, reversed, loader);
    }
    PairList list = pairs.buildDeferred(reversed, loader);
    deferredBytes = Math.max(deferredBytes, PairList.deferredBytes(list));
    return list;
  }

  /** See {@link StoreLimits#memoryQuotaBytes()}. */
  long memoryQuotaBytes() {
    return memoryQuotaBytes;
  }

  /** Returns what changes count toward the memory quota, without their values. */
  static long changeBytes(long changes, long keyBytes) {
    return changes * CHANGE_BYTES + COPIES_PER_KEY * keyBytes;
  }

  /** Counts a put, or a deletion with a value length of 0, toward the memory quota. */
  void change(Bytes key, int valueLength) {
    hold(changeBytes(1, key.length()) + valueLength);
  }

  /** Rejects a command early if it cannot make this many changes even with the smallest keys. */
  void expectChanges(long changes) {
    checkMemory(heldItems + changes, heldBytes + changeBytes(changes, 0));
  }

  /**
   * Counts a pair or change that a command keeps on the heap until it completes.
   *
   * @throws KvException if the memory quota is exceeded
   */
  void hold(long bytes) {
    heldBytes += bytes;
    checkMemory(++heldItems, heldBytes);
  }

  private void checkMemory(long items, long bytes) {
    if (bytes > memoryQuotaBytes && items > SINGLE_KEY_ITEMS) {
      throw new KvException(KvError.WRITE_TOO_LARGE);
    }
    beforeHolding.accept(bytes);
  }

  long responseBytes() {
    return responseBytes;
  }

  /**
   * Checks that the given number of additional pairs can fit in the response.
   *
   * @throws KvException if the response would be too large even with the smallest pairs
   */
  void expectPairs(int pairs, long dataBytes) {
    checkResponseSize(responseBytes + (long) pairs * KeyValue.OVERHEAD_BYTES);
    checkMemory(heldItems + pairs, heldBytes + dataBytes + (long) pairs * KeyValue.OVERHEAD_BYTES);
  }

  private void checkResponseSize(long bytes) {
    if (bytes > responseBytesMax) {
      throw new KvException(KvError.RESPONSE_TOO_LARGE);
    }
  }
}
