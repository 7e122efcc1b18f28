package dev.balsa.kv.watch;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import java.util.Set;

/**
 * A request to watch a range of keys, equivalent to etcd's {@code WatchCreateRequest}.
 *
 * @param keys the keys to watch
 * @param startRevision the first revision to send, which may be past or future; 0 for the next
 *     revision
 * @param watchId the watcher's ID within its stream, or 0 to let the stream choose one
 * @param options the filters and flags
 */
public record WatchRequest(KeyRange keys, long startRevision, long watchId, Set<Option> options) {
  /** The memory used by a watcher with a unique range, excluding the bytes of the range. */
  private static final int OVERHEAD_BYTES = 768;

  /** The filters and flags of etcd's request. */
  public enum Option {
    /** Filters out puts. */
    NO_PUT,
    /** Filters out deletions. */
    NO_DELETE,
    /** Requests the previous pair for each change; see {@link WatchResponse.Events#prevKv}. */
    PREV_KV,
    /** Requests a {@link WatchResponse.Progress} after each interval without events. */
    PROGRESS_NOTIFY,
    /** Allows the sink to pass the parts of a large revision to its client. */
    FRAGMENT
  }

  /** Copies the options. */
  public WatchRequest {
    options = Set.copyOf(options);
  }

  /** Returns a request for which the stream chooses the ID. */
  public static WatchRequest of(KeyRange keys, long startRevision, Option... options) {
    return new WatchRequest(keys, startRevision, 0, Set.of(options));
  }

  public boolean has(Option option) {
    return options.contains(option);
  }

  /**
   * Returns the memory that the watcher uses, in bytes. The range counts twice, because the index
   * may retain the equal range of an earlier watcher.
   */
  public long sizeBytes() {
    Bytes to = keys.to();
    return OVERHEAD_BYTES + 2L * (keys.from().length() + (to == null ? 0 : to.length()));
  }
}
