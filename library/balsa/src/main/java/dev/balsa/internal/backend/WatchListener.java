package dev.balsa.internal.backend;

import dev.balsa.kv.history.Change;
import java.util.List;

/**
 * Receives the events of a {@link Watch}, one call at a time and in revision order. Calls are made
 * on internal threads, so they must not block or run application code.
 */
public interface WatchListener {
  /**
   * Receives all changes of one or more consecutive revisions, each with its previous value.
   *
   * @return false to pause the watch until {@link Watch#resume}; a paused watch buffers nothing
   */
  boolean onChanges(List<Change> changes);

  /**
   * Reports that changes up to a revision may have been skipped, because they were compacted, a
   * revision exceeded {@link Backend#READ_BYTES_MAX}, or the cluster was restored. The watch
   * continues after that revision.
   */
  void onGap(long revision);

  /** Reports that the backend has stopped or the server has denied the watch. No calls follow. */
  void onFailure(RuntimeException failure);
}
