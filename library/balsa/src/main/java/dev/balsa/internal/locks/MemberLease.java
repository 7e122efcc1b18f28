package dev.balsa.internal.locks;

import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.internal.backend.Failures;
import dev.balsa.internal.requests.PendingResult;
import dev.balsa.internal.requests.Requests;
import dev.balsa.internal.threads.ApplicationThreads;
import dev.balsa.internal.threads.Deadline;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.DeleteRangeResponse;
import dev.balsa.kv.responses.LeaseGrantResponse;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.kv.responses.RevisionResponse;
import dev.balsa.log.AsyncLogger;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.driver.RaftNode;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The lease shared by all holds of a member. It is granted when a recipe first needs it, and again
 * after a loss. Thread-safe.
 */
public final class MemberLease {
  /*
   * Each lease has the key /lease/MEMBER/LEASE, so that the member can find it after a restart. The
   * new process holds the lock on the data directory, which proves that the previous one has
   * exited. It can therefore revoke the old lease, and waiters do not have to wait for it to
   * expire.
   */

  private static final System.Logger LOGGER = AsyncLogger.of(MemberLease.class);
  private static final long REVOKE_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
  private static final long REPLAY_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final String STOPPED = "the member has stopped";

  private final Requests requests;
  private final ApplicationThreads threads;
  private final Bytes prefix;
  private final int ttlSeconds;
  private @Nullable CompletableFuture<GrantedLease> granting;
  private volatile @Nullable GrantedLease granted;
  private volatile long newestId;
  private volatile boolean isClosing;
  private volatile boolean isStopped;

  /** Creates the lease without sending a request. Its key is stored under the given prefix. */
  public MemberLease(Requests requests, Bytes prefix, int ttlSeconds) {
    this.requests = requests;
    this.threads = requests.threads();
    this.prefix = prefix;
    this.ttlSeconds = ttlSeconds;
  }

  /**
   * Returns a valid lease, requesting a new one if necessary.
   *
   * @throws RequestFailedException if the cluster does not respond
   */
  GrantedLease get() {
    GrantedLease present = granted;
    if (isClosing && !isStopped) {
      throw new RejectedException(RejectedException.Reason.CLOSED, "the member is closing");
    }
    return present != null && present.isValid()
        ? present
        : requests.result(() -> successor(present)).await();
  }

  private synchronized CompletableFuture<GrantedLease> successor(@Nullable GrantedLease lost) {
    if (isStopped) {
      throw new RejectedException(RejectedException.Reason.CLOSED, STOPPED);
    }
    if (granting == null || (granting.isDone() && Objects.equals(granted, lost))) {
      CompletableFuture<GrantedLease> next = new CompletableFuture<>();
      granting = next;
      // A virtual thread could miss renewals while the application keeps all carrier threads busy.
      threads.start("balsa-lease", () -> run(next));
    }
    return granting;
  }

  private void run(CompletableFuture<GrantedLease> result) {
    GrantedLease lease;
    try {
      lease = grant();
    } catch (RuntimeException failure) {
      result.completeExceptionally(failure);
      return;
    }
    granted = lease;
    if (isStopped || isClosing) {
      lease.lose(STOPPED);
    }
    result.complete(lease);
    try {
      lease.keepAlive();
    } catch (InterruptedException e) {
      lease.lose("the lease renewal thread was interrupted");
    }
    if (!isStopped && !isClosing) {
      LOGGER.log(
          System.Logger.Level.WARNING,
          "lost all holds on lease %x: %s".formatted(lease.id(), lease.lossReason()));
      revokeInBackground(lease.id());
    }
  }

  private GrantedLease grant() {
    while (true) {
      long id = threads.randomId();
      newestId = id;
      Renewal sent = Renewal.sentNow(threads, ttlSeconds);
      requests.write(new LeaseGrantRequest(id, ttlSeconds), LeaseGrantResponse.class).await();
      Bytes key = key(id);
      try {
        requests.write(PutRequest.of(key, Bytes.EMPTY).withLease(id), PutResponse.class).await();
        return new GrantedLease(requests, id, sent);
      } catch (RejectedException rejected) {
        Failures.throwUnless(rejected, KvError.LEASE_NOT_FOUND);
      }
    }
  }

