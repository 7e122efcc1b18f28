package dev.balsa.node.sessions;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.node.FrozenState;
import dev.balsa.node.StateMachine;
import dev.balsa.node.sessions.SessionCommand.Close;
import dev.balsa.node.sessions.SessionCommand.KeepAlive;
import dev.balsa.node.sessions.SessionCommand.Numbered;
import dev.balsa.node.sessions.SessionCommand.Open;
import dev.balsa.node.sessions.SessionResult.Done;
import dev.balsa.node.sessions.SessionResult.Opened;
import dev.balsa.node.sessions.SessionResult.Reason;
import dev.balsa.node.sessions.SessionResult.Rejected;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that discardable results are bounded, and never affect which commands are applied. */
class DiscardableResultsTest {
  private static final SessionLimits LIMITS = new SessionLimits(8, 16, 4096, 8192, 1000);
  private static final int SHARE_BYTES = (int) LIMITS.bytesMax() / LIMITS.sessionsMax();
  private static final int STEPS = 400;

  /** A command names the length of its result, which is discardable after a "d". */
  private static final class Replica implements StateMachine {
    final List<Long> applied = new ArrayList<>();
    final boolean computesDiscardable;
    Sessions sessions = new Sessions(this);
    long index;

    Replica(boolean computesDiscardable) {
      this.computesDiscardable = computesDiscardable;
    }

    @Override
    public Bytes apply(Entry entry) {
      applied.add(entry.index());
      return isResultDiscardable(entry.payload()) && !computesDiscardable
          ? Bytes.EMPTY
          : resultOf(entry.payload());
    }

    @Override
    public boolean isResultDiscardable(Bytes command) {
      return command.at(0) == 'd';
    }

    @Override
    public FrozenState freeze() {
      return out -> {};
    }

    @Override
    public void restore(InputStream snapshot) {}

    SessionResult send(SessionCommand command) {
      index++;
      return SessionResult.decode(
          sessions.apply(new Entry(index, 1, EntryKind.COMMAND, command.encode())));
    }

    /** Sends a command twice, and returns whether the duplicate received the result. */
    boolean retains(long session, long number, long acknowledgedBelow, int length) {
      Numbered command =
          new Numbered(session, number, acknowledgedBelow, 0, Bytes.utf8("d" + length));
      assertThat(send(command)).isEqualTo(new Done(resultOf(command.command()), false));
      return send(command) instanceof Done;
    }

    long open() {
      return ((Opened) send(new Open(LIMITS))).session();
    }
  }

  private static Bytes resultOf(Bytes command) {
    return Bytes.wrap(new byte[Integer.parseInt(command.utf8().substring(1))]);
  }

