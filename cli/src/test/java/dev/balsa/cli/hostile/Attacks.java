package dev.balsa.cli.hostile;

import static dev.balsa.cli.hostile.Count.BYTES_RECEIVED;
import static dev.balsa.cli.hostile.Count.BYTES_SENT;
import static dev.balsa.cli.hostile.Count.CONNECTIONS;
import static dev.balsa.cli.hostile.Count.ERRORS;
import static dev.balsa.cli.hostile.Count.REQUESTS;
import static dev.balsa.cli.hostile.Count.RESPONSES;
import static dev.balsa.cli.hostile.Count.STALLS;
import static dev.balsa.cli.hostile.Http2Connection.Reading.ALL;
import static dev.balsa.cli.hostile.Http2Connection.Reading.BRIEFLY;
import static dev.balsa.cli.hostile.Http2Connection.Reading.NEVER;
import static dev.balsa.cli.hostile.Http2Connection.Reading.NO_WINDOW;
import static dev.balsa.cli.hostile.Http2Connection.Reading.SLOWLY;
import static dev.balsa.cli.hostile.Messages.delete;
import static dev.balsa.cli.hostile.Messages.json;
import static dev.balsa.cli.hostile.Messages.lease;
import static dev.balsa.cli.hostile.Messages.post;
import static dev.balsa.cli.hostile.Messages.put;
import static dev.balsa.cli.hostile.Messages.range;
import static dev.balsa.cli.hostile.Messages.watch;
import static dev.balsa.cli.hostile.Operator.ATTACKER;
import static dev.balsa.cli.hostile.Operator.LARGE;
import static dev.balsa.cli.hostile.Operator.SMALL;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.cli.hostile.Attack.Trait;
import dev.balsa.cli.hostile.Http2Connection.Reading;
import dev.balsa.etcd.client.Rpc;
import dev.balsa.etcd.client.SessionRpc;
import dev.balsa.etcd.lock.LockRequest;
import dev.balsa.etcd.rpc.HashKVRequest;
import dev.balsa.etcd.rpc.LeaseKeepAliveRequest;
import dev.balsa.etcd.rpc.SnapshotRequest;
import dev.balsa.etcd.rpc.TxnRequest;
import dev.balsa.etcd.session.OpenSessionRequest;
import dev.balsa.testing.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The attacks. The documentation of this package describes them. */
final class Attacks {
  /** The most scans of the same keys that a member accepts in one transaction. */
  private static final int SCANS = 9;

  private static final int MB = 1_000_000;
  private static final int HOUR_SECONDS = 3600;

  /** The names of the attacks that append megabytes to the log. */
  private static final Pattern WRITERS =
      Pattern.compile(
          ".*-writes|pinned-.*|.*-watchers|watch-fan-out|huge-revision|(tls-)?random"
              + "|keepalives|lock-waiters|sessions|leases|keys");

  private Attacks() {}

  /** The attack on the quota is last, so that the members restart with a full store. */
  static List<Attack> all() {
    List<Attack> all = new ArrayList<>();
    Stream.of(connections(), requests(), responses())
        .flatMap(List::stream)
        .forEach(each -> all.add(each.orLimit("connections", "memory", "heap")));
    Stream.of(endedCalls(), random(), watchers(), work(), state()).forEach(all::addAll);
    all.replaceAll(
        each -> WRITERS.matcher(each.toString()).matches() ? each.with(Trait.WRITES) : each);
    return all;
  }

