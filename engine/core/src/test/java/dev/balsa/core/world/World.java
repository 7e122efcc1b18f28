package dev.balsa.core.world;

import dev.balsa.core.Bytes;
import dev.balsa.core.Configuration;
import dev.balsa.core.Effect;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import dev.balsa.core.RarePath;
import dev.balsa.core.RoleName;
import dev.balsa.core.SnapshotMeta;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * A cluster under random faults, all derived from one seed. Messages are lost, duplicated, delayed
 * and reordered; disks are slow; servers are paused, isolated, or crash and lose unsynced writes.
 * The faults then stop, and the cluster must recover.
 */
public final class World {
  private static final long MILLI = 1_000_000;
  private static final long BAD_NANOS = 3_000 * MILLI;
  private static final long HEAL_NANOS = 2_000 * MILLI;

  private final long seed;
  private final SplittableRandom random;
  private final Chaos chaos;
  private final Map<Long, SimServer> servers = new TreeMap<>();
  private final Map<Long, List<Event>> inboxes = new HashMap<>();
  private final Set<Long> turnPlanned = new HashSet<>();
  private final Map<Long, Long> pausedUntil = new HashMap<>();
  private final Links links = new Links();
  private final Set<Long> syncing = new HashSet<>();
  private final Schedule schedule = new Schedule();
  private final Members members;
  private final Invariants invariants;
  private final Set<RarePath> marks;
  private long requestNumber;
  private long messagesSent;
  private boolean healed;

  /**
   * Creates a cluster.
   *
   * @param marks collects the rare paths that are taken
   */
  public World(long seed, Set<RarePath> marks) {
    this.seed = seed;
    this.marks = marks;
    this.random = new SplittableRandom(seed);
    this.chaos = Chaos.draw(random);
    List<Long> voters = new ArrayList<>();
    for (long id = 1; id <= chaos.servers(); id++) {
      voters.add(id);
    }
    Configuration configuration = new Configuration(voters);
    for (long id : voters) {
      servers.put(id, new SimServer(id, configuration, chaos.settings(random)));
    }
    for (long spare = 1; chaos.changesMembers() && spare <= Chaos.SPARES; spare++) {
      long id = chaos.servers() + spare;
      servers.put(id, new SimServer(id, Configuration.NONE, chaos.settings(random)));
    }
    this.members = new Members(configuration);
    this.invariants = new Invariants(servers, members);
  }

  public Chaos chaos() {
    return chaos;
  }

  /** Runs the fault phase, heals the cluster, and checks that it recovers. */
  public void run() {
    servers.values().forEach(this::start);
    every(chaos.proposalsPerSecond(), this::propose);
    every(chaos.readsPerSecond(), this::read);
    every(chaos.snapshotsPerSecond(), this::takeSnapshot);
    every(chaos.changesPerSecond(), this::change);
    every(chaos.transfersPerSecond(), this::transfer);
    every(chaos.crashesPerSecond(), this::crash);
    every(chaos.partitionsPerSecond(), this::repartition);
    every(chaos.pausesPerSecond(), this::pause);
    every(chaos.disksFilledPerSecond(), this::fillDisk);
    schedule.runUntil(BAD_NANOS);
    healed = true;
    links.heal();
    pausedUntil.clear();
    servers.values().stream().filter(server -> !server.isUp()).forEach(this::start);
    servers.keySet().forEach(this::planTurn);
    long sentBefore = messagesSent;
    schedule.runUntil(BAD_NANOS + HEAL_NANOS);
    checkServes();
    long perSecond = (messagesSent - sentBefore) * 1000 * MILLI / HEAL_NANOS;
    Invariants.require(perSecond < 20_000, "message storm: " + perSecond + " per second");
  }

  private List<SimServer> leaders() {
    return servers.values().stream().filter(each -> each.raft().role() == RoleName.LEADER).toList();
  }

  private void checkServes() {
    // A transfer to a higher-priority member may be in progress.
    long before = invariants.committed().size();
    for (int tries = 0; tries < 5 && invariants.committed().size() == before; tries++) {
      leaders()
          .forEach(each ->
              deliver(each.id(), new Event.Propose(++requestNumber, List.of(Bytes.utf8("last")))));
      schedule.runUntil(schedule.now() + 100 * MILLI);
    }
    Invariants.require(leaders().size() == 1, leaders().size() + " leaders at the end");
    SimServer leader = leaders().get(0);
    long id = ++requestNumber;
    invariants.readIssued(id);
    deliver(leader.id(), new Event.Read(id));
    schedule.runUntil(schedule.now() + 500 * MILLI);
    Invariants.require(invariants.committed().size() > before, "no commit at the end");
    servers.values().forEach(each -> invariants.atTheEnd(each, leader));
    Invariants.require(!invariants.isReadOpen(id), "the final read did not complete");
    invariants.checkTransfersEnded();
  }

