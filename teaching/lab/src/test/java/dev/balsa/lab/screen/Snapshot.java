package dev.balsa.lab.screen;

/** The expected screens on an 80 by 24 terminal, without trailing spaces. */
final class Snapshot {
  static final String AREAS =
      """
       lab watch
      A hint.
      -- node 1 127.0.0.1:8000 LEADER -------+-- tail -f node1_CUSTOMLOG.log ---------
      running, pid 4711                      |Leader is now: 127.0.0.1:8000
      term 2, voted for 127.0.0.1:8000       |Done writing VARIABLE
      last index 3, commit 3, applied 3      |Check the .log and .state_machine files!
      {"VARIABLE": "somerandomhack"}         |
      sending heartbeats                     |
                                             |
      => node 2 127.0.0.1:8001 FOLLOWER -----+-- tail -f node2_CUSTOMLOG.log ---------
      running, pid 4712                      |Leader is now: 127.0.0.1:8000
      term 2, no vote                        |
      last index 3, commit 3, applied 3      |
      {"VARIABLE": "somerandomhack"}         |
      leader: node 1, heard 40 ms ago        |
                                             |
      -- node 3 127.0.0.1:8002 --------------+-- tail -f node3_CUSTOMLOG.log ---------
      not started                            |
      no term yet                            |
                                             |
                                             |
                                             |
                                             |
       q quit
      """;

  static final String FILES =
      """
       lab watch
      -- node 1 127.0.0.1:8000 LEADER (running, pid 4711) ----------------------------
      .storage       {"term": 2, "voted_for": "127.0.0.1:8000"}
      .state_machine {"VARIABLE": "somerandomhack"}
      .log           {"term": 2, "command": {"VARIABLE": "somerandomhack"}}



      -- node 2 127.0.0.1:8001 FOLLOWER (running, pid 4712) --------------------------
      .storage       {"term": 2, "voted_for": null}
      .state_machine {"VARIABLE": "somerandomhack"}
      .log           {"term": 2, "command": {"VARIABLE": "somerandomhack"}}



      -- node 3 127.0.0.1:8002 (not started) -----------------------------------------
      .storage
      .state_machine
      .log




       q quit
      """;

  private Snapshot() {}
}
