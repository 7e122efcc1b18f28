package dev.balsa.internal.locks;

import dev.balsa.codec.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.internal.requests.KeyHandle;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyValue;

/**
 * A number stored as text: a latch's count, a semaphore's permits, or a barrier's round.
 *
 * @param initial the value while the key does not exist; must not be negative
 */
record StoredNumber(RecipeContext context, Bytes key, long initial) {
  private static final Codec<Long> TEXT = Codec.text(Long.class);

  StoredNumber {
    check(key, initial);
  }

  private static void check(Bytes key, long number) {
    if (number < 0) {
      throw new IllegalArgumentException(key.utf8() + " must not be negative: " + number);
    }
  }

  static long of(KeyValue pair) {
    return KeyHandle.decode(TEXT, pair);
  }

  long in(StoreView view) {
    KeyValue pair = view.get(key);
    return pair == null ? initial : of(pair);
  }

  /** Writes the initial number unless the key exists. */
  void create() {
    if (context.view().get(key) == null) {
      new KeyHandle<>(context.requests(), key, TEXT).putIfAbsent(initial).await();
    }
  }

  /** Writes the initial number, retrying until the cluster responds or the deadline passes. */
  void create(Deadline deadline) throws InterruptedException {
    Retries.until(
        deadline,
        () -> {
          create();
          return true;
        });
  }

  void set(long number) {
    check(key, number);
    new KeyHandle<>(context.requests(), key, TEXT).put(number).await();
  }
}
