package dev.balsa.internal.member;

import dev.balsa.Member;
import dev.balsa.core.Bytes;
import dev.balsa.exception.RejectedException;
import dev.balsa.exception.UnknownOutcomeException;
import dev.balsa.internal.machine.CommandNames;
import dev.balsa.internal.machine.MachineType;
import dev.balsa.internal.requests.KeyLayout;
import dev.balsa.internal.requests.Requests;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.log.directory.MemberId;
import dev.balsa.node.NodeStatus;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Blocks state machine commands that another member does not support yet, because applying one
 * would stop that member. Thread-safe.
 */
final class KnownCommands {
  /*
   * At startup, each member publishes the commands that it supports under /machine/NAME/MEMBER.
   * Before proposing a command type for the first time, a member reads the other members' lists. A
   * list without the command indicates an older application version. A member without a list may
   * have just started, so the proposer waits; if no list appears, that member lacks the state
   * machine. A member that has no list and is not running does not block the command, because a
   * majority must suffice; if it later starts with an older version, it stops and reports what is
   * missing. A witness applies nothing, so it claims to support every command.
   */
  private static final String EVERYTHING = "*";

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private record Name(String machine, String command) {}

  /**
   * A member that blocks a command.
   *
   * @param line its published command list, or null
   */
  private record Blocker(long member, @Nullable String line) {}

  private final Requests requests;
  private final RunningMember member;
  private final Supplier<List<Member>> members;
  private final long self;
  private final Set<Name> knownToAll = ConcurrentHashMap.newKeySet();

  /** The deadline for each member that has not published a list yet. */
  private final Map<Long, Long> announceDeadlinesNanos = new ConcurrentHashMap<>();

  KnownCommands(Requests requests, RunningMember member, Supplier<List<Member>> members) {
    this.requests = requests;
    this.member = member;
    this.members = members;
    this.self = MemberId.number(member.identity().memberId());
  }

  /** Publishes this member's supported commands as soon as there is a leader. */
  void announce(List<MachineType<?, ?, ?>> types) {
    if (!types.isEmpty()) {
      member.threads().start("balsa-known-commands", () -> types.forEach(this::write));
    }
  }

  private void write(MachineType<?, ?, ?> type) {
    Bytes key = KeyLayout.machine(type.name(), self);
    while (member.node().status().phase() == NodeStatus.Phase.RUNNING) {
      try {
        if (member.node().status().witness()) {
          requests.writeWithoutResult(PutRequest.of(key, Bytes.utf8(EVERYTHING)));
        } else {
          Bytes line = Bytes.utf8(String.join(" ", type.known()));
          if (!requests.state().as(view -> Objects.equals(line, value(view, key))).await()) {
            requests.write(PutRequest.of(key, line), PutResponse.class).await();
          }
        }
        return;
      } catch (RuntimeException notYet) {
        if (!pause()) {
          return;
        }
      }
    }
  }

  private static @Nullable Bytes value(StoreView view, Bytes key) {
    List<KeyValue> found = view.range(RangeRequest.of(key)).kvs();
    return found.isEmpty() ? null : found.getFirst().value();
  }

  /**
   * Waits until all members support a command.
   *
   * @throws RejectedException if a member does not support it
   */
  void await(MachineType<?, ?, ?> type, Object command) {
    Name name = new Name(type.name(), CommandNames.of(type, command));
    while (!knownToAll.contains(name)) {
      Blocker holder = requests.state().as(view -> blocker(view, name)).await();
      if (holder == null) {
        knownToAll.add(name);
      } else if (holder.line() != null || hasMissedDeadline(holder.member())) {
        throw new RejectedException(
            RejectedException.Reason.UNSUPPORTED,
            "member "
                + holder.member()
                + (holder.line() == null
                    ? " has not announced support for "
                    : " runs an application version that does not support ")
                + name.command()
                + " of the state machine "
                + name.machine()
                + ": upgrade or remove that member");
      } else if (!pause()) {
        throw new UnknownOutcomeException("interrupted before the command was sent");
      }
    }
  }

  private @Nullable Blocker blocker(StoreView view, Name name) {
    Blocker silent = null;
    for (Member other : members.get()) {
      long id = other.id();
      if (id != self) {
        Bytes value = value(view, KeyLayout.machine(name.machine(), id));
        if (value != null) {
          List<String> known = List.of(value.utf8().split(" ", -1));
          if (!known.contains(name.command()) && !known.contains(EVERYTHING)) {
            return new Blocker(id, value.utf8());
          }
        } else if (member.isConnected(id) || (member.hasMet(id) && !hasMissedDeadline(id))) {
          silent = new Blocker(id, null);
        }
      }
    }
    return silent;
  }

  /** Returns whether the member's deadline for publishing its list has passed. */
  private boolean hasMissedDeadline(long other) {
    return requests.isOver(
        announceDeadlinesNanos.computeIfAbsent(other, first -> requests.deadlineNanos()));
  }

  /** Returns false if the thread was interrupted. */
  private boolean pause() {
    try {
      member.threads().await(new CompletableFuture<>(), PAUSE_NANOS);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
