package dev.balsa.lab.page;

import dev.balsa.log.directory.MemberId;
import dev.balsa.server.client.MemberStatus;
import dev.balsa.server.json.JsonValue;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Turns the members' status answers into lines for the page. */
final class StatusLines {
  /** A follower that has not answered its leader for longer is taken for stopped. */
  private static final long HEARD_MILLIS_MAX = 3_000;

  private static final int EXPLAINED_CHARACTERS_MAX = 2_000;

  private StatusLines() {}

  /** The state of a member that does not send its events. */
  static Map<String, JsonValue> state(MemberStatus status) {
    return state(
        status.phase().equals("running"),
        status.role(),
        status,
        status.commitIndex(),
        status.durableIndex(),
        status.lastIndex());
  }

  private static Map<String, JsonValue> state(
      boolean running, String role, MemberStatus from, long commit, long durable, long last) {
    Map<String, JsonValue> fields = new LinkedHashMap<>();
    fields.put("running", new JsonValue.Bool(running));
    fields.put("role", new JsonValue.Text(role));
    fields.put("term", EventMerger.number(from.term()));
    fields.put("leader", EventMerger.number(MemberId.number(from.leader())));
    fields.put("commit", EventMerger.number(commit));
    fields.put("durable", EventMerger.number(durable));
    fields.put("last", EventMerger.number(last));
    return fields;
  }

  /**
   * Returns the state of a member that is not polled, as far as another member's status reveals it.
   * A leader knows about all members, and a follower only about its leader.
   */
  static Optional<Map<String, JsonValue>> inferred(MemberStatus status, long member) {
    Map<String, JsonValue> state;
    if (member == MemberId.number(status.leader())) {
      long commit = status.commitIndex();
      state = state(true, "leader", status, commit, commit, commit);
    } else if (status.role().equals("leader")) {
      MemberStatus.Follower follower =
          status.followers().stream()
              .filter(each -> MemberId.number(each.member()) == member)
              .findFirst()
              .orElse(new MemberStatus.Follower(member, 0, -1));
      boolean running = follower.heardMillis() >= 0 && follower.heardMillis() <= HEARD_MILLIS_MAX;
      long match = follower.matchIndex();
      state =
          state(running, "follower", status, Math.min(match, status.commitIndex()), match, match);
      if (follower.heardMillis() < 0) {
        // It has not responded in this term, so its own term is unknown.
        state.put("term", EventMerger.number(0));
      }
    } else {
      return Optional.empty();
    }
    state.put("inferred", new JsonValue.Bool(true));
    return Optional.of(state);
  }

  /** The facts that its events leave out. */
  static Map<String, JsonValue> facts(MemberStatus status, long shiftNanos) {
    return Map.of(
        "heardMillis",
        EventMerger.number(status.lastContactMillis()),
        "isDiskFull",
        new JsonValue.Bool(status.diskFull()),
        "shiftNanos",
        EventMerger.number(shiftNanos));
  }

  /** As many sentences as fit into a line of a recording. */
  static Map<String, JsonValue> explained(List<String> sentences) {
    List<JsonValue> fitting = new ArrayList<>();
    int left = EXPLAINED_CHARACTERS_MAX;
    for (String sentence : sentences) {
      left -= sentence.length();
      if (left < 0) {
        break;
      }
      fitting.add(new JsonValue.Text(sentence));
    }
    return Map.of("lines", new JsonValue.Array(fitting));
  }
}