  private static List<Attack> connections() {
    int max = Attacker.CONNECTIONS_MAX;
    List<String> beginnings =
        List.of(
            "",
            Http2Connection.PREFACE.substring(0, 10),
            Http2Connection.PREFACE,
            "GET /health HTTP/1.1\r\nCookie: " + "x".repeat(8000));
    return List.of(
        new Attack(
            "idle-connections", CONNECTIONS, max, a -> a.openConnections(() -> a.grpc(NEVER))),
        new Attack(
            "busy-connections",
            CONNECTIONS,
            max,
            a ->
                a.openConnections(
                    () -> a.grpc(NEVER).stream(1, Rpc.WATCH, 1, () -> watch(ATTACKER, 0)))),
        // The smallest heap holds 910. Beyond that, an address loses its own connections.
        new Attack(
                "connections",
                RESPONSES,
                850,
                a -> a.flood(850, ALL, c -> watchers(c, 1, 1, 0).awaitOpenCalls(0)))
            .shared(),
        new Attack(
            "slow-handshakes",
            CONNECTIONS,
            max,
            a -> a.openConnections(() -> a.send(NEVER, beginnings.get((int) (a.next() % 4))))),
        new Attack("streams", REQUESTS, 50_000, a -> a.flood(4, ALL, c -> watchers(c, 100, 0, 0))),
        new Attack(
            "reset-streams",
            REQUESTS,
            20_000,
            a -> a.flood(2, ALL, c -> c.call(1, Rpc.RANGE, () -> range(LARGE)).cancel())));
  }

  private static List<Attack> requests() {
    return List.of(
        new Attack(
            "unread-errors",
            REQUESTS,
            20_000,
            a -> a.flood(2, NEVER, c -> c.emptyCall("no/Method"))),
        new Attack(
            "unread-acks",
            REQUESTS,
            100_000,
            a -> {
              a.flood(2, NEVER, c -> c.control(true));
              a.flood(2, NEVER, c -> c.control(false));
            }),
        new Attack(
            "unread-http",
            STALLS,
            20,
            a -> {
              String requests = "GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(1000);
              a.repeat(1, 50, () -> a.send(BRIEFLY, requests));
            }),
        new Attack(
            "unfinished-requests",
            BYTES_SENT,
            200 * MB,
            a -> {
              byte[] whole = Http2Connection.encode(put(ATTACKER, MB));
              offer(a, Rpc.PUT.toString(), Arrays.copyOf(whole, whole.length - 1));
            }),
        new Attack(
            "unfinished-http",
            BYTES_SENT,
            200 * MB,
            a -> {
              String whole = post("/v3/kv/put", " ".repeat(MB));
              String most = whole.substring(0, whole.length() - 1);
              a.repeat(100, 500, () -> a.send(NEVER, most));
            }),
        // Zeros are a sequence of empty messages, of which the method expects one.
        new Attack(
            "trailing-data",
            BYTES_SENT,
            200 * MB,
            a -> offer(a, "grpc.health.v1.Health/Watch", new byte[MB])));
  }

  private static List<Attack> responses() {
    return List.of(
        new Attack(
            "unread-ranges",
            STALLS,
            40,
            a -> {
              a.repeat(1, 80, () -> a.grpc(BRIEFLY).call(4, Rpc.RANGE, () -> range(LARGE)));
              a.repeat(1, 80, () -> a.grpc(NO_WINDOW).call(4, Rpc.RANGE, () -> range(LARGE)));
            }),
        new Attack(
                "unread-ranges",
                STALLS,
                2,
                a ->
                    a.repeat(
                        1, 1000, () -> a.grpc(BRIEFLY).call(64, Rpc.RANGE, () -> range(LARGE))))
            .shared(),
        new Attack(
            "unread-json",
            STALLS,
            40,
            a ->
                a.repeat(
                    1, 50, () -> a.send(BRIEFLY, post("/v3/kv/range", "{" + json(LARGE) + "}")))),
        new Attack(
            "slow-readers",
            RESPONSES,
            40,
            a ->
                a.flood(
                    50, SLOWLY, c -> c.call(2, Rpc.RANGE, () -> range(LARGE)).awaitOpenCalls(0))),
        new Attack(
            "pinned-ranges", STALLS, 35, a -> pin(a, Rpc.RANGE_STREAM, () -> range(ATTACKER))),
        new Attack(
            "pinned-snapshots",
            STALLS,
            35,
            a -> pin(a, Rpc.SNAPSHOT, SnapshotRequest::getDefaultInstance)));
  }

