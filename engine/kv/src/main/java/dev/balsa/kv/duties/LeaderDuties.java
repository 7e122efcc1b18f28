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
 * Generates the requests that a leader proposes automatically: log time ticks and compactions. It
 * does not read a clock or need responses. Its requests are safe even if they are lost, delayed,
 * duplicated or forwarded to another leader. Each running member has one instance. Not thread-safe.
 */
public final class LeaderDuties {
  /** The interval between calls to {@link #poll}. */
  public static final int POLL_MILLIS = 100;

  /** The minimum interval between quota-triggered compactions. */
  private static final long AT_QUOTA_MILLIS = 1000;

  private final AutoCompaction settings;
  private final StoreLimits limits;
  private final TickSchedule ticks = new TickSchedule();
  private final Retention regular;
  private final Retention atQuota = new Retention(AutoCompaction.DEFAULT);
  private @Nullable Long compactedNanos;

  /** Creates an instance for a member with the given settings. */
  public LeaderDuties(AutoCompaction settings, StoreLimits limits) {
    this.settings = settings;
    this.limits = limits;
    this.regular = new Retention(settings);
  }

  /**
   * Returns whether polling must start. Until then, a member needs no timer. May be called from any
   * thread.
   */
  public boolean isNeeded(StoreView view) {
    return view.needsTicks()
        || watchesQuota()
        || (settings.everyMillis() > 0
            && view.revision() - view.compactRevision() > settings.keptRevisions());
  }

  /**
   * Returns the requests to propose now. Followers also call this method, so that a new leader has
   * the age of each revision. An extra call after a tick is applied speeds up the expiration of
   * many due leases.
   *
   * @param view the member's latest view
   * @param nowNanos the monotonic time, read <em>after</em> the view was obtained
   */
  public List<ControlRequest> poll(StoreView view, boolean isLeader, long nowNanos) {
    List<ControlRequest> requests = new ArrayList<>();
    if (isLeader && view.needsTicks()) {
      TickRequest tick = ticks.poll(view, nowNanos);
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
   * Returns whether the store is 90% full and a quota-triggered compaction is both enabled and
   * likely to help.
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
