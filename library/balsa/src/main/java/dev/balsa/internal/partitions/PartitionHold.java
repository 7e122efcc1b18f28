package dev.balsa.internal.partitions;

import dev.balsa.internal.holds.GrantedLease;
import dev.balsa.internal.holds.KeyCache;
import dev.balsa.internal.holds.LeasedKey;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.KeyValue;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The hold on a partition. An instance regains a partition by writing its key again, so the token
 * is the key's latest revision. Thread-safe.
 */
final class PartitionHold extends LeasedKey {
  final int partition;
  private final long createRevision;

  /** Completes when the application has closed this hold, or with true if it is lost. */
  final CompletableFuture<Boolean> gone = new CompletableFuture<>();

  PartitionHold(KeyCache cache, GrantedLease lease, int partition, KeyValue written) {
    super(cache, lease, written.key(), written.modRevision(), new Signal());
    this.partition = partition;
    this.createRevision = written.createRevision();
    whenLost(() -> gone.complete(true));
  }

  @Override
  protected long createRevision() {
    return createRevision;
  }

  @Override
  protected List<Compare> conditions() {
    return List.of(Compare.unchanged(key(), token()));
  }

  @Override
  public void close() {
    try {
      super.close();
    } finally {
      // Only now, because regaining the key before its deletion would look like a loss.
      if (!isOpen()) {
        gone.complete(false);
      }
    }
  }
}
