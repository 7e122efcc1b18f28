package dev.balsa.server.client;

import dev.balsa.server.json.JsonValue;

/**
 * The status of a member and the list of members as JSON, as the server writes them and as the
 * client reads them.
 */
public final class StatusJson {
  private StatusJson() {}

  /** Reads what the server wrote, also in another version. */
  static MemberStatus readStatus(String text) {
    JsonValue json = JsonValue.parse(text);
    JsonValue store = json.get("store");
    return new MemberStatus(
        json.get("version").text(),
        json.get("member").number(),
        json.get("cluster").text(),
        json.get("directory").text(),
        json.get("boot").number(),
        json.get("phase").text(),
        json.get("role").text(),
        json.get("witness").isTrue(),
        json.get("term").number(),
        json.get("leader").number(),
        json.get("lastIndex").number(),
        json.get("durableIndex").number(),
        json.get("commitIndex").number(),
        json.get("appliedIndex").number(),
        json.get("lastContactMillis").number(),
        json.get("diskFull").isTrue(),
        json.get("followers").elements().stream().map(StatusJson::follower).toList(),
        store.get("revision").number(),
        store.get("keys").number(),
        store.get("leases").number(),
        json.get("watchers").number(),
        store.get("sizeBytes").number(),
        store.get("hash").text(),
        json.get("links").elements().stream().map(StatusJson::link).toList(),
        text);
  }

  private static MemberStatus.Follower follower(JsonValue json) {
    return new MemberStatus.Follower(
        json.get("member").number(),
        json.get("matchIndex").number(),
        json.get("heardMillis").number());
  }

  private static MemberStatus.Link link(JsonValue json) {
    return new MemberStatus.Link(
        json.get("member").number(),
        json.get("address").text(),
        json.get("state").text(),
        json.get("lastError").text());
  }

  /** Reads what the server wrote, also in another version. */
  static MemberList readMembers(String text) {
    JsonValue json = JsonValue.parse(text);
    return new MemberList(
        json.get("index").number(),
        json.get("changing").isTrue(),
        json.get("members").elements().stream()
            .map(each ->
                new MemberList.Row(
                    each.get("id").number(), each.get("address").text(), each.get("kind").text()))
            .toList(),
        text);
  }
}
