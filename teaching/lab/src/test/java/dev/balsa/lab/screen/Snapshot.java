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
      -- node 1 127.0.0.1:8000 LEADER -------+-- cat 127.0.0.1_8000.* ----------------
      running, pid 4711                      |.storage {"term": 2, "voted_for":
      term 2, voted for 127.0.0.1:8000       |"127.0.0.1:8000"}
      last index 3, commit 3, applied 3      |.state_machine {"VARIABLE":
      {"VARIABLE": "somerandomhack"}         |"somerandomhack"}
      sending heartbeats                     |{"term": 2, "command": {"VARIABLE":
                                             |"somerandomhack"}}
                                             |
      -- node 2 127.0.0.1:8001 FOLLOWER -----+-- cat 127.0.0.1_8001.* ----------------
      running, pid 4712                      |.storage {"term": 2, "voted_for": null}
      term 2, no vote                        |.state_machine {"VARIABLE":
      last index 3, commit 3, applied 3      |"somerandomhack"}
      {"VARIABLE": "somerandomhack"}         |{"term": 2, "command": {"VARIABLE":
      leader: node 1, heard 40 ms ago        |"somerandomhack"}}
                                             |
      -- node 3 127.0.0.1:8002 --------------+-- cat 127.0.0.1_8002.* ----------------
      not started                            |.storage
      no term yet                            |.state_machine
                                             |
                                             |
                                             |
                                             |
       q quit
      """;

  private Snapshot() {}
}
