package dev.balsa.internal.backend;

import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the changes that a watch receives in several parts. Not thread-safe. */
public final class RevisionParts {
  private List<Change> changes = new ArrayList<>();
  private long sizeBytes;

  /** Adds a part, and returns whether the total is within {@link Backend#READ_BYTES_MAX}. */
  public boolean add(List<Change> part) {
    changes.addAll(part);
    part.forEach(change -> sizeBytes += sizeBytes(change.before()) + sizeBytes(change.after()));
    return sizeBytes <= Backend.READ_BYTES_MAX;
  }

  private static long sizeBytes(@Nullable KeyValue pair) {
    return pair == null ? 0 : pair.sizeBytes();
  }

  /** Removes and returns the changes before the last revision, which may be incomplete. */
  public List<Change> takeEarlierRevisions() {
    if (changes.isEmpty() || changes.getFirst().revision() == changes.getLast().revision()) {
      return List.of();
    }
    List<Change> all = take();
    long last = all.getLast().revision();
    add(all.stream().filter(change -> change.revision() == last).toList());
    return all.stream().filter(change -> change.revision() < last).toList();
  }

  /** Removes and returns the collected changes. */
  public List<Change> take() {
    List<Change> taken = changes;
    changes = new ArrayList<>();
    sizeBytes = 0;
    return taken;
  }
}
