package dev.balsa.kv;

import dev.balsa.kv.codec.Command;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.AlarmRequest;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.TakeRequest;

/** Enforces a command's quota and history limit; see {@link StoreLimits#historyBytesMax()}. */
final class StoreQuota {
  /** The percentage of the quota below which the alarm is cleared. */
  private static final int ALARM_PERCENT = 95;

  private StoreQuota() {}

  /**
   * Checks the draft of an executed command against the quota. If it is admitted, compacts its
   * history and clears the quota alarm as needed.
   *
   * @return false if the command must be rejected
   */
  static boolean admit(Command command, StoreView before, Draft draft) {
    long quota = quotaBytes(command, draft.control());
    boolean keepsHistory = command.historyBytesMax() == StoreLimits.HISTORY_UNLIMITED;
    long bytesBefore = keepsHistory ? before.sizeBytes() : before.liveBytes();
    long bytes = draft.liveBytes() + (keepsHistory ? draft.history().sizeBytes() : 0);
    // A deletion also adds to the history, but must be allowed so that a full store can recover.
    boolean adds = draft.hasPut() || draft.liveBytes() > before.liveBytes();
    if (adds
        && ((bytes > bytesBefore && bytes - reserveBytes(command, quota) > quota)
            || hasClientNoSpaceAlarm(before))) {
      return false;
    }
    if (hasSpace(bytes, quota) && !keepsAlarm(command)) {
      draft.control(draft.control().withAlarm(Alarm.QUOTA, false));
    }
    if (!keepsHistory && (adds || draft.revision() > before.revision())) {
      trimHistory(command, quota, before, draft);
    }
    return true;
  }

  /** In etcd's recovery procedure, a client compacts and then expects an alarm to disarm. */
  private static boolean keepsAlarm(Command command) {
    return command.request() instanceof AlarmRequest
        || (command.request() instanceof CompactionRequest
            && !(command.caller() instanceof Caller.Trusted));
  }

  static boolean hasSpace(long bytes, long quotaBytes) {
    return bytes < quotaBytes / 100.0 * ALARM_PERCENT;
  }

  /** Returns the cluster's quota, or the command's quota if that is lower and not yet recorded. */
  static long quotaBytes(Command command, ControlState control) {
    return Math.min(command.storeBytesMax(), control.quotaBytes());
  }

  /**
   * Reserves space for the lease and marker that a consumer needs to drain a queue that has filled
   * the store.
   */
  private static long reserveBytes(Command command, long quota) {
    boolean consumes =
        command.request() instanceof TakeRequest || command.request() instanceof LeaseGrantRequest;
    return consumes && command.historyBytesMax() != StoreLimits.HISTORY_UNLIMITED ? quota / 64 : 0;
  }

  /** Returns the view after a command was rejected for lack of space. */
  static StoreView rejected(StoreView before) {
    return hasClientNoSpaceAlarm(before)
        ? before
        : before.withControl(before.control().withAlarm(Alarm.QUOTA, true));
  }

  private static boolean hasClientNoSpaceAlarm(StoreView view) {
    for (Alarm alarm : view.alarms()) {
      if (alarm.type() == Alarm.Type.NOSPACE && !alarm.equals(Alarm.QUOTA)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Always retains this command's changes, and some history even in a full store, so that watchers
   * can keep up. Compacts one eighth more than necessary to make compactions rare.
   */
  private static void trimHistory(Command command, long quota, StoreView before, Draft draft) {
    long spare = Math.max(quota - draft.liveBytes(), quota / 16);
    long limit = Math.max(0, Math.min(command.historyBytesMax(), spare));
    if (draft.history().sizeBytes() > limit) {
      // The changes of one large revision may exceed the limit even without their previous pairs.
      long revision =
          Math.max(
              before.compactRevision() + 1, draft.history().revisionThatLeaves(limit - limit / 8));
      draft.compact(Math.min(before.revision(), revision));
    }
  }
}