  private void every(double perSecond, Runnable action) {
    if (perSecond < 0.01) {
      return;
    }
    long wait = (long) (-Math.log(1 - random.nextDouble()) / perSecond * 1000 * MILLI);
    schedule.at(
        schedule.now() + wait,
        () -> {
          if (!healed) {
            action.run();
            every(perSecond, action);
          }
        });
  }

  private SimServer pick() {
    return servers.get(1 + random.nextLong(servers.size()));
  }

  /** Prefers a server that is acting as leader, where requests and faults matter most. */
  private SimServer pickLeader() {
    SimServer server = pick();
    for (SimServer each : servers.values()) {
      if (each.isUp() && each.raft().role() == RoleName.LEADER && random.nextInt(3) > 0) {
        server = each;
      }
    }
    return server;
  }

  private void propose() {
    SimServer server = pickLeader();
    List<Bytes> commands = new ArrayList<>();
    for (int i = random.nextInt(4); i >= 0; i--) {
      byte[] command = new byte[random.nextInt(chaos.commandBytesMax())];
      random.nextBytes(command);
      commands.add(Bytes.wrap(command));
    }
    deliver(server.id(), new Event.Propose(++requestNumber, commands, pick().id()));
  }

  private void read() {
    SimServer server = pickLeader();
    if (server.isUp()) {
      long id = ++requestNumber;
      invariants.readIssued(id);
      SimServer from = pick();
      long term = from.isUp() && from.id() != server.id() ? from.raft().term() : 0;
      deliver(server.id(), new Event.Read(id, from.id(), term));
    }
  }

  private void transfer() {
    SimServer server = pickLeader();
    if (server.isUp()) {
      long id = ++requestNumber;
      invariants.transferRequested(id, server.id());
      deliver(server.id(), new Event.TransferLeadership(id, random.nextLong(servers.size() + 2)));
    }
  }

  /** The request may also go to a stale leader. */
  private void change() {
    SimServer server = pickLeader();
    if (server.isUp()) {
      deliver(
          server.id(),
          new Event.ChangeMembership(
              ++requestNumber, Members.draw(server.raft().configuration(), servers, random)));
    }
  }

  private void pause() {
    long until = schedule.now() + random.nextLong(400) * MILLI;
    pausedUntil.put(pickLeader().id(), until);
  }

  private void fillDisk() {
    long id = pick().id();
    deliver(id, new Event.DiskFull(random.nextInt(2000)));
    schedule.at(
        schedule.now() + random.nextLong(900) * MILLI, () -> deliver(id, new Event.DiskHasRoom()));
  }

  private void repartition() {
    links.repartition(random, servers.keySet(), pickLeader().id());
  }

  private void crash() {
    crash(random.nextBoolean() ? pickLeader() : pick(), random.nextLong(600) * MILLI);
  }

  private void crash(SimServer server, long downNanos) {
    if (!server.isUp()) {
      return;
    }
    server.crash(random.nextInt(server.disk().waiting() + 1));
    invariants.crashed(server.id());
    inboxes.get(server.id()).clear();
    syncing.remove(server.id());
    schedule.at(
        schedule.now() + downNanos,
        () -> {
          if (!server.isUp()) {
            start(server);
          }
        });
  }

  private void start(SimServer server) {
    server.start(seed, random.nextInt(server.disk().entries().size() + 1), schedule.now());
    inboxes.put(server.id(), new ArrayList<>());
    turnPlanned.remove(server.id());
    invariants.started(server);
    planTimer(server);
  }

  private void deliver(long to, Event event) {
    SimServer server = servers.get(to);
    if (server.isUp()) {
      inboxes.get(to).add(event);
      planTurn(to);
    }
  }

  private void planTurn(long id) {
    if (turnPlanned.add(id)) {
      int incarnation = servers.get(id).starts();
      long soonest = Math.max(schedule.now(), pausedUntil.getOrDefault(id, 0L));
      schedule.at(soonest + random.nextLong(MILLI / 2), () -> turn(id, incarnation));
    }
  }

  private void planTimer(SimServer server) {
    long deadline = server.raft().deadlineNanos();
    int incarnation = server.starts();
    schedule.at(
        deadline,
        () -> {
          if (server.isUp()
              && server.starts() == incarnation
              && server.raft().deadlineNanos() - schedule.now() <= 0) {
            planTurn(server.id());
          }
        });
  }

