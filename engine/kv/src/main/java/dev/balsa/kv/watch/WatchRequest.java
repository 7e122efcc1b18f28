package dev.balsa.kv.watch;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyRange;
import java.util.Set;

/**
 * Asks for the changes of some keys, as etcd's {@code WatchCreateRequest}.
 *
 * @param keys the keys to watch
 * @param startRevision the first revision to send, past or future; 0 for the next one
 * @param watchId the id of the watcher in its stream; with 0 the stream chooses one
 * @param options filters and flags
 */
public record WatchRequest(KeyRange keys, long startRevision, long watchId, Set<Option> options) {
  /** The memory of a watcher with a range of its own, beside the bytes of the range. */
  private static final int OVERHEAD_BYTES = 768;

  /** The filters and flags of etcd's request. */
  public enum Option {
    /** Leaves puts out. */
    NO_PUT,
    /** Leaves deletions out. */
    NO_DELETE,
    /** Asks for the pair before each change: {@link WatchResponse.Events#prevKv}. */
    PREV_KV,
    /** Asks for a {@link WatchResponse.Progress} after each interval without events. */
    PROGRESS_NOTIFY,
    /** Allows the sink to split a large revision. The hub never splits one. */
    FRAGMENT
  }

  /** Copies the options. */
  public WatchRequest {
    options = Set.copyOf(options);
  }

  /** A request whose stream chooses the id. */
  public static WatchRequest of(KeyRange keys, long startRevision, Option... options) {
    return new WatchRequest(keys, startRevision, 0, Set.of(options));
  }

  public boolean has(Option option) {
    return options.contains(option);
  }

  /** The bytes that the watcher counts against {@link WatchLimits#watcherBytesMax()}. */
  public long sizeBytes() {
    Bytes to = keys.to();
    return (long) OVERHEAD_BYTES + keys.from().length() + (to == null ? 0 : to.length());
  }
}
