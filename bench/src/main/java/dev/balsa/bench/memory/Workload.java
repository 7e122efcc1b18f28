package dev.balsa.bench.memory;

import java.io.IOException;

/** One case of {@link MemoryBench}. */
interface Workload {
  /** Returns the member's quota. */
  long quotaBytes();

  /** Loads a new member and reports the figures. An exception fails the case. */
  void run(MemberMonitor member, CaseReport report) throws IOException, InterruptedException;
}
