package dev.balsa.log.statefiles;

import dev.balsa.log.Disk;
import dev.balsa.log.DiskFullException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the files that have been {@linkplain StateDirectory#report reported} again and again,
 * with a growing delay. A file that passes was only unreadable for a while, and needs no repair.
 * Not thread-safe.
 */
public final class FileRecheck {
  private static final int STEP_BYTES = 1 << 20;

  /** The delay doubles from 1/16 of the interval to 32 intervals. */
  private static final int FIRST_DELAYS_PER_INTERVAL = 16;

  private static final int DELAY_INTERVALS_MAX = 32;

  /** After this many failures, which take about four intervals, a file counts as damaged. */
  private static final int FAILURES_MAX = 6;

  /** A large file is read during at most a fifth of the time. */
  private static final int DELAYS_PER_CHECK = 4;

  /** It outlasts a successful check, so that a file that keeps being reported gets repaired. */
  private static final class Schedule {
    long delayNanos;
    long dueNanos;
    int failures;
    boolean hasPassed = true;
  }

  private final Disk disk;
  private final StateDirectory directory;
  private final long intervalNanos;
  private final Map<String, Schedule> schedules = new TreeMap<>();
  private @Nullable FileVerifier current;
  private long startNanos;
  private long deadlineNanos = Long.MAX_VALUE;

  /** Creates an idle instance whose delays are multiples of an interval, usually one second. */
  public FileRecheck(Disk disk, StateDirectory directory, long intervalNanos) {
    this.disk = disk;
    this.directory = directory;
    this.intervalNanos = intervalNanos;
  }

  /**
   * Schedules the newly reported files, and reads a part of one that is due.
   *
   * @return 0 if none was due
   */
  public int step(long nowNanos) {
    schedule(nowNanos);
    FileVerifier check = current;
    if (check == null) {
      return 0;
    }
    Schedule schedule = Objects.requireNonNull(schedules.get(check.name()));
    try {
      if (!check.step(ByteBuffer.allocate(Math.clamp(check.remainingBytes(), 1, STEP_BYTES)))) {
        return 1;
      }
      schedule.hasPassed = true;
      schedule.failures = 0;
      directory.repaired(check.name());
    } catch (CorruptFileException corrupt) {
      directory.report(++schedule.failures < FAILURES_MAX ? corrupt : corrupt.persistent());
    } catch (DiskFullException outOfDescriptors) {
      // That says nothing about the file.
    }
    current = null;
    schedule.delayNanos = Math.min(2 * schedule.delayNanos, DELAY_INTERVALS_MAX * intervalNanos);
    schedule.dueNanos =
        nowNanos + Math.max(schedule.delayNanos, DELAYS_PER_CHECK * (nowNanos - startNanos));
    return 1;
  }

  private void schedule(long nowNanos) {
    deadlineNanos = current == null ? Long.MAX_VALUE : nowNanos;
    if (current != null) {
      return;
    }
    schedules
        .entrySet()
        .removeIf(each ->
            directory.entry(each.getKey()) == null
                || (each.getValue().hasPassed
                    && nowNanos - each.getValue().dueNanos > DELAY_INTERVALS_MAX * intervalNanos));
    for (CorruptFileException corrupt : directory.corruptFiles()) {
      ListedFile entry = directory.entry(corrupt.name());
      if (entry == null) {
        continue;
      }
      Schedule schedule = schedules.computeIfAbsent(entry.name(), name -> new Schedule());
      if (schedule.hasPassed) {
        schedule.hasPassed = false;
        schedule.delayNanos =
            Math.max(schedule.delayNanos, intervalNanos / FIRST_DELAYS_PER_INTERVAL);
        schedule.dueNanos = nowNanos + schedule.delayNanos;
      }
      if (current == null && nowNanos >= schedule.dueNanos) {
        current = new FileVerifier(disk, entry);
        startNanos = nowNanos;
      }
      deadlineNanos = Math.min(deadlineNanos, schedule.dueNanos);
    }
  }

  /** Returns the time of the next step, unless another file is reported before then. */
  public long deadlineNanos() {
    return deadlineNanos;
  }
}
