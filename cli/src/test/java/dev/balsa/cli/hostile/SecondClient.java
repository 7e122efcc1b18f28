package dev.balsa.cli.hostile;

import dev.balsa.cli.hostile.Attack.Trait;
import dev.balsa.cli.hostile.AttackResult.Service;
import dev.balsa.etcd.client.BlockingStream;
import dev.balsa.etcd.client.ClientException;
import dev.balsa.etcd.client.EtcdClient;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.client.SessionRpc;
import dev.balsa.etcd.rpc.LeaseKeepAliveRequest;
import dev.balsa.etcd.rpc.WatchRequest;
import dev.balsa.etcd.rpc.WatchResponse;
import dev.balsa.etcd.session.CloseSessionRequest;
import dev.balsa.etcd.session.OpenSessionRequest;
import dev.balsa.faults.LocalMember;
import dev.balsa.faults.workload.TextRequests;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A well-behaved client that repeats each {@link Operation} on its own thread, over one connection.
 * It never resends a request, so every error counts. Not thread-safe.
 */
final class SecondClient implements AutoCloseable {
  /** The prefix of the keys that this client writes. */
  static final String PREFIX = "second/";

  private static final String WATCHED = PREFIX + "watched/";
  private static final int PAUSE_MILLIS = 200;

  private final LocalMember member;
  private final Attack attack;
  private final Set<String> acknowledged;
  private final int ttlSeconds;
  private final EtcdClient client;

  /** Platform threads, which the attacker's virtual threads cannot delay. */
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private final Map<Operation, Future<Service>> services = new EnumMap<>(Operation.class);
  private final CountDownLatch finishing = new CountDownLatch(1);
  private volatile boolean hasFailed;
  private long lease;
  private @Nullable BlockingStream<WatchRequest, WatchResponse> olderWatcher;

  /**
   * Creates a client.
   *
   * @param acknowledged a thread-safe set that receives the key of each acknowledged write
   * @param ttlSeconds the TTL of the lease that it keeps alive
   */
  SecondClient(LocalMember member, Attack attack, Set<String> acknowledged, int ttlSeconds) {
    this.member = member;
    this.attack = attack;
    this.acknowledged = acknowledged;
    this.ttlSeconds = ttlSeconds;
    this.client = new EtcdClient(member.clientAddress(), Operator.SETTINGS);
  }

  /** Performs each operation once, without measuring it, and then starts to repeat them. */
  void start() throws IOException {
    List<Operation> operations = new ArrayList<>();
    if (attack.has(Trait.AUTHENTICATION)) {
      operations.add(Operation.LOGIN);
    }
    if (attack.has(Trait.SESSIONS)) {
      operations.add(Operation.SESSION);
    }
    operations.addAll(
        List.of(
            Operation.PUT,
            Operation.READ,
            Operation.WATCH,
            Operation.CONNECT,
            Operation.KEEPALIVE));
    if (attack.has(Trait.NO_LEADER)) {
      operations = List.of(Operation.PROBE);
    }
    for (Operation operation : operations) {
      perform(operation);
    }
    operations.forEach(each -> services.put(each, threads.submit(() -> repeat(each))));
  }

  boolean hasFailed() {
    return hasFailed;
  }

  /** Begins each operation once more, and waits until all have ended. */
  Map<Operation, Service> finish() throws InterruptedException {
    finishing.countDown();
    Map<Operation, Service> results = new EnumMap<>(Operation.class);
    for (var service : services.entrySet()) {
      try {
        results.put(service.getKey(), service.getValue().get());
      } catch (ExecutionException e) {
        throw new IllegalStateException("the second client failed", e);
      }
    }
    return results;
  }

  private Service repeat(Operation operation) throws InterruptedException {
    List<String> errors = new ArrayList<>();
    long attempts = 0;
    long worstNanos = 0;
    for (boolean isLast = false; !isLast; attempts++) {
      isLast = finishing.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
      long start = System.nanoTime();
      try {
        perform(operation);
      } catch (ClientException | IOException e) {
        String reason = String.valueOf(e.getMessage());
        boolean isFull = reason.contains("database space exceeded") || reason.contains("NOSPACE");
        if (!(isFull && attack.has(Trait.FILLS_STORE))) {
          errors.add(reason);
          hasFailed = true;
        }
      }
      worstNanos = Math.max(worstNanos, System.nanoTime() - start);
    }
    return new Service(attempts - errors.size(), errors, Duration.ofNanos(worstNanos));
  }

