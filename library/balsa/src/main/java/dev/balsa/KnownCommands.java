package dev.balsa;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.PutResponse;
import dev.balsa.log.directory.MemberId;
import dev.balsa.machine.CommandNames;
import dev.balsa.member.RunningMember;
import dev.balsa.node.NodeStatus;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.requests.Requests;
import dev.balsa.requests.StoreRequests;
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
 * Holds back commands of the program's state machines that the program of another member does not
 * know yet: it would stop at them. Safe for use by many threads.
 */
final class KnownCommands {
  /*
   * At its start each member writes which commands of a state machine its program knows, under
   * /machine/NAME/MEMBER. Before a member proposes a kind of command for the first time, it reads
   * what the others have written. A line without the command is that of an older program. A member
   * without a line may just have started, so it is waited for; if it writes none, its program does
   * not have the state machine.
   *
   * A member without a line that does not run, or has never started, holds nothing back, because a
   * majority must be enough. If it comes with an older program, it stops and says what it lacks.
   * A witness applies nothing, so it writes that it knows everything.
   */
  private static final String EVERYTHING = "*";

  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private record Name(String machine, String command) {}

  /**
   * A member that holds a command back.
   *
   * @param line what it has written, or null
   */
  private record Holder(long member, @Nullable String line) {}

  private final Requests requests;
  private final RunningMember member;
  private final Supplier<List<Member>> members;
  private final long self;
  private final Set<Name> knownToAll = ConcurrentHashMap.newKeySet();

  /** Until when a member without a line is waited for. */
  private final Map<Long, Long> patienceNanos = new ConcurrentHashMap<>();

  KnownCommands(Requests requests, RunningMember member, Supplier<List<Member>> members) {
    this.requests = requests;
    this.member = member;
    this.members = members;
    this.self = MemberId.number(member.identity().memberId());
  }

  /** Writes what the program of this member knows, as soon as there is a leader. */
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
          requests.writeUnanswered(PutRequest.of(key, Bytes.utf8(EVERYTHING)));
        } else {
          Bytes line = Bytes.utf8(String.join(" ", type.known()));
          if (!requests.read(view -> Objects.equals(line, value(view, key))).await()) {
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

  private static @Nullable Bytes value(StoreRequests.Reader view, Bytes key) {
    List<KeyValue> found = view.range(RangeRequest.of(key)).kvs();
    return found.isEmpty() ? null : found.getFirst().value();
  }

  /**
   * Waits until all members know a command.
   *
   * @throws NotDone if the program of one does not
   */
  void await(MachineType<?, ?, ?> type, Object command) {
    Name name = new Name(type.name(), CommandNames.of(type, command));
    while (!knownToAll.contains(name)) {
      Holder holder = requests.read(view -> holder(view, name)).await();
      if (holder == null) {
        knownToAll.add(name);
      } else if (holder.line() != null || isSilent(holder.member())) {
        throw new NotDone(
            NotDone.Reason.OLDER_MEMBER,
            "member "
                + holder.member()
                + (holder.line() == null
                    ? " does not say that it knows "
                    : " runs a program that does not know ")
                + name.command()
                + " of the state machine "
                + name.machine()
                + ": start it with this program, or remove it");
      } else if (!pause()) {
        throw new Unknown("interrupted before the command was sent");
      }
    }
  }

  private @Nullable Holder holder(StoreRequests.Reader view, Name name) {
    Holder silent = null;
    for (Member other : members.get()) {
      long id = other.id();
      if (id != self) {
        Bytes value = value(view, KeyLayout.machine(name.machine(), id));
        if (value != null) {
          List<String> known = List.of(value.utf8().split(" ", -1));
          if (!known.contains(name.command()) && !known.contains(EVERYTHING)) {
            return new Holder(id, value.utf8());
          }
        } else if (member.isConnected(id) || (member.hasMet(id) && !isSilent(id))) {
          silent = new Holder(id, null);
        }
      }
    }
    return silent;
  }

  /** Whether a member without a line had time enough to write it. */
  private boolean isSilent(long other) {
    return requests.isOver(patienceNanos.computeIfAbsent(other, first -> requests.deadlineNanos()));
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