  private static byte[] written(FrozenState state) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    state.writeTo(out);
    return out.toByteArray();
  }

  /** Draws the commands of clients that resend often and acknowledge rarely. */
  private static final class Clients {
    final SplittableRandom random;
    final boolean areRemote;
    final List<Long> open = new ArrayList<>();
    final Map<Long, List<Bytes>> applied = new HashMap<>();

    Clients(long seed) {
      random = new SplittableRandom(seed);
      areRemote = random.nextBoolean();
    }

    SessionCommand next(int step) {
      int choice = random.nextInt(100);
      if (open.isEmpty() || choice < 5) {
        return areRemote
            ? new Open(LIMITS, SessionCommand.REMOTE_MIN + step, step, random.nextInt(3))
            : new Open(LIMITS);
      }
      long session = open.get(random.nextInt(open.size()));
      List<Bytes> commands = requireNonNull(applied.get(session));
      int number = 1 + random.nextInt(commands.size() + 1);
      if (choice < 6) {
        return new Close(session);
      } else if (choice < 14) {
        return new KeepAlive(session, number, step);
      } else if (choice < 40 && number <= commands.size()) {
        return new Numbered(session, number, 1, step, commands.get(number - 1));
      }
      int length = Seeds.around(random, 16, SHARE_BYTES, LIMITS.resultBytesMax());
      Bytes command = Bytes.utf8((random.nextInt(6) == 0 ? "r" : "d") + length);
      return new Numbered(session, commands.size() + 1, 1, step, command);
    }

    void received(SessionCommand command, SessionResult result) {
      if (result instanceof Opened(long session)) {
        open.add(session);
        applied.put(session, new ArrayList<>());
      } else if (command instanceof Numbered numbered) {
        if (result instanceof Done done) {
          assertThat(done.result()).isEqualTo(resultOf(numbered.command()));
          if (!done.repeated()) {
            requireNonNull(applied.get(numbered.session())).add(numbered.command());
          }
        } else if (result.equals(new Rejected(Reason.EXPIRED))) {
          open.remove(numbered.session());
        } else if (result.equals(new Rejected(Reason.RESULT_DISCARDED))) {
          assertThat(numbered.command().utf8()).startsWith("d");
          assertThat(requireNonNull(applied.get(numbered.session())))
              .hasSizeGreaterThanOrEqualTo((int) numbered.number());
        }
      }
    }
  }

  static LongStream seeds() {
    return Seeds.take(50);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void sameCommandsAreAppliedWithoutDiscardableResults(long seed) {
    Clients clients = new Clients(seed);
    Replica member = new Replica(true);
    Replica tool = new Replica(false);
    for (int step = 0; step < STEPS; step++) {
      SessionCommand command = clients.next(step);
      clients.received(command, member.send(command));
      tool.send(command);
    }
    assertThat(tool.applied).isNotEmpty().isEqualTo(member.applied);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  @FaultsTest
  void restoredMemberReturnsSameResults(long seed) throws IOException {
    Clients clients = new Clients(seed);
    Replica member = new Replica(true);
    Replica restored = new Replica(true);
    for (int step = 0; step < STEPS; step++) {
      SessionCommand command = clients.next(step);
      // A snapshot is written while later commands are applied.
      FrozenState before = step % 7 == 0 ? member.sessions.freeze() : null;
      SessionResult result = member.send(command);
      if (before != null) {
        restored.sessions = new Sessions(restored);
        restored.sessions.restore(new ByteArrayInputStream(written(before)));
      }
      assertThat(restored.send(command)).isEqualTo(result);
      assertThat(restored.sessions.stateHash()).isEqualTo(member.sessions.stateHash());
      clients.received(command, result);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void storedResultsAreBounded(long seed) throws IOException {
    SplittableRandom random = new SplittableRandom(seed);
    Replica member = new Replica(true);
    long[] sessions = LongStream.generate(member::open).limit(LIMITS.sessionsMax()).toArray();
    int lengthMax = LIMITS.resultBytesMax();
    long retainedBytes = 0;
    for (long session : sessions) {
      long sessionBytes = 0;
      for (int number = 1; number <= 6; number++) {
        int length = random.nextInt(lengthMax);
        sessionBytes += member.retains(session, number, 1, length) ? length : 0;
      }
      assertThat(sessionBytes).isLessThan(LIMITS.resultBytesMax() + lengthMax);
      retainedBytes += sessionBytes;
    }
    assertThat(retainedBytes).isLessThan(2 * LIMITS.bytesMax() + lengthMax);
    assertThat(written(requireNonNull(member.sessions.freeze())))
        .hasSizeLessThan((int) retainedBytes + 2048);
  }

  @Test
  void acknowledgmentMakesRoomInSession() {
    Replica member = new Replica(true);
    long session = member.open();
    assertThat(member.retains(session, 1, 1, LIMITS.resultBytesMax())).isTrue();
    assertThat(member.retains(session, 2, 1, 1)).isFalse();
    assertThat(member.retains(session, 3, 2, 1)).isTrue();
  }

  @Test
  void sessionKeepsItsShareWhileAnotherFillsTheTable() {
    Replica member = new Replica(true);
    long large = member.open();
    long other = member.open();
    assertThat(member.retains(large, 1, 1, (int) LIMITS.bytesMax())).isTrue();
    assertThat(member.retains(other, 1, 1, SHARE_BYTES - SessionLimits.OVERHEAD_BYTES)).isTrue();
    assertThat(member.retains(other, 2, 1, 1)).isFalse();
    member.send(new Close(large));
    assertThat(member.retains(other, 3, 1, SHARE_BYTES)).isTrue();
  }
}
