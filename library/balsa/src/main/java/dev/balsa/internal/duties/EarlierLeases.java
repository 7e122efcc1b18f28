package dev.balsa.internal.duties;

import dev.balsa.core.Bytes;
import dev.balsa.internal.holds.SharedLease;
import dev.balsa.internal.running.RunningMember;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.log.statefiles.CorruptFileException;
import dev.balsa.log.statefiles.DeletedFileException;
import dev.balsa.node.NodeStatus;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Revokes the leases of a member's previous processes, so that waiters do not have to wait for them
 * to expire. The new process holds the lock on the data directory, which proves that the previous
 * one has exited.
 */
public final class EarlierLeases {
  private static final long REPLAY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private EarlierLeases() {}

  /**
   * Revokes the leases in the background. Sends no request if there are none: a process uses a
   * lease only after applying its key, so the key is in the local log. Only a leader that crashed
   * just after that may lack it, and its lease is left to expire.
   *
   * @param prefix the prefix of the keys that record the member's leases
   */
  public static void revoke(RunningMember member, Bytes prefix, SharedLease current) {
    long lastIndex = member.node().status().core().lastIndex();
    if (lastIndex == 0) {
      return;
    }
    ApplicationThreads threads = member.threads();
    threads.start(
        "balsa-earlier-leases",
        () -> {
          try {
            while (!current.isStopped() && isReplaying(member.node().status(), lastIndex)) {
              threads.await(new CompletableFuture<>(), REPLAY_POLL_NANOS);
            }
            RangeRequest leases = RangeRequest.prefix(prefix);
            for (KeyValue pair : member.store().read(view -> view.range(leases)).kvs()) {
              current.revokeEarlier(pair.lease());
            }
          } catch (InterruptedException | CorruptFileException | DeletedFileException unknown) {
            // The leases are left to expire.
          }
        });
  }

  private static boolean isReplaying(NodeStatus status, long lastIndex) {
    return status.appliedIndex() < Math.min(lastIndex, status.core().lastIndex());
  }
}
