package dev.balsa.server.admin;

import dev.balsa.core.json.JsonWriter;
import dev.balsa.node.NodeStatus;
import dev.balsa.server.client.StatusJson;
import dev.balsa.server.config.Version;
import dev.balsa.server.error.Reply;
import dev.balsa.server.rpc.ServedMember;
import dev.balsa.server.transport.HttpExchange;
import dev.balsa.server.watch.WatchService;
import java.util.List;

/** The version of a member, its status, and the status in words. */
public final class StatusService {
  private final ServedMember member;
  private final WatchService watches;

  public StatusService(ServedMember member, WatchService watches) {
    this.watches = watches;
    this.member = member;
  }

  public void version(HttpExchange exchange) {
    exchange.answer(
        Reply.ok(
            new JsonWriter()
                .text("etcdserver", Version.ETCD)
                .text("etcdcluster", Version.ETCD_CLUSTER)
                .text("storage", Version.ETCD_CLUSTER)
                .text("balsa", Version.TEXT)
                .end()));
  }

  /** All there is to know, in our own shape. */
  public void balsa(HttpExchange exchange) {
    exchange.answer(
        Reply.ok(
            StatusJson.writeStatus(
                member.identity(),
                member.replica().status(),
                member.store().view(),
                watches.watcherCount(),
                member.links().get())));
  }

  /** Explains, for people, why the member does or does not make progress. */
  public void explain(HttpExchange exchange) {
    NodeStatus status = member.replica().status();
    List<String> lines =
        Diagnosis.lines(status, member.links().get()).stream().map(JsonWriter::quoted).toList();
    exchange.answer(
        Reply.ok(new JsonWriter().number("member", status.member()).array("lines", lines).end()));
  }
}
