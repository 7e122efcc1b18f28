package dev.balsa.server;

import dev.balsa.server.auth.AuthGate;
import dev.balsa.server.auth.AuthService;
import dev.balsa.server.cluster.ClusterService;
import dev.balsa.server.http.ClientLimits;
import dev.balsa.server.http.WorkerPool;
import dev.balsa.server.kv.KvService;
import dev.balsa.server.lease.LeaseService;
import dev.balsa.server.lock.ElectionService;
import dev.balsa.server.lock.LockService;
import dev.balsa.server.rpc.CallGate;
import dev.balsa.server.rpc.MethodTable;
import dev.balsa.server.rpc.StoreAccess;
import dev.balsa.server.services.GrpcHealthService;
import dev.balsa.server.services.MaintenanceService;
import dev.balsa.server.watch.WatchService;
import java.util.ArrayList;
import java.util.List;

/** Puts the services of etcd's API together, for all addresses and protocols of a server. */
final class EtcdServices implements AutoCloseable {
  private final MethodTable methods = new MethodTable();
  private final List<Runnable> closers = new ArrayList<>();
  final AuthGate authGate;

  EtcdServices(
      ServedMember member, ServerSettings settings, WorkerPool workers, ClientLimits clientLimits) {
    CallGate gate = new CallGate(member);
    methods.intercept(gate);
    closers.add(gate::close);
    GrpcHealthService.addTo(methods, member.replica());
    StoreAccess store = new StoreAccess(member);
    new KvService(member, store, settings, workers, clientLimits).addTo(methods);
    new MaintenanceService(member, store).addTo(methods);
    new ClusterService(member, store, 1).addTo(methods);
    WatchService watches = new WatchService(member, store, settings);
    watches.addTo(methods);
    new LeaseService(member, store, workers).addTo(methods);
    new LockService(store, watches, workers).addTo(methods);
    new ElectionService(store, watches, workers).addTo(methods);
    authGate = new AuthGate(member, store, settings.auth(), workers);
    methods.intercept(authGate);
    AuthService auth =
        new AuthService(member.identity().memberId(), store, settings.auth(), clientLimits);
    auth.addTo(methods);
    closers.add(auth::close);
  }

  MethodTable methods() {
    return methods;
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
  }
}
