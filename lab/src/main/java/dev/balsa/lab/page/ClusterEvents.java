package dev.balsa.lab.page;

import dev.balsa.log.directory.MemberId;
import dev.balsa.server.client.GatewayClient;
import dev.balsa.server.client.GatewayException;
import dev.balsa.server.client.MemberStatus;
import dev.balsa.server.json.JsonException;
import dev.balsa.server.json.JsonValue;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Follows the members of a cluster: reads their events, and asks for their status once a second.
 * Changes nothing in the cluster. Keeps the latest lines for readers that come later, and may write
 * all of them to a file. Safe for use by many threads.
 */
public final class ClusterEvents implements AutoCloseable {
  /** How many lines are kept for readers that come later. */
  static final int LINES_KEPT_MAX = 200_000;

  private static final long RELEASE_MILLIS = 50;
  private static final long RETRY_MILLIS = 200;
  private static final long ASK_MILLIS = 1_000;

  /** A member on a busy machine may answer late, but one that still sends events runs. */
  private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(2);

  private final Function<InetSocketAddress, GatewayClient> clients;
  private final String head;
  private final @Nullable RecordingWriter file;
  private final EventMerger merger = new EventMerger();

  /** Members without a known client port. */
  private final Set<Long> unasked = ConcurrentHashMap.newKeySet();

  private final Set<Long> silent = ConcurrentHashMap.newKeySet();
  private final Map<Long, Long> heardNanos = new ConcurrentHashMap<>();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final AtomicBoolean closing = new AtomicBoolean();
  private final List<String> lines = new ArrayList<>();
  private volatile boolean othersTellStops;
  private long forgotten;
  private long releasedNanos;
  private @Nullable String trouble;

  private ClusterEvents(
      String head, @Nullable Path file, Function<InetSocketAddress, GatewayClient> clients)
      throws IOException {
    this.head = head;
    this.clients = clients;
    this.file = file == null ? null : new RecordingWriter(file, head);
  }

  /**
   * Begins to follow.
   *
   * @param head the first line of a recording of these members, see {@link Recording#head}
   * @param members all of the cluster; those without a client port are known from the others
   * @param file where to write a recording, or null for nowhere
   * @param clients makes a client of one port
   */
  public static ClusterEvents follow(
      String head,
      List<ObservedMember> members,
      @Nullable Path file,
      Function<InetSocketAddress, GatewayClient> clients)
      throws IOException {
    ClusterEvents events = new ClusterEvents(head, file, clients);
    for (ObservedMember member : members) {
      events.unasked.add(member.id());
    }
    for (ObservedMember member : members) {
      if (member.client() != null) {
        events.follow(member.id(), member.client());
      }
    }
    events.begin("release events", events::release);
    return events;
  }

  private void follow(long member, InetSocketAddress client) {
    if (unasked.remove(member)) {
      silent.add(member);
      begin("events of " + member, () -> listen(member, client));
      begin("status of " + member, () -> ask(member, client));
    }
  }

  /**
   * Follows the member that answers at a client port, as soon as one does.
   *
   * @param cluster id of the cluster that it must belong to
   */
  public void await(InetSocketAddress port, String cluster) {
    begin(
        "member at " + port,
        () -> {
          while (!closing.get()) {
            try (GatewayClient client = clients.apply(port)) {
              MemberStatus status = client.status(port);
              if (status.cluster().equals(cluster)) {
                follow(MemberId.number(status.member()), port);
              }
              return;
            } catch (GatewayException none) {
              pause(ASK_MILLIS);
            }
          }
        });
  }

  private void begin(String name, Runnable task) {
    threads.add(Thread.ofVirtual().name(name).start(task));
  }

  /** The first line of the recording, without its end. */
  public String head() {
    return head;
  }

  private void listen(long member, InetSocketAddress port) {
    while (!closing.get()) {
      AtomicBoolean isFirst = new AtomicBoolean(true);
      try (GatewayClient client = clients.apply(port)) {
        client.events(
            port,
            0,
            true,
            line -> {
              if (isFirst.getAndSet(false)) {
                merger.begins(member);
              }
              heardNanos.put(member, System.nanoTime());
              merger.take(member, line, System.nanoTime(), System.currentTimeMillis());
              return !closing.get();
            });
      } catch (GatewayException | JsonException unreachable) {
        // The request for the status, once a second, reports the failure; this one only tries
        // again.
        isFirst.set(true);
      }
      pause(RETRY_MILLIS);
    }
  }