  /** Calls that have ended, so that whatever still refers to them is not charged for it. */
  private static List<Attack> endedCalls() {
    byte[] empty = Http2Connection.flaggedAsCompressed(new byte[0]);
    byte[] put = Http2Connection.encode(put(ATTACKER, 1));
    var withToken = Map.of("content-type", "application/grpc", "token", "t".repeat(15_000));
    Attacker.ConnectionStep resetCompressed =
        c -> {
          c.resetCalls(500, Rpc.WATCH.toString(), empty);
          // The error shows that the member has read this far.
          c.emptyCall("no/Method");
          c.flush().awaitOpenCalls(6);
        };
    Consumer<Attacker> resetPuts =
        a ->
            a.repeat(
                4,
                0,
                () -> {
                  try (Http2Connection c = a.grpc(ALL, true)) {
                    for (int i = 0; i < 1000; i++) {
                      c.send(c.open("POST", "/" + Rpc.PUT, withToken, false), put, true);
                      c.cancel();
                    }
                  }
                });
    // The first response uses up the window, so the short ones that follow cannot be sent.
    Consumer<Attacker> unreadResults =
        a ->
            a.flood(
                1,
                NO_WINDOW,
                c ->
                    c.call(1, Rpc.RANGE, () -> range(LARGE))
                        .call(200, Rpc.RANGE, () -> range("k".repeat(MB / 4))));
    return List.of(
        new Attack("reset-compressed", ERRORS, 100, a -> a.flood(150, ALL, resetCompressed))
            .with(Trait.AUTHENTICATION),
        new Attack("unread-results", BYTES_SENT, 60 * MB, unreadResults).orLimit("memory"),
        new Attack("leaderless-resets", REQUESTS, 5000, resetPuts).with(Trait.NO_LEADER),
        new Attack("restarted-resets", REQUESTS, 5000, resetPuts)
            .with(Trait.NO_LEADER)
            .with(Trait.RESTARTED));
  }

  private static List<Attack> random() {
    return List.of(
        random("random"),
        random("tls-random").with(Trait.TLS),
        random("anonymous-random").with(Trait.AUTHENTICATION),
        random("leaderless-random").with(Trait.NO_LEADER),
        random("restarted-tls-random").with(Trait.NO_LEADER).with(Trait.RESTARTED).with(Trait.TLS));
  }

  private static Attack random(String name) {
    long seed = Seeds.FIRST + name.hashCode();
    return new Attack(name, REQUESTS, 100, a -> RandomCalls.start(a, seed)).with(Trait.RANDOM);
  }

  private static List<Attack> watchers() {
    return List.of(
        new Attack(
                "watchers",
                RESPONSES,
                100_000,
                a ->
                    a.flood(
                        4,
                        ALL,
                        c -> c.stream(1, Rpc.WATCH, 1000, () -> watch(ATTACKER + a.next(), 0))))
            .orLimit("memory"),
        new Attack(
                "unread-watchers",
                STALLS,
                100,
                a -> {
                  a.repeat(1, 40, () -> watchers(a.grpc(BRIEFLY), 10, 2, 0));
                  a.repeat(1, 40, () -> watchers(a.grpc(NO_WINDOW), 10, 2, 0));
                  a.flood(1, ALL, c -> rewrite(a, c, 10, 100_000, 50));
                })
            .orLimit("memory"),
        new Attack(
            "historical-watchers",
            BYTES_RECEIVED,
            20 * MB,
            a ->
                a.start(() -> {
                  long first = a.operator.revision() + 1;
                  a.grpc(ALL).call(2000, Rpc.PUT, () -> put(ATTACKER, 1000)).awaitOpenCalls(0);
                  a.repeat(4, 0, () -> disconnectAfter(a, 500, c -> watchers(c, 10, 50, first)));
                })),
        new Attack(
            "watch-fan-out",
            BYTES_RECEIVED,
            200 * MB,
            a -> {
              a.flood(10, ALL, c -> watchers(c, 10, 10, 0).awaitOpenCalls(0));
              a.flood(1, ALL, c -> rewrite(a, c, 1, MB, 100));
            }),
        new Attack("huge-revision", BYTES_RECEIVED, 8 * MB, a -> a.start(() -> deleteWatched(a)))
            .with(Trait.MANY_KEYS));
  }

