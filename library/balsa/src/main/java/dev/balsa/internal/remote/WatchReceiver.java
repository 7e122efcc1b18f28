package dev.balsa.internal.remote;

import dev.balsa.kv.history.Change;
import java.util.List;

/**
 * Receives the messages of a watch stream, one call at a time and in order. No method blocks. The
 * transport may call them on any thread, but must not hold a lock that its own methods acquire.
 */
public interface WatchReceiver {
  /** Reports that the server accepted the oldest unanswered request to create a watcher. */
  void onCreated(long watchId, long revision);

  /**
   * Reports that the server rejected the oldest unanswered request to create a watcher, with a
   * message that has both {@code created} and {@code canceled} set.
   */
  void onRejected(String reason);

  /**
   * Receives the events of one message, each with its {@code prev_kv} if the server sent one.
   *
   * @param fragment whether the last revision continues in the watcher's next message
   */
  void onChanges(long watchId, List<Change> changes, boolean fragment);

  /** Reports that a watcher has received all its changes up to a revision. */
  void onProgress(long watchId, long revision);

  /**
   * Reports that a watcher has ended.
   *
   * @param compactRevision the oldest revision that can be watched, if the watcher needs an older
   *     one; otherwise 0
   */
  void onCanceled(long watchId, long compactRevision, String reason);

  /**
   * Reports that the stream has ended. No calls follow.
   *
   * @param failure a {@link TransportException} or a {@link dev.balsa.kv.requests.KvException}
   */
  void onClosed(RuntimeException failure);
}
