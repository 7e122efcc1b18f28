package dev.balsa.internal.schema;

import dev.balsa.internal.backend.Backend;
import dev.balsa.internal.machine.MachineType;
import dev.balsa.internal.machine.SchemaAnnouncement;
import dev.balsa.internal.machine.SchemaAnnouncement.Subject;
import dev.balsa.internal.running.RunningMember;
import dev.balsa.log.directory.MemberId;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Publishes a member's command schemas for the {@link CommandGate} of the other members, and again
 * if a delayed announcement from its previous run replaces them.
 *
 * <p>A member announces each schema twice. The provisional announcement is sent first, to hold back
 * commands while the member catches up. The confirmed one, which outlasts the process, follows only
 * when the member has applied every command that the provisional one came too late to hold back.
 */
public final class SchemaAnnouncer {

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final RunningMember member;
  private final Backend backend;
  private final List<MachineType<?, ?, ?>> types;

  private SchemaAnnouncer(RunningMember member, Backend backend, List<MachineType<?, ?, ?>> types) {
    this.member = member;
    this.backend = backend;
    this.types = types;
  }

  public static void start(
      RunningMember member, Backend backend, List<MachineType<?, ?, ?>> types) {
    if (!types.isEmpty()) {
      member.threads().start("balsa-schemas", new SchemaAnnouncer(member, backend, types)::run);
    }
  }

  private void run() {
    List<SchemaAnnouncement> provisional = announcements(Subject::provisional);
    List<SchemaAnnouncement> confirmed = announcements(UnaryOperator.identity());
    try {
      // The local state may be stale until this run has written, so the first write is
      // unconditional.
      boolean isAnnounced = false;
      boolean isConfirmed;
      do {
        isAnnounced = (isAnnounced && isApplied(provisional)) || publish(provisional);
        isConfirmed =
            isAnnounced
                && (isApplied(confirmed)
                    || (succeeds(member.node().read(Object::new)) && publish(confirmed)));
      } while (!member.threads().await(backend.stopped(), isConfirmed ? CHECK_NANOS : RETRY_NANOS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private List<SchemaAnnouncement> announcements(UnaryOperator<Subject> stage) {
    long self = MemberId.number(member.identity().memberId());
    return types.stream()
        .map(type ->
            new SchemaAnnouncement(
                stage.apply(new Subject(type.name(), self)), type.schema().encoded()))
        .toList();
  }

  private boolean isApplied(List<SchemaAnnouncement> announcements) {
    return announcements.stream()
        .allMatch(each -> Objects.equals(each.schema(), member.machines().schema(each.subject())));
  }

  private boolean publish(List<SchemaAnnouncement> announcements) throws InterruptedException {
    var writes = announcements.stream().map(each -> member.node().propose(each.encode()));
    return succeeds(CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new)));
  }

  private boolean succeeds(CompletableFuture<?> request) throws InterruptedException {
    return member.threads().await(request, Long.MAX_VALUE) && !request.isCompletedExceptionally();
  }
}