  private void turn(long id, int incarnation) {
    SimServer server = servers.get(id);
    if (!server.isUp() || server.starts() != incarnation) {
      return;
    }
    turnPlanned.remove(id);
    List<Event> inbox = inboxes.get(id);
    List<Event> events = new ArrayList<>(inbox);
    inbox.clear();
    if (random.nextInt(4) == 0) {
      // Each peer, the clients and the disk have separate queues, so any of them may be delayed.
      long late = random.nextLong();
      events.removeIf(event -> (late >> EventSource.of(event) & 1) == 1 && inbox.add(event));
    }
    if (!inbox.isEmpty()) {
      planTurn(id);
    }
    List<Effect> effects = server.step(schedule.now(), events);
    invariants.afterTurn(server, effects);
    for (Effect effect : effects) {
      if (effect instanceof Effect.Send send) {
        send(send.message());
      } else if (effect instanceof Effect.SendSnapshot send) {
        sendSnapshot(server, send);
      } else if (effect instanceof Effect.Noted noted) {
        marks.add(noted.path());
      }
    }
    planSync(server);
    planTimer(server);
  }

  private void takeSnapshot() {
    SimServer server = pick();
    if (!server.isUp() || server.raft().commitIndex() == 0) {
      return;
    }
    long index = server.raft().commitIndex();
    SnapshotMeta meta = members.meta(index, invariants.committed());
    int incarnation = server.starts();
    schedule.at(
        schedule.now() + random.nextLong(chaos.diskMaxMillis() * MILLI),
        () -> {
          if (server.isUp() && server.starts() == incarnation) {
            server.disk().save(meta, invariants.committed());
            long kept = random.nextInt(2) * random.nextLong(100);
            deliver(
                server.id(),
                new Event.SnapshotTaken(
                    meta, Math.max(0, index - kept), kept == 0 && index % 2 == 0));
            // A member that repairs its state fetches a snapshot although its log may be complete.
            SimServer repairing = pick();
            if (repairing.id() != server.id()
                && meta.configuration().voters().contains(repairing.id())
                && random.nextInt(4) == 0) {
              sendSnapshot(server, new Effect.SendSnapshot(repairing.id(), meta));
            }
          }
        });
  }

  /**
   * Sends the latest snapshot over a separate stream, which either fails or delivers it completely.
   */
  private void sendSnapshot(SimServer from, Effect.SendSnapshot send) {
    SnapshotMeta newest = from.disk().snapshot();
    Invariants.require(
        newest != null && newest.index() >= send.meta().index(),
        "the snapshot to send does not exist");
    SnapshotMeta meta = newest == null ? send.meta() : newest;
    int incarnation = from.starts();
    long slowest = healed ? 20 : 2 * chaos.delayMaxMillis();
    schedule.at(
        schedule.now() + random.nextLong(slowest * MILLI),
        () -> {
          SimServer to = servers.get(send.to());
          boolean broken =
              !to.isUp()
                  || links.isCut(from.id(), send.to())
                  || (!healed && random.nextDouble() < chaos.loss());
          if (!broken) {
            to.disk().save(meta, invariants.committed());
            deliver(to.id(), new Event.SnapshotReceived(meta));
          }
          if (from.isUp() && from.starts() == incarnation) {
            deliver(from.id(), new Event.SnapshotSent(to.id(), meta.index(), !broken));
          }
        });
  }

  private void planSync(SimServer server) {
    if (server.disk().waiting() == 0 || !syncing.add(server.id())) {
      return;
    }
    int incarnation = server.starts();
    long slowest = healed ? 2 : chaos.diskMaxMillis();
    schedule.at(
        schedule.now() + random.nextLong(slowest * MILLI),
        () -> {
          if (server.isUp() && server.starts() == incarnation) {
            syncing.remove(server.id());
            sync(server);
          }
        });
  }

  private void sync(SimServer server) {
    int waiting = server.disk().waiting();
    int count = random.nextInt(3) == 0 ? 1 + random.nextInt(waiting) : waiting;
    SimStorage.Synced synced = server.disk().sync(count);
    for (Message message : synced.thenSend()) {
      invariants.released(server, message);
      send(message);
    }
    synced.events().forEach(event -> deliver(server.id(), event));
    planSync(server);
  }

  private void send(Message message) {
    messagesSent++;
    int copies = 1;
    if (!healed) {
      copies = random.nextDouble() < chaos.loss() ? 0 : 1;
      copies += random.nextDouble() < chaos.duplication() ? 1 : 0;
      if (message instanceof Message.TimeoutNow
          && random.nextDouble() < chaos.crashesPerSecond() / 50) {
        // Crashes at random times almost never fit between this message and its delivery.
        crash(servers.get(message.to()), /* downNanos= */ 0);
      }
    }
    long lag = links.lagMillis(message.from(), message.to());
    for (int i = 0; i < copies; i++) {
      long slowest = healed ? 2 : chaos.delayMaxMillis();
      schedule.at(
          schedule.now() + random.nextLong(slowest * MILLI) + lag * MILLI,
          () -> {
            if (!links.isCut(message.from(), message.to())) {
              deliver(message.to(), new Event.Received(message));
            }
          });
    }
  }
}
