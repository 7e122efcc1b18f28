package dev.balsa.internal.monitoring;

import dev.balsa.core.FollowerStatus;
import dev.balsa.log.LogRateLimiter;
import dev.balsa.log.directory.MemberId;
import java.lang.System.Logger.Level;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/** Logs the replication problems of one follower, as its leader sees them. Not thread-safe. */
final class FollowerLog {
  /** A follower is behind if it lacks an entry that was committed this long ago. */
  private static final long BEHIND_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final long STUCK_MILLIS = 10_000;
  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final String name;
  private final BiConsumer<Level, String> lines;
  private final LogRateLimiter snapshotLines = new LogRateLimiter();
  private long awaitedIndex;
  private long awaitedNanos;
  private boolean behind;
  private boolean stuckLogged;
  private long stuckLoggedNanos;
  private boolean sending;
  private boolean sendingLogged;
  private boolean sendingFailed;
  private long sendingNanos;

  FollowerLog(long member, BiConsumer<Level, String> lines) {
    this.name = "member " + MemberId.text(member);
    this.lines = lines;
  }

  /** Called periodically while the follower responds. */
  void check(FollowerStatus follower, long commitIndex, long nowNanos) {
    if (follower.matchIndex() >= awaitedIndex) {
      if (behind && nowNanos - awaitedNanos < BEHIND_NANOS) {
        behind = false;
        lines.accept(Level.INFO, name + " has caught up");
      }
      awaitedIndex = commitIndex;
      awaitedNanos = nowNanos;
      return;
    }
    if (nowNanos - awaitedNanos < BEHIND_NANOS) {
      return;
    }
    String lag = "it has entry " + follower.matchIndex() + " of " + commitIndex;
    boolean isStuck = follower.stuckMillis() >= STUCK_MILLIS && (!sending || sendingFailed);
    if (!behind) {
      behind = true;
      lines.accept(Level.WARNING, name + " has fallen behind: " + lag);
    } else if (isStuck && (!stuckLogged || nowNanos - stuckLoggedNanos >= REPEAT_NANOS)) {
      stuckLogged = true;
      stuckLoggedNanos = nowNanos;
      lines.accept(
          Level.WARNING,
          "%s has made no progress for %d s: %s; %s"
              .formatted(
                  name,
                  follower.stuckMillis() / 1000,
                  lag,
                  follower.diskFull() ? "its disk is full" : "check its disk and its network"));
    }
  }

  /** Called periodically while the follower is silent, which the connection log reports. */
  void silent() {
    awaitedIndex = 0;
  }

  void snapshotStarted(long index, long nowNanos) {
    sending = true;
    sendingNanos = nowNanos;
    String line =
        snapshotLines.pass("sending the snapshot of entry " + index + " to " + name, nowNanos);
    sendingLogged = line != null;
    if (line != null) {
      lines.accept(Level.INFO, line);
    }
  }

  void snapshotEnded(long index, boolean arrived, long nowNanos) {
    if (!sending) {
      return;
    }
    sending = false;
    sendingFailed = !arrived;
    String what = "the snapshot of entry " + index + " to " + name;
    long millis = TimeUnit.NANOSECONDS.toMillis(nowNanos - sendingNanos);
    if (arrived) {
      lines.accept(Level.INFO, "sent " + what + " in " + millis + " ms");
    } else if (sendingLogged) {
      lines.accept(Level.WARNING, "stopped sending " + what + " after " + millis + " ms");
    }
  }
}
