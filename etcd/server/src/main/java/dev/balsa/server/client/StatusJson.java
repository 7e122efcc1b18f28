package dev.balsa.server.client;

import dev.balsa.core.Configuration;
import dev.balsa.core.FollowerStatus;
import dev.balsa.core.RoleName;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.kv.StoreView;
import dev.balsa.log.directory.Identity;
import dev.balsa.log.directory.MemberId;
import dev.balsa.net.PeerConnectionStatus;
import dev.balsa.node.MembershipView;
import dev.balsa.node.NodeStatus;
import dev.balsa.server.config.Version;
import dev.balsa.server.json.JsonValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * The status of a member and the list of members as JSON, as the server writes them and as the
 * client reads them.
 */
public final class StatusJson {
  private StatusJson() {}

  /** Writes all that is known of a member. */
  public static String writeStatus(
      Identity identity,
      NodeStatus status,
      StoreView view,
      long watchers,
      Collection<? extends PeerConnectionStatus> links) {
    return new JsonWriter()
        .text("version", Version.TEXT)
        .number("member", identity.memberId())
        .text("cluster", String.format("%016x", identity.formedId()))
        .text("directory", String.format("%016x", identity.directoryId()))
        .number("boot", identity.bootCounter())
        .text("phase", word(status.phase()))
        .text("role", word(status.role()))
        .number("term", status.term())
        .number("leader", status.leader())
        .number("lastIndex", status.lastIndex())
        .number("durableIndex", status.durableIndex())
        .number("commitIndex", status.commitIndex())
        .number("appliedIndex", status.appliedIndex())
        .number(
            "lastContactMillis", status.role() == RoleName.LEADER ? 0 : status.lastContactMillis())
        .number("snapshotIndex", status.snapshotIndex())
        .truth("diskFull", status.diskFull())
        .truth("witness", status.witness())
        .array(
            "followers", status.followers().stream().map(each -> follower(status, each)).toList())
        .json("members", writeMembers(status.members()))
        .json("store", store(view))
        .number("watchers", watchers)
        .array("links", links.stream().map(StatusJson::link).toList())
        .end();
  }

  /** Reads what {@link #writeStatus} wrote, also in another version. */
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

  private static String follower(NodeStatus status, FollowerStatus follower) {
    return new JsonWriter()
        .number("member", follower.member())
        .number("matchIndex", follower.matchIndex())
        .number("heardMillis", status.heardMillis(follower.member()))
        .truth("diskFull", follower.diskFull())
        .number("stuckMillis", follower.stuckMillis())
        .end();
  }

  private static String store(StoreView view) {
    return new JsonWriter()
        .number("revision", view.revision())
        .number("keys", view.keyCount())
        .number("leases", view.leases().size())
        .number("sizeBytes", view.sizeBytes())
        .number("appliedIndex", view.appliedIndex())
        .text("hash", String.format("%016x", view.stateHash()))
        .end();
  }

  private static String link(PeerConnectionStatus link) {
    JsonWriter json =
        new JsonWriter()
            .number("member", link.member())
            .text("address", address(link))
            .text("state", word(link.state()))
            .truth("inbound", link.inbound())
            .number("framesOut", link.framesOut())
            .number("bytesOut", link.bytesOut())
            .number("framesIn", link.framesIn())
            .number("bytesIn", link.bytesIn())
            .number("dropped", link.dropped())
            .number("waitingBytes", link.waitingBytes())
            .number("roundTripMicros", link.roundTripMicros());
    String error = link.lastError();
    return (error == null ? json : json.text("lastError", error)).end();
  }

  private static String address(PeerConnectionStatus link) {
    return link.address().getHostString() + ":" + link.address().getPort();
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Writes the members with the role of each, and whether a change is going on. */
  public static String writeMembers(MembershipView members) {
    Configuration configuration = members.configuration();
    List<String> all = new ArrayList<>();
    for (long id : configuration.members()) {
      all.add(
          new JsonWriter()
              .number("id", id)
              .text("name", MemberId.text(id))
              .text("address", configuration.address(id))
              .text("kind", kind(configuration, id))
              .end());
    }
    return new JsonWriter()
        .number("index", members.index())
        .truth("changing", members.isChanging())
        .array("members", all)
        .end();
  }

  private static String kind(Configuration configuration, long id) {
    if (configuration.isStaging() && configuration.next().contains(id)) {
      return configuration.votes(id) ? "voter" : "catching-up";
    }
    if (configuration.voters().contains(id)) {
      return configuration.isStaging() ? "leaving" : "voter";
    }
    if (configuration.learners().contains(id)) {
      return "learner";
    }
    return "leaving";
  }

  /** Reads what {@link #writeMembers} wrote, also in another version. */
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
