package dev.balsa.golden;

import static dev.balsa.core.Bytes.utf8;

import dev.balsa.core.Bytes;
import dev.balsa.core.ConfigurationCodec;
import dev.balsa.core.EntryKind;
import dev.balsa.internal.machine.MachineCommand;
import dev.balsa.internal.machine.SchemaAnnouncement;
import dev.balsa.kv.requests.AddRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.node.sessions.SessionCommand;
import dev.balsa.node.sessions.SessionCommand.Close;
import dev.balsa.node.sessions.SessionCommand.KeepAlive;
import dev.balsa.node.sessions.SessionCommand.Numbered;
import dev.balsa.node.sessions.SessionCommand.Open;
import dev.balsa.node.sessions.SessionLimits;
import java.util.List;
import java.util.Map;

/** The commands for sessions and for an application's state machine. */
final class LibraryScript {
  private static final SessionLimits LIMITS = new SessionLimits(4, 2, 1024, 1 << 20, 1000);

  private LibraryScript() {}

  static void addSessions(Script log) {
    Bytes add = log.command(new AddRequest(utf8("/counter/visits"), 1));
    long idle = log.add("open a session", new Open(LIMITS));
    long closed = log.add("open a second session", new Open(LIMITS));
    long session = log.add("open a third session", new Open(LIMITS));
    log.add("first command", new Numbered(session, 1, 1, 250, add));
    log.add("repeated command", new Numbered(session, 1, 1, 500, add));
    log.add("early command", new Numbered(session, 3, 1, 500, add));
    log.add("second command", new Numbered(session, 2, 1, 500, add));
    log.add("many results", new Numbered(session, 3, 1, 500, add));
    log.add("close", new Close(closed));
    log.add("keep alive", new KeepAlive(session, 2, 750));
    log.add("acknowledged command", new Numbered(session, 1, 2, 1000, add));
    log.add("keep an expired session alive", new KeepAlive(idle, 1, 0));

    long remote = SessionCommand.REMOTE_MIN + 5;
    SessionLimits one = new SessionLimits(1, 16, 1024, 1 << 20, 60_000);
    Bytes zeros = utf8("zeros");
    log.add("put zeros", PutRequest.of(zeros, Bytes.wrap(new byte[900])));
    log.add("open a remote session", new Open(one, remote, 100, 77));
    log.add("many remote sessions", new Open(one, remote + 1, 100, 77));
    log.add("large result", new Numbered(remote, 1, 1, 200, log.command(RangeRequest.of(zeros))));
    log.add("many bytes of results", new Numbered(remote, 2, 1, 200, add));
    log.add("remote command", new Numbered(remote, 2, 2, 300, add));
  }

  static void addMachine(Script log) {
    log.add(
        "announce a schema",
        new SchemaAnnouncement(
                new SchemaAnnouncement.Subject("Ledger", 1), Ledger.TYPE.schema().encoded())
            .encode());
    log.add("deposit", command(new Ledger.Deposit("ann", 150)));
    for (Ledger.Outcome outcome : Ledger.Outcome.values()) {
      log.add(
          "result " + outcome,
          command(new Ledger.Audit(outcome, List.of(new Ledger.Note("é")), Map.of("ann", 1L))));
    }
    long session = log.add("open a session for audits", new Open(LIMITS.withResultsMax(16)));
    Bytes audit = command(new Ledger.Audit(Ledger.Outcome.THROWS, List.of(), Map.of()));
    for (int number = 1; number <= 7; number++) {
      log.add("audit " + number, new Numbered(session, number, 1, 0, audit));
    }
    log.add("repeated audit with a stored result", new Numbered(session, 6, 1, 0, audit));
    log.add("repeated audit with a discarded result", new Numbered(session, 7, 1, 0, audit));
  }

  /** Adds changes that a directory has only in its log, after its snapshot. */
  static void addTail(Script log) {
    log.append(
        "configuration",
        EntryKind.CONFIGURATION,
        ConfigurationCodec.encode(Directories.configuration(log.level)));
    log.add("set a value", PutRequest.of(utf8("greeting"), utf8("\"hello\"")));
    log.add("delete a key of the snapshot", DeleteRangeRequest.of(utf8("zeros")));
    log.add("deposit again", command(new Ledger.Deposit("ann", 25)));
  }

  private static Bytes command(Ledger.Change change) {
    return new MachineCommand("Ledger", Bytes.wrap(Ledger.TYPE.commands().encode(change))).encode();
  }
}
