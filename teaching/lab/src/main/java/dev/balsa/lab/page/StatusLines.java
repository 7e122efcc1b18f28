package dev.balsa.lab.page;

import dev.balsa.etcd.admin.MemberStatus;
import dev.balsa.log.directory.MemberId;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts status responses into events for the page. */
final class StatusLines {
  /** A follower that has not responded to its leader for this long is considered stopped. */
  private static final long HEARD_MILLIS_MAX = 3_000;

  private static final int EXPLAINED_CHARACTERS_MAX = 2_000;

  private StatusLines() {}

  /** Returns the state of a member whose event stream does not report it. */
  static ObjectNode state(MemberStatus status) {
    return state(
        status.getPhase().equals("running"),
        status.getRole(),
        status,
        status.getCommitIndex(),
        status.getDurableIndex(),
        status.getLastIndex());
  }

  private static ObjectNode state(
      boolean running, String role, MemberStatus from, long commit, long durable, long last) {
    return Recording.JSON
        .createObjectNode()
        .put("polled", true)
        .put("running", running)
        .put("role", role)
        .put("term", from.getTerm())
        .put("leader", MemberId.number(from.getLeader()))
        .put("commit", commit)
        .put("durable", durable)
        .put("last", last);
  }

  /**
   * Returns the state of a member that is not polled, as inferred from another member's status. A
   * leader's status covers all members, and a follower's only its leader.
   */
  static Optional<ObjectNode> inferred(MemberStatus status, long member) {
    ObjectNode state;
    if (member == MemberId.number(status.getLeader())) {
      long commit = status.getCommitIndex();
      state = state(true, "leader", status, commit, commit, commit);
    } else if (status.getRole().equals("leader")) {
      MemberStatus.Follower follower =
          status.getFollowersList().stream()
              .filter(each -> MemberId.number(each.getMember()) == member)
              .findFirst()
              .orElse(MemberStatus.Follower.newBuilder().setHeardMillis(-1).build());
      boolean running =
          follower.getHeardMillis() >= 0 && follower.getHeardMillis() <= HEARD_MILLIS_MAX;
      long match = follower.getMatchIndex();
      state =
          state(
              running, "follower", status, Math.min(match, status.getCommitIndex()), match, match);
      if (follower.getHeardMillis() < 0) {
        // It has not responded in this term, so its own term is unknown.
        state.put("term", 0);
      }
    } else {
      return Optional.empty();
    }
    state.put("inferred", true);
    return Optional.of(state);
  }

  /** Returns the status fields that a member's events do not include. */
  static ObjectNode facts(MemberStatus status, long shiftNanos) {
    return Recording.JSON
        .createObjectNode()
        .put("heardMillis", status.getLastContactMillis())
        .put("isDiskFull", status.getDiskFull())
        .put("shiftNanos", shiftNanos);
  }

  /** Returns as many of the sentences as fit on one line of a recording. */
  static ObjectNode explained(List<String> sentences) {
    ObjectNode fields = Recording.JSON.createObjectNode();
    ArrayNode fitting = fields.putArray("lines");
    int left = EXPLAINED_CHARACTERS_MAX;
    for (String sentence : sentences) {
      left -= sentence.length();
      if (left < 0) {
        break;
      }
      fitting.add(sentence);
    }
    return fields;
  }
}
