package dev.balsa.server.services;

import dev.balsa.core.HardState;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.etcd.rpc.StatusResponse;
import dev.balsa.kv.StoreView;
import dev.balsa.node.NodeStatus;
import dev.balsa.server.ApiError;
import dev.balsa.server.ServedMember;
import dev.balsa.server.ServerSettings;
import dev.balsa.server.Version;
import dev.balsa.server.client.StatusJson;
import dev.balsa.server.http.HttpExchange;
import dev.balsa.server.http.Reply;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.StoreAccess;
import io.netty.handler.codec.http.HttpResponseStatus;

/** Answers for health, version and status. */
public final class StatusService {
  /** The version of etcd that defines this API. */
  static final String ETCD_VERSION = "3.4.23";

  private final ServedMember member;
  private final ServerSettings settings;

  public StatusService(ServedMember member, ServerSettings settings) {
    this.member = member;
    this.settings = settings;
  }

  /** Healthy: a leader is known, and a linearizable read succeeds. */
  public void health(HttpExchange exchange) {
    if (member.replica().status().leader() == HardState.NONE) {
      exchange.answer(health("no leader"));
      return;
    }
    HealthService.linearizableRead(member, settings)
        .whenCompleteAsync(
            (read, failure) ->
                exchange.answer(
                    failure == null
                        ? Reply.ok(new JsonWriter().text("health", "true").end())
                        : health(ApiError.of(failure).message())),
            exchange.executor());
  }

  private static Reply health(String reason) {
    return Reply.json(
        HttpResponseStatus.SERVICE_UNAVAILABLE,
        new JsonWriter().text("health", "false").text("reason", reason).end());
  }

  public void version(HttpExchange exchange) {
    exchange.answer(
        Reply.ok(
            new JsonWriter()
                .text("etcdserver", ETCD_VERSION)
                .text("etcdcluster", "3.4.0")
                .text("balsa", Version.TEXT)
                .end()));
  }

  /** Etcd's Maintenance.Status. */
  public void maintenance(Call call, StoreAccess store) {
    NodeStatus status = member.replica().status();
    StoreView view = member.store().view();
    StatusResponse.Builder message =
        StatusResponse.newBuilder()
            .setHeader(store.header(view.revision()))
            .setVersion(ETCD_VERSION)
            .setDbSize(view.sizeBytes())
            .setDbSizeInUse(view.sizeBytes())
            .setLeader(status.leader())
            .setRaftIndex(status.lastIndex())
            .setRaftTerm(status.term())
            .setRaftAppliedIndex(status.appliedIndex());
    if (status.leader() == HardState.NONE) {
      message.addErrors("etcdserver: no leader");
    }
    call.answer(message.build());
  }

  /** All there is to know, in our own shape. */
  public void balsa(HttpExchange exchange) {
    exchange.answer(
        Reply.ok(
            StatusJson.writeStatus(
                member.identity(),
                member.replica().status(),
                member.store().view(),
                member.links().get())));
  }
}
