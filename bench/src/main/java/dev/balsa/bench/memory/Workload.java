package dev.balsa.bench.memory;

import java.io.IOException;

/** One case of {@link MemoryBench}. */
interface Workload {
  /** The quota of the member, from which its heap follows. */
  long quotaBytes();

  /** Loads a new member and reports the figures. An exception fails the case. */
  void run(MemberMonitor member, CaseReport report) throws IOException, InterruptedException;
}