  private static List<Attack> work() {
    Attack largeWrites = new Attack("large-writes", RESPONSES, 30, a -> write(a, 3, 16, MB));
    Attack wrongPasswords =
        new Attack(
                "wrong-passwords",
                ERRORS,
                10,
                a ->
                    a.flood(
                        4,
                        ALL,
                        c ->
                            c.call(10, Rpc.AUTHENTICATE, () -> Messages.login("guess" + a.next()))
                                .awaitOpenCalls(150)))
            .orLimit("password_threads")
            .with(Trait.AUTHENTICATION);
    return List.of(
        new Attack(
                "expensive-reads",
                RESPONSES,
                2,
                a -> {
                  abandon(a, Rpc.TXN, Messages.sortedReads(SMALL, SCANS));
                  abandon(a, Rpc.HASH_KV, HashKVRequest.getDefaultInstance());
                })
            .with(Trait.MANY_KEYS),
        new Attack(
                "expensive-writes",
                RESPONSES,
                1,
                a -> abandon(a, Rpc.TXN, Messages.comparisons(SMALL, SCANS, put(ATTACKER, 1))))
            .with(Trait.MANY_KEYS),
        new Attack(
                "too-expensive-writes",
                ERRORS,
                1,
                a -> abandon(a, Rpc.TXN, Messages.comparisons(SMALL, 16, put(ATTACKER, 1))))
            .with(Trait.MANY_KEYS),
        largeWrites,
        largeWrites.shared(),
        new Attack("small-writes", RESPONSES, 10_000, a -> write(a, 8, 2000, 10)),
        new Attack("keepalives", RESPONSES, 10_000, a -> a.start(() -> renewLease(a))),
        wrongPasswords,
        wrongPasswords.shared());
  }

  private static List<Attack> state() {
    return List.of(
        new Attack("lock-waiters", RESPONSES, 2000, a -> a.flood(20, ALL, c -> waitForLock(a, c)))
            .orLimit("memory"),
        new Attack(
                "sessions",
                ERRORS,
                1,
                a ->
                    a.flood(
                        2,
                        ALL,
                        c ->
                            c.call(100, SessionRpc.OPEN, OpenSessionRequest::getDefaultInstance)
                                .awaitOpenCalls(100)))
            .with(Trait.SESSIONS),
        // Half of the leases expire during the attack.
        new Attack(
                "leases",
                RESPONSES,
                10_000,
                a ->
                    a.flood(
                        2,
                        ALL,
                        c ->
                            c.call(
                                    100,
                                    Rpc.LEASE_GRANT,
                                    () -> lease(0, a.next() % 2 == 0 ? 1 : HOUR_SECONDS))
                                .awaitOpenCalls(100)))
            .with(Trait.FILLS_STORE),
        // With a small heap, ZGC uses 2 MiB for an array of the larger size.
        new Attack(
                "keys",
                ERRORS,
                1000,
                a -> {
                  for (int bytes : List.of(1, 270_000)) {
                    a.flood(
                        1,
                        ALL,
                        c ->
                            c.call(10, Rpc.PUT, () -> put(ATTACKER + a.next(), bytes))
                                .awaitOpenCalls(10));
                  }
                })
            .orLimit("quota")
            .with(Trait.FILLS_STORE));
  }

  private static Http2Connection watchers(
      Http2Connection connection, int streams, int watchersEach, long revision)
      throws IOException, InterruptedException {
    return connection.stream(streams, Rpc.WATCH, watchersEach, () -> watch(ATTACKER, revision));
  }

