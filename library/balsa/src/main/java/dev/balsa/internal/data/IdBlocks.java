package dev.balsa.internal.data;

import dev.balsa.core.Bytes;
import dev.balsa.internal.requests.ContentionBackoff;
import dev.balsa.internal.requests.Requests;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.responses.AddResponse;
import dev.balsa.recipes.IdGenerator;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Implements {@link IdGenerator}. */
public final class IdBlocks implements IdGenerator {
  /** The number of IDs that are reserved at a time. */
  public static final int BLOCK = 1000;

  /**
   * The revision from which a block is derived from the revision of its reservation. A restore sets
   * the counter back, but takes a far higher revision from the clock. The counter would need this
   * many reservations to reach such a block, so instances that use only the counter never collide.
   */
  private static final long CLOCK_REVISION_MIN = 100_000_000_000L;

  /**
   * A block of reserved IDs. {@code end} is exclusive, and {@code next} may exceed it.
   *
   * @param restores identifies the cluster that has reserved the block
   */
  private record Block(AtomicLong next, long end, int restores) {}

  private static Block none() {
    return new Block(new AtomicLong(), 0, 0);
  }

  private final Requests requests;
  private final Bytes key;
  private final AtomicReference<Block> block = new AtomicReference<>(none());

  public IdBlocks(Requests requests, Bytes key) {
    this.requests = requests;
    this.key = key;
  }

  @Override
  public long next() {
    while (true) {
      Block present = block.get();
      long id = present.next().getAndIncrement();
      if (id < present.end() && present.restores() == requests.backend().restores()) {
        return id;
      }
      fetch(present);
    }
  }

  @Override
  public void clear() {
    new CounterRecipe(requests, key).clear();
    block.set(none());
  }

  private void fetch(Block used) {
    ContentionBackoff.Permit permit = requests.acquirePermit(key).await();
    try (permit) {
      if (!block.get().equals(used)) {
        return;
      }
      // Unlike other writes, this one is allowed in a transaction: a retry only skips IDs.
      var reservation = requests.write(new AddRequest(key, BLOCK), AddResponse.class);
      int restores = requests.backend().restores();
      long end = lastId(requests.result(reservation::send).await()) + 1;
      block.set(new Block(new AtomicLong(end - BLOCK), end, restores));
    }
  }

  private static long lastId(AddResponse reservation) {
    long revision = reservation.revision();
    return revision < CLOCK_REVISION_MIN || revision >= Long.MAX_VALUE / BLOCK
        ? reservation.sum()
        : Math.max(reservation.sum(), revision * BLOCK);
  }

  @Override
  public String toString() {
    return "ID generator " + key.utf8();
  }
}
