package dev.balsa.fuzz.store;

import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.core.Check;
import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.fuzz.FuzzTarget;
import dev.balsa.internal.machine.MachineCommand;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.codec.Command;
import dev.balsa.kv.codec.Origin;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.node.FrozenState;
import dev.balsa.node.sessions.SessionCommand;
import dev.balsa.node.sessions.SessionResult;
import dev.balsa.server.events.CommandText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Runs an input as a sequence of {@link Step}s. Whatever a leader admits to the log must be applied
 * without an exception, which would stop every member at the same entry after each restart.
 */
final class CommandsTarget implements FuzzTarget {
  private static final int STEPS_MAX = 160;
  private static final int STORE_BYTES_MAX = 1 << 20;

  @Override
  public List<byte[]> seeds() throws ReflectiveOperationException {
    List<byte[]> seeds = new ArrayList<>();
    for (List<Step> steps : CommandSeeds.all()) {
      ByteWriter out = new ByteWriter(256);
      for (Step step : steps) {
        Structures.write(Step.class, step, out);
      }
      seeds.add(out.written().toArray());
    }
    return seeds;
  }

  @Override
  public boolean run(byte[] input) throws IOException, ReflectiveOperationException {
    return new Sequence(input).admittedAll;
  }

  @Override
  public int inputBytesMax() {
    return 512;
  }

  /** Every step may copy a store of the maximum size several times. */
  @Override
  public long allocationBytesMax() {
    return 16L * STEPS_MAX * STORE_BYTES_MAX;
  }

  /** The outcome of one input. */
  static final class Sequence {
    final Replica original = new Replica();

    /** The kinds of steps that ran, and of requests, callers and commands that succeeded. */
    final Set<Class<?>> succeeded = new HashSet<>();

    private Replica copy = new Replica();
    private Step.Sender sender =
        new Step.Sender(Caller.TRUSTED, StoreLimits.DEFAULT, 0, Origin.UNKNOWN);
    private Bytes previous = Bytes.EMPTY;
    private long index;
    private long term = 1;
    private int steps;
    private int repetitions;
    private boolean admittedAll = true;

    Sequence(byte[] input) throws IOException, ReflectiveOperationException {
      original.store.observer(this::checkResponse);
      ByteBuffer in = ByteBuffer.wrap(input);
      Structures structures = new Structures(in);
      runUntil(input.length / 2, in, structures);
      FrozenState frozen = original.freeze();
      copy = original.copy();
      Bytes snapshot = copy.restoredFrom;
      runUntil(input.length, in, structures);
      Check.that(Replica.written(frozen).equals(snapshot), "a frozen state does not change");
      Check.that(
          original.copy().restoredFrom.equals(Replica.written(copy.freeze())),
          "a restored replica ends in the same state");
      // The event stream describes every entry.
      Check.that(!CommandText.summary(previous).isEmpty(), "a command has a description");
    }

    private void runUntil(int end, ByteBuffer in, Structures structures)
        throws IOException, ReflectiveOperationException {
      while (in.position() < end
          && steps++ < STEPS_MAX
          && original.store.sizeBytes() < STORE_BYTES_MAX) {
        in.mark();
        Step step = (Step) structures.read(Step.class);
        run(step);
        succeeded.add(step.getClass());
        if (step instanceof Step.Repeat(long times)) {
          repetitions = Math.floorMod(times, STEPS_MAX / 2);
        } else if (--repetitions > 0) {
          in.reset();
        }
      }
    }

    private void run(Step step) throws IOException {
      switch (step) {
        case Step.Submit(Request request) -> propose(encode(request));
        case Step.InSession(long id, long number, long below, long millis, Request request) ->
            propose(
                new SessionCommand.Numbered(id, number, below, millis, encode(request)).encode());
        case Step.OfSessions(SessionCommand command) -> propose(command.encode());
        case Step.OfApplication(Replica.Ledger.Change change) -> {
          Bytes json = Bytes.wrap(Replica.LEDGER.commands().encode(change));
          propose(new MachineCommand(Replica.LEDGER.name(), json).encode());
        }
        case Step.Announce announce -> propose(announce.announcement().encode());
        case Step.Raw(Bytes command) -> propose(command);
        case Step.Alter(long position, long removed, Bytes inserted) -> {
          int length = previous.length();
          int from = Math.floorMod(position, length + 1);
          int to = from + Math.floorMod(removed, length - from + 1);
          ByteWriter out = new ByteWriter(length).raw(previous.slice(0, from)).raw(inserted);
          propose(out.raw(previous.slice(to, length)).written());
        }
        case Step.Sender next -> sender = next;
        case Step.Repeat _ -> {}
        case Step.NewTerm _ -> {
          Entry first = new Entry(++index, ++term, EntryKind.NO_OP, Bytes.EMPTY);
          original.machine.termStarted(first);
          copy.machine.termStarted(first);
        }
        case Step.Restore _ -> copy = original.copy();
      }
    }

    private Bytes encode(Request request) {
      Bytes encoded;
      try {
        encoded =
            Commands.encode(
                ClusterLevel.FIRST,
                request,
                sender.limits(),
                sender.caller(),
                sender.waiterId(),
                sender.origin());
      } catch (KvException e) {
        return Bytes.EMPTY; // which the leader rejects
      }
      Command decoded = Commands.decode(encoded);
      Check.that(decoded.request().equals(request), "a request is decoded as it was encoded");
      Check.that(decoded.caller().equals(sender.caller()), "a command keeps its caller");
      return encoded;
    }

    private void propose(Bytes command) {
      if (original.machine.rejection(command) != null) {
        admittedAll = false;
        return;
      }
      var _ = original.machine.classify(command);
      previous = command;
      Entry entry = new Entry(++index, term, EntryKind.COMMAND, command);
      Bytes result = original.machine.apply(entry);
      Check.that(copy.machine.apply(entry).equals(result), "replicas return the same result");
      Check.that(copy.summary().equals(original.summary()), "replicas stay in the same state");
      SessionCommand decoded = SessionCommand.decode(command);
      if (decoded instanceof SessionCommand.Plain
          || !(SessionResult.decode(result) instanceof SessionResult.Rejected)) {
        succeeded.add(decoded.getClass());
      }
    }

    private void checkResponse(
        Command command, Response response, StoreView before, StoreView after) {
      Check.that(
          Commands.decodeResponse(Commands.encodeResponse(ClusterLevel.FIRST, response))
              .equals(response),
          "a response is decoded as it was encoded");
      Check.that(after.revision() >= before.revision(), "the revision never decreases");
      if (response instanceof ErrorResponse) {
        Check.that(
            after.stateHash() == before.stateHash()
                || (after.revision() == before.revision()
                    && after.alarms().size() > before.alarms().size()),
            "a rejected request has no effect, except for the quota alarm");
      } else {
        succeeded.add(command.request().getClass());
        succeeded.add(command.caller().getClass());
      }
    }
  }
}