  private Bytes key(long id) {
    return Bytes.utf8(prefix.utf8() + Long.toHexString(id));
  }

  private PendingResult<?, RevisionResponse> revocation(long id) {
    return requests.writeIdempotent(new LeaseRevokeRequest(id), RevisionResponse.class);
  }

  private void revokeInBackground(long id) {
    Retries.inBackground(
        threads,
        () -> !isStopped,
        () -> {
          try {
            revocation(id).await();
          } catch (RejectedException rejected) {
            Failures.throwUnless(rejected, KvError.LEASE_NOT_FOUND);
          }
        });
  }

  /**
   * Revokes the leases of this member's previous processes in the background. Sends no request if
   * there are none: a process uses a lease only after applying its key, so the key is in the local
   * log.
   */
  public void revokeEarlier(RaftNode node) {
    long lastIndex = node.status().core().lastIndex();
    if (lastIndex == 0) {
      return;
    }
    threads
        .callbacks()
        .execute(() -> {
          try {
            while (!isStopped && isReplaying(node.status(), lastIndex)) {
              threads.await(new CompletableFuture<>(), REPLAY_POLL_NANOS);
            }
          } catch (InterruptedException leftToExpire) {
            return;
          }
          for (KeyValue pair : requests.watches().view().range(RangeRequest.prefix(prefix)).kvs()) {
            if (pair.lease() != newestId) {
              revokeInBackground(pair.lease());
            }
          }
        });
  }

  private static boolean isReplaying(NodeStatus status, long lastIndex) {
    return status.appliedIndex() < Math.min(lastIndex, status.core().lastIndex());
  }

  /** Marks all holds as lost and stops granting leases. Never blocks. */
  public void stop() {
    isStopped = true;
    GrantedLease last = granted;
    if (last != null) {
      last.lose(STOPPED);
    }
  }

  /**
   * Stops granting holds, and waits up to the lease's TTL for other threads to release theirs. If
   * all are released, the lease is revoked. Otherwise it expires, as if the process had crashed.
   */
  public void close() {
    if (isStopped) {
      return;
    }
    isClosing = true;
    GrantedLease last = granted;
    try {
      boolean isUnused = last == null || drain(last);
      stop();
      if (newestId != 0 && (isUnused || newestId != Objects.requireNonNull(last).id())) {
        threads.await(revocation(newestId).send(), REVOKE_NANOS_MAX);
      }
    } catch (InterruptedException e) {
      stop();
      Thread.currentThread().interrupt();
    }
  }

  /** Returns whether all holds were released in time. */
  private boolean drain(GrantedLease lease) throws InterruptedException {
    lease.beginClose();
    if (lease.isUnused() || !lease.isValid()) {
      return lease.isUnused();
    }
    CompletableFuture<Boolean> hidden = hideFromNextStart(lease);
    lease.awaitOtherHolders(Deadline.after(threads, Duration.ofSeconds(ttlSeconds)));
    if (lease.isUnused()) {
      return true;
    }
    LOGGER.log(
        System.Logger.Level.WARNING,
        "the member is closing while a lock, permit, delivery or leadership is still held; other"
            + " members can acquire it when lease %x expires, within %d s. Release it before close()"
                .formatted(lease.id(), ttlSeconds));
    threads.await(hidden, REVOKE_NANOS_MAX);
    return false;
  }

  /**
   * Deletes the lease's key so that a restart does not revoke the lease, because a holder can
   * outlive the member's lock on the directory.
   */
  private CompletableFuture<Boolean> hideFromNextStart(GrantedLease lease) {
    CompletableFuture<Boolean> hidden = new CompletableFuture<>();
    var deletion =
        requests.writeIdempotent(DeleteRangeRequest.of(key(lease.id())), DeleteRangeResponse.class);
    Retries.inBackground(
        threads,
        lease::isValid,
        () -> {
          deletion.await();
          hidden.complete(true);
        });
    return hidden;
  }
}
