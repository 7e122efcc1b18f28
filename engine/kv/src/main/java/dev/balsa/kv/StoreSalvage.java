package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.table.TableSettings;
import dev.balsa.log.files.CorruptFileException;
import dev.balsa.log.files.StateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Copies what can be read of a store with damaged tables: its current pairs, leases, users and
 * roles, but not its history. A pair is copied only if it is certain to be current.
 */
public final class StoreSalvage {
  private static final Comparator<KeyValue> BY_ADDRESS =
      Comparator.comparingLong(KeyValue::modRevision).thenComparingInt(KeyValue::sub);

  /**
   * What was not copied.
   *
   * @param keys the keys whose value is unreadable, or that may have been changed or deleted since
   *     their last readable value, in order
   * @param ranges the ranges in which further keys may be missing, whose names are unknown
   */
  public record Losses(List<Bytes> keys, List<KeyRange> ranges) {}

  private final StoreView view;
  private final long batchBytesMax;
  private final Set<Bytes> lostKeys = new TreeSet<>();
  private final Set<KeyRange> lostRanges = new LinkedHashSet<>();

  /*
   * Tables are ordered by key, but a builder needs the order of revisions. Each scan of the keys
   * therefore selects the oldest remaining pairs that fit into a batch.
   */
  private final NavigableSet<KeyValue> batch = new TreeSet<>(BY_ADDRESS);
  private long batchBytes;
  private @Nullable KeyValue batchStart;
  private @Nullable KeyValue batchEnd;

  private StoreSalvage(StoreView view, long batchBytesMax) {
    this.view = view;
    this.batchBytesMax = batchBytesMax;
  }

  /**
   * Restores a store without reading its tables. A command that needs an unreadable part throws
   * {@link CorruptFileException} and changes nothing. The store must not be frozen.
   */
  public static void restore(
      Store store, InputStream snapshot, StateFiles files, TableSettings settings)
      throws IOException {
    store.publish(Snapshot.read(snapshot, files, settings, history -> {}, /* isDamaged= */ true));
  }

  /**
   * Copies a view to an empty builder, and compacts that at the view's revision.
   *
   * @param batchBytesMax the memory for sorting keys; less memory needs more scans
   */
  public static Losses copy(StoreView view, StoreBuilder to, long batchBytesMax)
      throws IOException {
    StoreSalvage salvage = new StoreSalvage(view, batchBytesMax);
    do {
      salvage.copyBatch(to);
    } while (salvage.batchEnd != null);
    view.leases().all().forEach(lease -> to.lease(lease.id(), lease.ttlSeconds()));
    to.auth(view.auth());
    to.compact(view.revision());
    return new Losses(List.copyOf(salvage.lostKeys), List.copyOf(salvage.lostRanges));
  }

  private void copyBatch(StoreBuilder to) throws IOException {
    batchStart = batchEnd;
    batchEnd = null;
    view.tree().scanReadable(this::select, lostKeys::add, lostRanges::add);
    for (KeyValue pair : batch) {
      KeyValue loaded;
      try {
        loaded = view.load(pair);
      } catch (CorruptFileException unreadable) {
        lostKeys.add(pair.copyOfKey());
        continue;
      }
      to.put(loaded);
    }
    batch.clear();
    batchBytes = 0;
  }

  private void select(KeyValue pair) {
    if ((batchStart == null || BY_ADDRESS.compare(pair, batchStart) >= 0)
        && (batchEnd == null || BY_ADDRESS.compare(pair, batchEnd) < 0)
        && batch.add(pair)) {
      batchBytes += pair.sizeBytes() - pair.valueLength();
    }
    while (batchBytes > batchBytesMax && batch.size() > 1) {
      KeyValue newest = batch.removeLast();
      batchBytes -= newest.sizeBytes() - newest.valueLength();
      batchEnd = newest;
    }
  }
}
