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

  /** A block of reserved IDs. {@code end} is exclusive, and {@code next} may exceed it. */
  private record Block(AtomicLong next, long end) {}

  private final Requests requests;
  private final Bytes key;
  private final AtomicReference<Block> block =
      new AtomicReference<>(new Block(new AtomicLong(), 0));

  public IdBlocks(Requests requests, Bytes key) {
    this.requests = requests;
    this.key = key;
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

  @Override
  public void clear() {
    new CounterRecipe(requests, key).clear();
    block.set(new Block(new AtomicLong(), 0));
  }

  private void fetch(Block used) {
    ContentionBackoff.Permit permit = requests.acquirePermit(key);
    try (permit) {
      if (block.get().end() != used.end()) {
        return;
      }
      // Unlike other writes, this one is allowed in a transaction: a retry only skips IDs.
      var reservation = requests.write(new AddRequest(key, BLOCK), AddResponse.class);
      long end = requests.result(reservation::send).await().sum() + 1;
      block.set(new Block(new AtomicLong(end - BLOCK), end));
    }
  }

  @Override
  public String toString() {
    return "ID generator " + key.utf8();
  }
}