  /** Sends a body on up to 200 new streams per second, and ends none of them. */
  private static void offer(Attacker a, String method, byte[] body) {
    a.flood(
        50,
        ALL,
        connection -> {
          connection.offer(method, body);
          Thread.sleep(250);
        });
  }

  /** Replaces the attacker's values, and compacts so that the store does not fill up. */
  private static void rewrite(
      Attacker a, Http2Connection connection, int keys, int valueBytes, int pauseMillis)
      throws IOException, InterruptedException {
    connection
        .call(keys, Rpc.PUT, () -> put(ATTACKER + a.next() % keys, valueBytes))
        .awaitOpenCalls(0);
    a.operator.compactBehind();
    Thread.sleep(pauseMillis);
  }

  /** Leaves one stream unread for each version of 4 MB of values. */
  private static <Q extends Message> void pin(Attacker a, Rpc<Q, ?> rpc, Supplier<Q> request) {
    a.flood(
        1,
        ALL,
        connection -> {
          rewrite(a, connection, 20, 200_000, 0);
          a.grpc(NO_WINDOW).call(1, rpc, request);
        });
  }

  /** Deletes all small keys in one revision, which JSON and gRPC clients watch. */
  private static void deleteWatched(Attacker a) throws IOException, InterruptedException {
    long revision = a.operator.revision() + 1;
    String create =
        "{\"create_request\":{%s,\"prev_kv\":true,\"start_revision\":%d}}"
            .formatted(json(SMALL), revision);
    for (Reading reading : List.of(ALL, BRIEFLY, BRIEFLY, BRIEFLY)) {
      a.send(reading, post("/v3/watch", create));
      a.grpc(reading).stream(1, Rpc.WATCH, 1, () -> watch(SMALL, revision));
    }
    a.grpc(ALL).call(1, Rpc.DELETE_RANGE, () -> delete(SMALL));
  }

  /** Waits for one response, to show that the request is valid. Then abandons 1,000 at a time. */
  private static <Q extends Message> void abandon(Attacker a, Rpc<Q, ?> rpc, Q request) {
    a.start(() -> {
      a.grpc(ALL).call(1, rpc, () -> request).awaitOpenCalls(0);
      a.repeat(1, 500, () -> disconnectAfter(a, 500, c -> c.call(1000, rpc, () -> request)));
    });
  }

  private static void disconnectAfter(Attacker a, int millis, Attacker.ConnectionStep step)
      throws IOException, InterruptedException {
    try (Http2Connection connection = a.grpc(ALL)) {
      step.run(connection);
      Thread.sleep(millis);
    }
  }

  /** Floods the log with writes that leave the store unchanged. */
  private static void write(Attacker a, int connections, int openCalls, int valueBytes) {
    TxnRequest txn = Messages.skipped(put(ATTACKER, valueBytes));
    int batch = Math.ceilDiv(openCalls, 20);
    a.flood(connections, ALL, c -> c.call(batch, Rpc.TXN, () -> txn).awaitOpenCalls(openCalls));
  }

  /** Each waiter needs a lease, which must exist before the lock is requested. */
  private static void waitForLock(Attacker a, Http2Connection connection)
      throws IOException, InterruptedException {
    long id = a.next();
    connection.call(1, Rpc.LEASE_GRANT, () -> lease(id, HOUR_SECONDS)).awaitLastCall();
    var lock = LockRequest.newBuilder().setName(ByteString.copyFromUtf8(ATTACKER)).setLease(id);
    connection.call(1, Rpc.LOCK, lock::build);
  }

  private static void renewLease(Attacker a) throws IOException, InterruptedException {
    a.grpc(ALL).call(1, Rpc.LEASE_GRANT, () -> lease(1, HOUR_SECONDS)).awaitLastCall();
    var request = LeaseKeepAliveRequest.newBuilder().setID(1).build();
    for (Reading reading : List.of(ALL, NO_WINDOW)) {
      a.flood(2, reading, c -> c.stream(1, Rpc.LEASE_KEEP_ALIVE, 10_000, () -> request));
    }
  }
}