  private void perform(Operation operation) throws IOException {
    switch (operation) {
      case PUT -> put(PREFIX + UUID.randomUUID());
      case READ -> {
        int keys = client.call(Rpc.RANGE, Messages.range(Operator.LARGE)).getKvsCount();
        require(keys == Operator.LARGE_KEYS, "the response has " + keys + " keys");
      }
      case WATCH -> watch();
      case KEEPALIVE -> keepAlive();
      case CONNECT -> connect();
      case PROBE -> member.httpGet("/livez", Operator.TIMEOUT);
      case LOGIN -> client.login(Operator.USER, Operator.PASSWORD);
      case SESSION -> {
        var session = client.call(SessionRpc.OPEN, OpenSessionRequest.getDefaultInstance());
        client.call(
            SessionRpc.CLOSE,
            CloseSessionRequest.newBuilder().setSession(session.getSession()).build());
      }
    }
  }

  private void put(String key) {
    client.call(Rpc.PUT, TextRequests.put(key, ""));
    acknowledged.add(key);
  }

  private void watch() throws IOException {
    var older = olderWatcher == null ? newWatcher() : olderWatcher;
    olderWatcher = null;
    try (var newer = newWatcher()) {
      String key = WATCHED + UUID.randomUUID();
      put(key);
      awaitEvent(newer, key);
      awaitEvent(older, key);
      olderWatcher = older;
    } finally {
      if (olderWatcher == null) {
        older.close();
      }
    }
  }

  private BlockingStream<WatchRequest, WatchResponse> newWatcher() throws IOException {
    var stream = client.stream(Rpc.WATCH);
    stream.send(Messages.watch(WATCHED, 0));
    require(next(stream).getCreated(), "the watcher was not created");
    return stream;
  }

  private static void awaitEvent(BlockingStream<WatchRequest, WatchResponse> stream, String key)
      throws IOException {
    // An earlier put that failed may have taken effect since.
    boolean found = false;
    while (!found) {
      found =
          next(stream).getEventsList().stream()
              .anyMatch(event -> event.getKv().getKey().toStringUtf8().equals(key));
    }
  }

  private static WatchResponse next(BlockingStream<WatchRequest, WatchResponse> stream)
      throws IOException {
    WatchResponse response = stream.next(Operator.TIMEOUT);
    if (response == null) {
      throw new IOException("no watch response within " + Operator.TIMEOUT.toSeconds() + " s");
    }
    String reason = response.getCompactRevision() > 0 ? "compacted" : response.getCancelReason();
    require(!response.getCanceled(), "the watcher was canceled: " + reason);
    return response;
  }

  private void keepAlive() throws IOException {
    if (lease == 0) {
      lease = client.call(Rpc.LEASE_GRANT, Messages.lease(0, ttlSeconds)).getID();
    }
    var request = LeaseKeepAliveRequest.newBuilder().setID(lease).build();
    if (client.call(Rpc.LEASE_KEEP_ALIVE, request).getTTL() <= 0) {
      lease = 0;
      throw new IOException("the lease has expired");
    }
  }

  private void connect() throws IOException {
    try (EtcdClient other = new EtcdClient(member.clientAddress(), Operator.SETTINGS)) {
      other.call(Rpc.RANGE, TextRequests.get(PREFIX));
    } catch (ClientException e) {
      // This client has not logged in.
      if (!(attack.has(Trait.AUTHENTICATION) && e.reason().contains("user name is empty"))) {
        throw e;
      }
    }
    member.httpGet("/health", Operator.TIMEOUT);
  }

  private static void require(boolean condition, String otherwise) throws IOException {
    if (!condition) {
      throw new IOException(otherwise);
    }
  }

  @Override
  public void close() {
    threads.shutdownNow();
    client.close();
    threads.close();
  }
}
