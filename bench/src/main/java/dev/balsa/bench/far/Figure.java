package dev.balsa.bench.far;

/** A number that a scenario measures. */
enum Figure {
  FOLLOWER_PUT(Scenario.PUT, "put at a follower, p50", "ms"),
  LEADER_PUT(Scenario.PUT, "put at the leader, p50", "ms"),
  FOLLOWER_READ(Scenario.READ, "read at a follower, p50", "ms"),
  LEADER_READS(Scenario.READ, "32 readers at the leader, p90", "ms"),
  SLOW_SYNCS(Scenario.SLOW_SYNCS, "lone write with slow syncs, p99", "ms"),
  TAIL(Scenario.TAIL, "256 outstanding writes, p99", "ms"),
  FULL_LINK(Scenario.FULL_LINK, "useful rate of a full link", "MB/s"),
  CATCH_UP(Scenario.CATCH_UP, "catch-up of 130 MB", "s");

  final Scenario scenario;
  final String title;
  final String unit;

  Figure(Scenario scenario, String title, String unit) {
    this.scenario = scenario;
    this.title = title;
    this.unit = unit;
  }
}
