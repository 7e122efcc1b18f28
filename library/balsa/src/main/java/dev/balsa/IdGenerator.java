package dev.balsa;

import dev.balsa.core.Bytes;
import dev.balsa.requests.ContentionBackoff;
import dev.balsa.requests.StoreRequests;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Gives numbers that are unique in the cluster for ever, from 1, and that rise on each member. It
 * lives under the key that is its name. Safe for use by many threads.
 *
 * <p>A member fetches {@value #BLOCK} numbers at once, so most calls send no request. Numbers that
 * a member has not used when it ends are never used.
 */
public final class IdGenerator {
  /** How many numbers a member fetches at once. */
  public static final int BLOCK = 1000;

  /** A block of reserved IDs. {@code end} is exclusive, and {@code next} may exceed it. */
  private record Block(AtomicLong next, long end) {}

  private final StoreRequests requests;
  private final ReplicatedCounter last;
  private final Bytes key;
  private final AtomicReference<Block> block =
      new AtomicReference<>(new Block(new AtomicLong(), 0));

  IdGenerator(StoreRequests requests, Bytes key) {
    this.requests = requests;
    this.key = key;
    this.last = new ReplicatedCounter(requests, key);
  }

  /** The next number; errors as in {@link Replicated}. */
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
