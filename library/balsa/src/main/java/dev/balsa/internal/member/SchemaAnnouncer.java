package dev.balsa.internal.member;

import dev.balsa.core.Bytes;
import dev.balsa.internal.machine.MachineType;
import dev.balsa.internal.machine.SchemaAnnouncement;
import dev.balsa.internal.machine.SchemaAnnouncement.Subject;
import dev.balsa.log.directory.MemberId;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Publishes a member's command schemas for the {@link CommandGate} of the other members, and again
 * if a delayed announcement from its previous run replaces them.
 */
final class SchemaAnnouncer {

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final RunningMember member;
  private final LocalBackend backend;
  private final List<MachineType<?, ?, ?>> types;
  private final Set<String> announced = new HashSet<>();

  private SchemaAnnouncer(
      RunningMember member, LocalBackend backend, List<MachineType<?, ?, ?>> types) {
    this.member = member;
    this.backend = backend;
    this.types = types;
  }

  static void start(RunningMember member, LocalBackend backend, List<MachineType<?, ?, ?>> types) {
    if (!types.isEmpty()) {
      member.threads().start("balsa-schemas", new SchemaAnnouncer(member, backend, types)::run);
    }
  }

  private void run() {
    try {
      long pauseNanos;
      do {
        for (MachineType<?, ?, ?> type : types) {
          announce(type);
        }
        pauseNanos = announced.size() == types.size() ? CHECK_NANOS : RETRY_NANOS;
      } while (!member.threads().await(backend.stopped(), pauseNanos));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The first write does not depend on a read, so a member announces before it has caught up. */
  private void announce(MachineType<?, ?, ?> type) throws InterruptedException {
    Subject subject = new Subject(type.name(), MemberId.number(member.identity().memberId()));
    Bytes schema = type.schema().encoded();
    if (announced.contains(type.name())
        && Objects.equals(schema, member.machines().schema(subject))) {
      return;
    }
    CompletableFuture<?> write =
        member.node().propose(new SchemaAnnouncement(subject, schema).encode());
    if (member.threads().await(write, Long.MAX_VALUE) && !write.isCompletedExceptionally()) {
      announced.add(type.name());
    }
  }
}
