package dev.balsa.lab.check;

/** The requirements that the lab checks. */
public enum Requirement {
  LC_01("this machine can run the lab"),
  LC_02("the run uses the requested lab directory"),
  LC_07("a node prints its address at startup"),
  LC_08("an invalid start fails with a reason and changes nothing"),
  LC_09("electing a leader takes a majority"),
  LC_11("each node has its four readable files"),
  LC_12(".log has one JSON object per command"),
  LC_13(".storage has the current term and vote"),
  LC_14(".state_machine is the result of applying the committed commands"),
  LC_15("every file is complete and well formed"),
  LC_16("a restarted node appends to its console log"),
  LC_17("a node reports a deleted file"),
  LC_18("a node with a corrupt log does not start"),
  LC_19("all running nodes log the same leader"),
  LC_20("a node logs each loss of the leader at most once"),
  LC_21("no write is reported twice"),
  LC_22("the console log uses the wording of the 2021 edition"),
  LC_23("Ctrl-C shuts a node down cleanly"),
  LC_24("a leader is elected"),
  LC_26("every node stores and applies the first value"),
  LC_27("the remaining nodes elect a new leader in a higher term"),
  LC_28("the second value is committed without the old leader"),
  LC_29("a minority cannot elect a leader or commit a write"),
  LC_30("the old leader rejoins as a follower and catches up"),
  LC_31("the old leader's client does not repeat its write"),
  LC_33("all nodes converge on the latest value"),
  LC_34("a linearizable read never returns a stale value"),
  LC_35("a local read reports how stale it may be"),
  LC_36("an isolated leader cannot commit, and its entry is overwritten"),
  LC_37("the leader replaces a follower's conflicting entries"),
  LC_38("the leader finds the last index at which the logs match"),
  LC_39("a follower that needs discarded entries receives a snapshot"),
  LC_45("no process is left running"),
  LC_49("the nodes' transcripts record the run"),
  LC_50("only this lab's processes are listed and stopped");

  private final String title;

  Requirement(String title) {
    this.title = title;
  }

  /** Returns the id, such as {@code LC-24}, for machine-readable output only. */
  public String id() {
    return name().replace('_', '-');
  }

  /** Returns whether the findings tell a student what happened, rather than only test the lab. */
  public boolean isNarrated() {
    return switch (this) {
      case LC_09, LC_24, LC_26, LC_27, LC_28, LC_29, LC_30, LC_34, LC_36, LC_37, LC_39 -> true;
      default -> false;
    };
  }

  /** Returns the requirement in words, for display. */
  public String title() {
    return title;
  }
}
