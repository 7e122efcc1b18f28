package dev.balsa.fuzz.store;

import dev.balsa.core.Bytes;
import dev.balsa.internal.machine.SchemaAnnouncement;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.codec.Origin;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.Request;
import dev.balsa.node.sessions.SessionCommand;

/** One step of an input of {@link CommandsTarget}. */
sealed interface Step {
  record Submit(Request request) implements Step {}

  record InSession(long session, long number, long below, long elapsedMillis, Request request)
      implements Step {}

  record OfSessions(SessionCommand command) implements Step {}

  record OfApplication(Replica.Ledger.Change change) implements Step {}

  record Announce(SchemaAnnouncement announcement) implements Step {}

  record Raw(Bytes command) implements Step {}

  /** Proposes the previous command with some of its bytes replaced. */
  record Alter(long position, long removed, Bytes inserted) implements Step {}

  /** Sets who sends the following requests, and the limits of the member that proposes them. */
  record Sender(Caller caller, StoreLimits limits, long waiterId, Origin origin) implements Step {}

  /** Runs the next step several times. */
  record Repeat(long times) implements Step {}

  record NewTerm() implements Step {}

  /** Restores a second replica from a snapshot. Both replicas apply the following commands. */
  record Restore() implements Step {}
}
