package dev.balsa.kv;

import dev.balsa.kv.codec.Command;
import dev.balsa.kv.requests.Alarm;
import dev.balsa.kv.requests.AlarmRequest;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.TakeRequest;

/**
 * Keeps a store within the memory that a command allows; see {@link StoreLimits#historyBytesMax()}.
 */
final class StoreQuota {
  /** The alarm ends below this share of the quota. */
  private static final int ALARM_PERCENT = 95;

  private StoreQuota() {}

  /**
   * Judges the draft of a command that was done. If the quota allows it, this cuts its history and
   * ends its alarm as needed.
   *
   * @return false if the command must be refused
   */
  static boolean admit(Command command, StoreView before, Draft draft) {
    long quota = quotaBytes(command, draft.control());
    boolean keepsHistory = command.historyBytesMax() == StoreLimits.HISTORY_UNLIMITED;
    long bytesBefore = keepsHistory ? before.sizeBytes() : before.liveBytes();
    long bytes = draft.liveBytes() + (keepsHistory ? draft.history().sizeBytes() : 0);
    // A deletion also adds a change to the history, but it is the way out of a full store.
    boolean adds = draft.hasPut() || draft.liveBytes() > before.liveBytes();
    if (adds
        && ((bytes > bytesBefore && bytes - reserveBytes(command, quota) > quota)
            || isClosedByClient(before))) {
      return false;
    }
    if (!(command.request() instanceof AlarmRequest) && bytes < quota / 100.0 * ALARM_PERCENT) {
      draft.control(draft.control().withAlarm(Alarm.QUOTA, false));
    }
    if (!keepsHistory && (adds || draft.revision() > before.revision())) {
      cutHistory(command, quota, before, draft);
    }
    return true;
  }

  /** The cluster's quota, or that of the command's member if it has not recorded it yet. */
  static long quotaBytes(Command command, ControlState control) {
    return Math.min(command.storeBytesMax(), control.quotaBytes());
  }

  /**
   * A consumer needs a lease and a marker before it can empty a queue that has filled the store.
   */
  private static long reserveBytes(Command command, long quota) {
    boolean consumes =
        command.request() instanceof TakeRequest || command.request() instanceof LeaseGrantRequest;
    return consumes && command.historyBytesMax() != StoreLimits.HISTORY_UNLIMITED ? quota / 64 : 0;
  }

  /** The store after a command that was not admitted. */
  static StoreView refused(StoreView before) {
    return isClosedByClient(before)
        ? before
        : before.withControl(before.control().withAlarm(Alarm.QUOTA, true));
  }

  private static boolean isClosedByClient(StoreView view) {
    for (Alarm alarm : view.alarms()) {
      if (alarm.type() == Alarm.Type.NOSPACE && !alarm.equals(Alarm.QUOTA)) {
        return true;
      }
    }
    return false;
  }

  /**
   * A full store keeps some history, and every store the changes of this command, so that watchers
   * can follow. Cutting an eighth more than needed makes the cuts rare.
   */
  private static void cutHistory(Command command, long quota, StoreView before, Draft draft) {
    long spare = Math.max(quota - draft.liveBytes(), quota / 16);
    long room = Math.max(0, Math.min(command.historyBytesMax(), spare));
    if (draft.history().sizeBytes() > room) {
      // The changes of one large revision may be too much even without their old pairs.
      long revision =
          Math.max(
              before.compactRevision() + 1, draft.history().revisionThatLeaves(room - room / 8));
      draft.compact(Math.min(before.revision(), revision));
    }
  }
}
