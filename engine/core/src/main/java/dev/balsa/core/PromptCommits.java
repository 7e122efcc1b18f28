package dev.balsa.core;

/**
 * Decides whether followers learn of commits immediately, or with the next entries
 * (docs/design/consensus.md#commits-at-a-follower).
 */
final class PromptCommits {
  /*
   * The leader cannot know whether a follower has watchers, and a write that follows a commit
   * quickly proves nothing if the followers were told: it may be the response to an event. The
   * leader therefore withholds a commit after each run of prompt ones. If no write follows, the
   * next run is twice as long, so one pause in a stream of writes costs only a few messages.
   */

  private final int runMax;
  private final long delayNanos;
  private int run;

  /** The prompt commits that remain of the run. Negative once commits have been withheld. */
  private int remaining;

  private long commitIndex;

  /** The time of the last commit, if it covered the whole log and no entry has followed. */
  private long idleSinceNanos;

  private boolean isIdle;

  PromptCommits(int runMax, long delayNanos) {
    this.runMax = runMax;
    this.delayNanos = delayNanos;
  }

  /** Records the leader's log in each turn, and returns whether its commits are to be prompt. */
  boolean update(long nowNanos, long newCommitIndex, long lastIndex) {
    if (isIdle && lastIndex > commitIndex) {
      isIdle = false;
      if (nowNanos - idleSinceNanos >= delayNanos) {
        run = Math.min(2 * run + 1, runMax);
        remaining = run;
      }
    }
    boolean isPrompt = remaining > 0;
    if (newCommitIndex > commitIndex) {
      commitIndex = newCommitIndex;
      isIdle = commitIndex == lastIndex;
      idleSinceNanos = nowNanos;
      if (remaining < 0) {
        run /= 2;
      } else {
        remaining--;
      }
    }
    return isPrompt;
  }
}
