package dev.balsa.server.admin;

import dev.balsa.etcd.health.HealthCheckRequest;
import dev.balsa.etcd.health.HealthCheckResponse;
import dev.balsa.etcd.health.HealthCheckResponse.ServingStatus;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.driver.RaftNode;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.rpc.MethodTable;

/**
 * The gRPC health service. As in etcd, the only service name is the empty one, which stands for the
 * whole member.
 */
public final class GrpcHealthService {
  private GrpcHealthService() {}

  public static void addTo(MethodTable methods, RaftNode node) {
    methods.add(
        "Health/Check",
        HealthCheckRequest.getDefaultInstance(),
        (call, request) -> {
          if (request.getService().isEmpty()) {
            call.respond(health(request, node));
          } else {
            call.respond(ApiError.of(ApiError.NOT_FOUND, "unknown service"));
          }
        });
    // The status changes only when the member stops, which also closes the stream.
    methods.add(
        "Health/Watch",
        HealthCheckRequest.getDefaultInstance(),
        (call, request) -> call.send(health(request, node)));
  }

  private static HealthCheckResponse health(HealthCheckRequest request, RaftNode node) {
    NodeStatus status = node.status();
    ServingStatus serving =
        status.phase() == NodeStatus.Phase.RUNNING
            ? ServingStatus.SERVING
            : ServingStatus.NOT_SERVING;
    return HealthCheckResponse.newBuilder()
        .setStatus(request.getService().isEmpty() ? serving : ServingStatus.SERVICE_UNKNOWN)
        .build();
  }
}
