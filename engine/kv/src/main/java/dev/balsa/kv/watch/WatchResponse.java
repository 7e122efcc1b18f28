package dev.balsa.kv.watch;

import dev.balsa.kv.history.Change;
import dev.balsa.kv.requests.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A message of a {@link WatchStream}. Immutable. */
public sealed interface WatchResponse {
  /** The ID used in rejections and in stream-wide progress notifications. */
  long NO_WATCH_ID = -1;

  /** Returns the ID of the watcher that this message is for, or {@link #NO_WATCH_ID}. */
  long watchId();

  /** Returns the revision for the message header. */
  long revision();

  /**
   * The first message for a watcher. A watcher without a start revision receives all changes after
   * {@code revision}.
   */
  record Created(long watchId, long revision) implements WatchResponse {}

  /**
   * Reports that no watcher was created. The reason uses etcd's text if etcd has the same error.
   */
  record Rejected(long revision, String reason) implements WatchResponse {
    @Override
    public long watchId() {
      return NO_WATCH_ID;
    }
  }

  /**
   * The changes of one or more whole revisions, or a part of one revision.
   *
   * @param revision the revision up to which the watcher has received all its changes, once the
   *     last part has been sent
   * @param changes the changes, in order; empty only in a last part. Watchers of the same range
   *     share the list. Previous pairs may lack their values unless the request asks for them
   * @param request the request that created the watcher
   * @param partial whether the revision continues in the stream's next events, unless the watcher
   *     ends first; see {@link WatchSink#acceptsParts}
   * @param replayed whether the first change is older than the watcher
   */
  record Events(
      long watchId,
      long revision,
      List<Change> changes,
      WatchRequest request,
      boolean partial,
      boolean replayed)
      implements WatchResponse {
    /**
     * Returns etcd's {@code prev_kv} for one of the changes, or null if it was not requested, the
     * change created the key, or the preceding revision is compacted.
     */
    public @Nullable KeyValue prevKv(Change change) {
      return request.has(WatchRequest.Option.PREV_KV) ? change.before() : null;
    }
  }

  /**
   * Reports that the watcher, or every watcher of the stream, has received all its changes up to
   * {@code revision}.
   */
  record Progress(long watchId, long revision) implements WatchResponse {}

  /** The last message for a watcher that was canceled by {@link WatchStream#cancel}. */
  record Canceled(long watchId, long revision) implements WatchResponse {}

  /** The last message for a watcher that needs a revision below {@code compactRevision}. */
  record Compacted(long watchId, long revision, long compactRevision) implements WatchResponse {}
}
