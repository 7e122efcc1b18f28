package dev.balsa.server.lock;

import dev.balsa.etcd.election.LeaderResponse;
import dev.balsa.kv.Change;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.Protos;
import dev.balsa.server.rpc.StoreAccess;
import dev.balsa.server.watch.WatchService;
import org.jspecify.annotations.Nullable;

/**
 * One {@code Observe} call. Sends the current leader and each value that it proclaims. As in etcd,
 * a lagging observer may miss a leader that has already resigned.
 */
final class ObserveCall {
  private final Call call;
  private final StoreAccess store;
  private final CandidateKeys keys;
  private final CallWatch watch;
  private @Nullable KeyValue leader;

  ObserveCall(Call call, StoreAccess store, WatchService watches, CandidateKeys keys) {
    this.call = call;
    this.store = store;
    this.keys = keys;
    watch = new CallWatch(call, watches, this::follow, () -> read(true));
  }

  void read(boolean serializable) {
    store.view(
        call,
        serializable,
        view ->
            keys.first(
                call,
                view,
                first -> {
                  announce(first.orElse(null), view.revision());
                  watch.start(view.revision() + 1, keys.range());
                }));
  }

  /** Returns whether the leader is gone. */
  private boolean follow(Change change) {
    if (leader == null || leader.key().equals(change.key())) {
      announce(change.after(), change.revision());
    }
    return leader == null;
  }

  private void announce(@Nullable KeyValue next, long revision) {
    if (next != null && !next.equals(leader)) {
      store.checkAccess(call);
      call.send(message(store, next, revision));
    }
    leader = next;
  }

  static LeaderResponse message(StoreAccess store, KeyValue leader, long revision) {
    return LeaderResponse.newBuilder()
        .setHeader(store.header(revision))
        .setKv(Protos.pair(leader))
        .build();
  }
}
