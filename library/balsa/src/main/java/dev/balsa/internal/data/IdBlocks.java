package dev.balsa.internal.data;

import dev.balsa.core.Bytes;
import dev.balsa.internal.requests.ContentionBackoff;
import dev.balsa.internal.requests.StoreRequests;
import dev.balsa.recipes.DistributedCounter;
import dev.balsa.recipes.IdGenerator;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Implements {@link IdGenerator}. */
public final class IdBlocks implements IdGenerator {
  /** How many numbers a member fetches at once. */
  public static final int BLOCK = 1000;

  /** A block of reserved IDs. {@code end} is exclusive, and {@code next} may exceed it. */
  private record Block(AtomicLong next, long end) {}

  private final StoreRequests requests;
  private final DistributedCounter last;
  private final Bytes key;
  private final AtomicReference<Block> block =
      new AtomicReference<>(new Block(new AtomicLong(), 0));

  public IdBlocks(StoreRequests requests, Bytes key) {
    this.requests = requests;
    this.key = key;
    this.last = new CounterRecipe(requests, key);
  }

  @Override
  public long next() {
    while (true) {
      Block present = block.get();
      long id = present.next().getAndIncrement();
      if (id < present.end()) {
        return id;
      }
      fetch(present);
    }
  }

  private void fetch(Block used) {
    try (ContentionBackoff.Permit turn = requests.turn(key)) {
      turn.begins(0);
      if (block.get().end() != used.end()) {
        return;
      }
      long end = last.add(BLOCK) + 1;
      Block fetched = new Block(new AtomicLong(end - BLOCK), end);
      // If two blocks were fetched concurrently, discard the lower one so that IDs keep increasing.
      block.accumulateAndGet(fetched, (now, next) -> next.end() > now.end() ? next : now);
    }
  }
}
