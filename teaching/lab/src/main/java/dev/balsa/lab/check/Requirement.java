package dev.balsa.lab.check;

/** The requirements that the lab checks. */
public enum Requirement {
  /** LC-01. */
  LC_01("this machine can run the lab"),
  /** LC-02. */
  LC_02("the run uses the requested lab directory"),
  /** LC-07. */
  LC_07("a node prints its address at startup"),
  /** LC-08. */
  LC_08("an invalid start fails with a reason and changes nothing"),
  /** LC-09. */
  LC_09("electing a leader takes a majority"),
  /** LC-11. */
  LC_11("each node has its four readable files"),
  /** LC-12. */
  LC_12(".log has one JSON object per command"),
  /** LC-13. */
  LC_13(".storage has the current term and vote"),
  /** LC-14. */
  LC_14(".state_machine is the result of applying the committed commands"),
  /** LC-15. */
  LC_15("every file is complete and well formed"),
  /** LC-16. */
  LC_16("a restarted node appends to its console log"),
  /** LC-17. */
  LC_17("a node reports a deleted file"),
  /** LC-18. */
  LC_18("a node with a corrupt log does not start"),
  /** LC-19. */
  LC_19("all running nodes log the same leader"),
  /** LC-20. */
  LC_20("a node logs each loss of the leader at most once"),
  /** LC-21. */
  LC_21("no write is reported twice"),
  /** LC-22. */
  LC_22("the console log uses the wording of the 2021 edition"),
  /** LC-23. */
  LC_23("Ctrl-C shuts a node down cleanly"),
  /** LC-24. */
  LC_24("a leader is elected"),
  /** LC-26. */
  LC_26("every node stores and applies the first value"),
  /** LC-27. */
  LC_27("the remaining nodes elect a new leader in a higher term"),
  /** LC-28. */
  LC_28("the second value is committed without the old leader"),
  /** LC-29. */
  LC_29("a minority cannot elect a leader or commit a write"),
  /** LC-30. */
  LC_30("the old leader rejoins as a follower and catches up"),
  /** LC-31. */
  LC_31("the old leader's client does not repeat its write"),
  /** LC-33. */
  LC_33("all nodes converge on the latest value"),
  /** LC-34. */
  LC_34("a linearizable read never returns a stale value"),
  /** LC-35. */
  LC_35("a local read reports how stale it may be"),
  /** LC-36. */
  LC_36("an isolated leader cannot commit, and its entry is overwritten"),
  /** LC-37. */
  LC_37("the leader replaces a follower's conflicting entries"),
  /** LC-38. */
  LC_38("the leader finds the last index at which the logs match"),
  /** LC-39. */
  LC_39("a follower that needs discarded entries receives a snapshot"),
  /** LC-45. */
  LC_45("no process is left running"),
  /** LC-49. */
  LC_49("the nodes' transcripts record the run"),
  /** LC-50. */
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
