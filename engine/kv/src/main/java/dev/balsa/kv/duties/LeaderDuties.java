package dev.balsa.kv.duties;

import dev.balsa.kv.AutoCompaction;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.ControlRequest;
import dev.balsa.kv.requests.TickRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides on the requests that a leader proposes by itself: ticks of log time, and compactions. It
 * reads no clock and needs no answers. Its requests stay safe if they are lost, delayed, repeated
 * or forwarded to another leader. Each running member has one, for one thread at a time.
 */
public final class LeaderDuties {
  /** The time between two calls of {@link #poll}. */
  public static final int POLL_MILLIS = 100;

  /** The least time between two compactions for the quota. */
  private static final long AT_QUOTA_MILLIS = 1000;

  private final AutoCompaction settings;
  private final StoreLimits limits;
  private final Ticks ticks = new Ticks();
  private final Retention regular;
  private final Retention atQuota = new Retention(AutoCompaction.STANDARD);
  private @Nullable Long compactedNanos;

  /** The duties of a member with these settings. */
  public LeaderDuties(AutoCompaction settings, StoreLimits limits) {
    this.settings = settings;
    this.limits = limits;
    this.regular = new Retention(settings);
  }

  /** Whether polling has to begin. Until then a member needs no timer. For any thread. */
  public boolean isNeeded(StoreView view) {
    return view.needsTicks()
        || watchesQuota()
        || (settings.everyMillis() > 0
            && view.revision() - view.compactRevision() > settings.keptRevisions());
  }

  /**
   * The requests to propose now. Followers call it, too, so that a new leader knows the age of
   * revisions. One more call after a tick was applied makes many leases that are due end sooner.
   *
   * @param view the member's newest one
   * @param nowNanos a monotonic clock, read <em>after</em> the view was taken
   */
  public List<ControlRequest> poll(StoreView view, boolean isLeader, long nowNanos) {
    List<ControlRequest> requests = new ArrayList<>();
    if (isLeader && view.needsTicks()) {
      TickRequest tick =
          ticks.poll(view.logTimeMillis(), view.leases().nextExpiryMillis(), nowNanos);
      if (tick != null) {
        requests.add(tick);
      }
    } else {
      ticks.pause();
    }
    long revision = revisionToCompact(view, nowNanos);
    if (isLeader && revision > Math.max(1, view.compactRevision())) {
      compactedNanos = nowNanos;
      requests.add(new CompactionRequest(revision));
    }
    return requests;
  }

  /**
   * Whether the store is nine tenths full, and compacting for the quota is allowed and may help.
   */
  public boolean historyFillsQuota(StoreView view) {
    long quota = view.quotaBytes(limits);
    return watchesQuota()
        && view.history().sizeBytes() >= quota / 20
        && (view.sizeBytes() >= quota - quota / 10 || view.alarms().contains(Alarm.QUOTA));
  }

  private boolean watchesQuota() {
    return settings.atQuota() && limits.historyBytesMax() == StoreLimits.HISTORY_UNLIMITED;
  }

  private long revisionToCompact(StoreView view, long nowNanos) {
    long bySettings = regular.oldestKept(view.revision(), nowNanos);
    long byQuota = atQuota.oldestKept(view.revision(), nowNanos);
    if (compactedNanos == null) {
      compactedNanos = nowNanos;
    }
    long sinceMillis = (nowNanos - compactedNanos) / 1_000_000;
    long allowed = settings.everyMillis() > 0 ? bySettings : 0;
    if (historyFillsQuota(view) && sinceMillis >= AT_QUOTA_MILLIS) {
      return Math.max(allowed, byQuota);
    }
    return sinceMillis >= settings.everyMillis() ? allowed : 0;
  }
}
