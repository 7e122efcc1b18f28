package dev.balsa.recipes;

import dev.balsa.Codec;
import dev.balsa.core.Bytes;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.member.Deadline;
import dev.balsa.recipes.holds.RecipeContext;
import dev.balsa.recipes.holds.Retries;
import dev.balsa.requests.KeyHandle;

/**
 * The count of a latch, the permits of a semaphore or the round of a barrier, as text under a key.
 *
 * @param initial applies while the key does not exist; from 0
 */
record StoredNumber(RecipeContext context, Bytes key, long initial) {
  private static final Codec<Long> TEXT = Codec.text(Long.class);

  StoredNumber {
    check(key, initial);
  }

  private static void check(Bytes key, long number) {
    if (number < 0) {
      throw new IllegalArgumentException(key.utf8() + " needs a number from 0, not " + number);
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

  /** The same, again and again until the cluster answers or the time is over. */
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
