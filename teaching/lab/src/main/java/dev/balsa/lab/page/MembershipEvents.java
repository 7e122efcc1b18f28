package dev.balsa.lab.page;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/** Tracks the members of an observed cluster and turns changes into events. Thread-safe. */
final class MembershipEvents {
  /** The list is repeated at this interval for readers that missed the last change. */
  private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** A member's ID in a diagnosis, possibly with the suffix of a replaced data directory. */
  private static final Pattern MENTION =
      Pattern.compile("(?<=[Mm]ember )(\\d+)(~\\p{XDigit}+)?\\b");

  private final NodeNumbers numbers;
  private List<ObservedMember> members;
  private final Map<String, String> names = new HashMap<>();
  private long reportedNanos;
  private boolean isReported;

  MembershipEvents(List<ObservedMember> initial, NodeNumbers numbers) {
    this.numbers = numbers;
    this.members = List.copyOf(initial);
    initial.forEach(member -> names.put(Long.toString(member.id()), member.name()));
  }

  /** Returns the IDs of the current members. */
  synchronized List<Long> ids() {
    return members.stream().map(ObservedMember::id).toList();
  }

  /**
   * Returns the fields of a {@code members} event if one is due.
   *
   * @param polled the current members; empty if the polled member is still joining
   */
  synchronized Optional<ObjectNode> update(List<ObservedMember> polled, long nowNanos) {
    boolean isDue =
        !isReported || !polled.equals(members) || nowNanos - reportedNanos > REPEAT_NANOS;
    if (polled.isEmpty() || !isDue) {
      return Optional.empty();
    }
    members = List.copyOf(polled);
    members.forEach(member -> names.put(Long.toString(member.id()), member.name()));
    isReported = true;
    reportedNanos = nowNanos;
    return Optional.of(
        Recording.JSON
            .createObjectNode()
            .set("members", Recording.JSON.readTree(Recording.members(members, numbers))));
  }

  /** Returns a sentence of a diagnosis with member names in place of member IDs. */
  synchronized String withNames(String sentence) {
    return MENTION
        .matcher(sentence)
        .replaceAll(id -> Matcher.quoteReplacement(names.getOrDefault(id.group(1), id.group())));
  }
}