  private void ask(long member, InetSocketAddress port) {
    while (!closing.get()) {
      try (GatewayClient client = clients.apply(port)) {
        MemberStatus status = client.status(port);
        silent.remove(member);
        if (!merger.tellsState(member)) {
          tell("state", member, StatusLines.state(status));
        }
        tell("facts", member, StatusLines.facts(status, merger.shiftNanos(member)));
        StatusLines.ofOthers(status, unasked)
            .forEach((other, state) -> tell("state", other, state));
        tell("explained", member, StatusLines.explained(client.explain(port).lines()));
      } catch (GatewayException none) {
        Long heard = heardNanos.get(member);
        boolean isGone = heard == null || System.nanoTime() - heard > SILENT_NANOS;
        if (isGone && !othersTellStops && !silent.contains(member)) {
          stopped(member, "silent");
        }
      }
      pause(ASK_MILLIS);
    }
  }

  /** Takes silence no longer for a stop: the caller sees the processes and reports their ends. */
  void leaveStopsToOthers() {
    othersTellStops = true;
  }

  /**
   * Adds the event that a member has stopped.
   *
   * @param why killed, interrupted, or silent if the reason is unknown
   */
  void stopped(long member, String why) {
    silent.add(member);
    tell("stopped", member, Map.of("why", new JsonValue.Text(why)));
  }

  /** Adds an event that no member can report. */
  void tell(String kind, long member, Map<String, JsonValue> fields) {
    merger.tell(kind, member, fields, System.nanoTime());
  }

  private void release() {
    while (!closing.get()) {
      pause(RELEASE_MILLIS);
      release(System.nanoTime());
    }
  }

  /** Does nothing after {@link #close}, when the periodic thread may still make one last call. */
  synchronized void release(long nowNanos) {
    if (!closing.get()) {
      publish(nowNanos);
    }
  }

  private synchronized void publish(long nowNanos) {
    List<String> fresh = merger.release(nowNanos);
    releasedNanos = nowNanos - EventMerger.HOLD_NANOS;
    lines.addAll(fresh);
    if (lines.size() > LINES_KEPT_MAX) {
      int surplus = LINES_KEPT_MAX / 4;
      lines.subList(0, surplus).clear();
      forgotten += surplus;
    }
    notifyAll();
    if (file != null && trouble == null) {
      try {
        file.write(fresh);
      } catch (IOException e) {
        fail(e);
      }
    }
  }

  /** A full disk ends the recording, not the cluster. */
  private synchronized void fail(IOException e) {
    trouble = "The recording is not whole: " + e.getMessage();
  }

  /**
   * The next lines for a reader.
   *
   * @param lines JSON without line ends
   * @param next where to continue
   * @param nanos all events until this time are complete
   */
  record Portion(List<String> lines, long next, long nanos) {}

  /** The lines from a place on; waits for the next release if there are none yet. */
  synchronized Portion from(long place) throws InterruptedException {
    long before = releasedNanos;
    while (place >= forgotten + lines.size() && releasedNanos == before) {
      wait();
    }
    long next = forgotten + lines.size();
    int first = (int) (Math.max(place, forgotten) - forgotten);
    return new Portion(List.copyOf(lines.subList(first, lines.size())), next, releasedNanos);
  }

  private void pause(long millis) {
    try {
      Thread.sleep(millis);
    } catch (InterruptedException ending) {
      Thread.currentThread().interrupt();
    }
  }

  /** Why the recording is not whole, or null if it is. */
  public synchronized @Nullable String trouble() {
    return trouble;
  }

  /** Stops following, and writes the waiting lines. */
  @Override
  public void close() {
    if (closing.getAndSet(true)) {
      return;
    }
    threads.forEach(Thread::interrupt);
    publish(System.nanoTime() + EventMerger.HOLD_NANOS);
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      fail(e);
    }
  }
}
