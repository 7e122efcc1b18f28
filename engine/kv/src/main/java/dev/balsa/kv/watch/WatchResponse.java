package dev.balsa.kv.watch;

import dev.balsa.kv.Change;
import dev.balsa.kv.requests.KeyValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A message of a {@link WatchStream}. Immutable. */
public sealed interface WatchResponse {
  /** The id in a refusal, and in a progress notice for the whole stream. */
  long NO_WATCH_ID = -1;

  /** The watcher that the message is for, or {@link #NO_WATCH_ID}. */
  long watchId();

  /** The revision for the header of the message. */
  long revision();

  /**
   * The first message of a watcher. Without a start revision it gets all after {@code revision}.
   */
  record Created(long watchId, long revision) implements WatchResponse {}

  /** No watcher was created. The reason is in etcd's words if etcd has the same refusal. */
  record Refused(long revision, String reason) implements WatchResponse {
    @Override
    public long watchId() {
      return NO_WATCH_ID;
    }
  }

  /**
   * The changes of one or more whole revisions.
   *
   * @param revision the watcher now has all its changes up to this revision
   * @param changes at least one, in order; watchers of one range share the list
   * @param request the request that created the watcher
   */
  record Events(long watchId, long revision, List<Change> changes, WatchRequest request)
      implements WatchResponse {
    /**
     * etcd's {@code prev_kv} of one of the changes. Null if the request did not ask for it, if the
     * change created the key, or if the revision before the change is compacted.
     */
    public @Nullable KeyValue prevKv(Change change) {
      return request.has(WatchRequest.Option.PREV_KV) ? change.before() : null;
    }
  }

  /** The watcher, or every watcher of the stream, has all its changes up to {@code revision}. */
  record Progress(long watchId, long revision) implements WatchResponse {}

  /** The last message of a watcher that {@link WatchStream#cancel} has ended. */
  record Canceled(long watchId, long revision) implements WatchResponse {}

  /** The last message of a watcher that needs a revision below {@code compactRevision}. */
  record Compacted(long watchId, long revision, long compactRevision) implements WatchResponse {}
}
