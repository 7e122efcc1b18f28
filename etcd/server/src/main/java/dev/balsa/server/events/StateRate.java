package dev.balsa.server.events;

import dev.balsa.core.MemberState;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Says when a member's state is to be told again: at once if its role, term, vote or leader has
 * changed, soon if anything else has, and once a second in any case. Not safe for use by many
 * threads.
 */
final class StateRate {
  /** Shortest time between two lines that differ only in the log or in the deadline. */
  static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(1);

  enum Due {
    /** Nothing is new, or it can wait for the next turn. */
    NOT_YET,
    /** Only the deadline is new, as after each heartbeat. */
    HEARTBEAT,
    NEWS
  }

  private @Nullable MemberState told;
  private long toldNanos;
  private long newsNanos;

  /** The events to report after a turn; the caller must do so at once. */
  Due next(long nowNanos, MemberState now) {
    MemberState before = told;
    if (before == null || nowNanos - newsNanos >= REPEAT_NANOS || !isSameRole(before, now)) {
      return told(nowNanos, now, Due.NEWS);
    }
    if (now.equals(before) || nowNanos - toldNanos < PAUSE_NANOS) {
      return Due.NOT_YET;
    }
    return told(nowNanos, now, isSameLog(before, now) ? Due.HEARTBEAT : Due.NEWS);
  }

  private Due told(long nowNanos, MemberState now, Due due) {
    told = now;
    toldNanos = nowNanos;
    newsNanos = due == Due.NEWS ? nowNanos : newsNanos;
    return due;
  }

  private static boolean isSameRole(MemberState before, MemberState now) {
    return before.running() == now.running()
        && before.role() == now.role()
        && before.term() == now.term()
        && before.votedFor() == now.votedFor()
        && before.leader() == now.leader();
  }

  private static boolean isSameLog(MemberState before, MemberState now) {
    return before.commitIndex() == now.commitIndex()
        && before.durableIndex() == now.durableIndex()
        && before.lastIndex() == now.lastIndex();
  }
}
