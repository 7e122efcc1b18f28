package dev.balsa.internal.grpc;

import dev.balsa.etcd.rpc.WatchCancelRequest;
import dev.balsa.etcd.rpc.WatchCreateRequest;
import dev.balsa.etcd.rpc.WatchRequest;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Sends the requests of a watch stream, and translates between the client's IDs of its watchers and
 * the server's. Thread-safe.
 *
 * <p>etcd's proxy ignores the requested ID, counts from 0, and answers in any order. Until a server
 * has shown that it keeps the requested IDs, only one creation is therefore in flight.
 */
final class WatchIds {
  /** The ID of a watcher that the client has canceled. */
  static final long NONE = -1;

  private final Consumer<WatchRequest> sender;
  private final Queue<WatchCreateRequest> unsent = new ArrayDeque<>();
  private final Queue<WatchCreateRequest> unanswered = new ArrayDeque<>();

  /** The server's ID of each wanted watcher, or NONE until it has been created. */
  private final Map<Long, Long> serverIds = new HashMap<>();

  private final Map<Long, Long> clientIds = new HashMap<>();
  private boolean hasCreated;
  private boolean keepsIds;

  WatchIds(Consumer<WatchRequest> sender) {
    this.sender = sender;
  }

  synchronized void create(WatchCreateRequest request) {
    serverIds.put(request.getWatchId(), NONE);
    unsent.add(request);
    sendDue();
  }

  private void sendDue() {
    while (!unsent.isEmpty() && (keepsIds || unanswered.isEmpty())) {
      WatchCreateRequest next = unsent.remove();
      unanswered.add(next);
      sender.accept(WatchRequest.newBuilder().setCreateRequest(next).build());
    }
  }

  /** Returns the request that the server has accepted with the given ID. */
  synchronized WatchCreateRequest created(long serverId) {
    WatchCreateRequest request = unanswered.remove();
    long id = request.getWatchId();
    keepsIds = serverId == id && (keepsIds || !hasCreated);
    hasCreated = true;
    if (serverIds.replace(id, serverId) == null) {
      sendCancel(serverId);
    } else {
      clientIds.put(serverId, id);
    }
    sendDue();
    return request;
  }

  /** Returns the request that the server has rejected. */
  synchronized WatchCreateRequest rejected() {
    WatchCreateRequest request = unanswered.remove();
    serverIds.remove(request.getWatchId());
    sendDue();
    return request;
  }

  synchronized void cancel(long id) {
    Long serverId = serverIds.remove(id);
    if (serverId != null && serverId != NONE) {
      clientIds.remove(serverId);
      sendCancel(serverId);
    }
  }

  private void sendCancel(long serverId) {
    var cancel = WatchCancelRequest.newBuilder().setWatchId(serverId);
    sender.accept(WatchRequest.newBuilder().setCancelRequest(cancel).build());
  }

  /** Returns the client's ID of a watcher, or {@link #NONE}. */
  synchronized long clientId(long serverId) {
    return clientIds.getOrDefault(serverId, NONE);
  }
}
