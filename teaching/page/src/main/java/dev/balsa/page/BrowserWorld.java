package dev.balsa.page;

import dev.balsa.core.Bytes;
import dev.balsa.core.Settings;
import dev.balsa.core.json.JsonWriter;
import dev.balsa.page.challenge.Attempt;
import dev.balsa.page.challenge.Challenge;
import dev.balsa.page.challenge.Move;
import dev.balsa.playground.EventLines;
import dev.balsa.playground.Plan;
import dev.balsa.playground.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.teavm.jso.JSExport;

/**
 * The functions that the page calls. They take and return only numbers and strings, and the lines
 * that they return are those of {@link EventLines}.
 *
 * <p>The only faults and requests are those that the visitor triggers. There is one simulation and
 * one challenge attempt at a time.
 */
public final class BrowserWorld {
  private static final long NANOS_PER_MICRO = 1_000;
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long DELAY_NANOS = 50 * NANOS_PER_MILLI;
  private static final int KIB = 1024;
  private static final int DAY_MILLIS = 86_400_000;

  private static @Nullable World world;
  private static @Nullable EventLines lines;
  private static @Nullable Attempt attempt;

  private BrowserWorld() {}

  /** Does nothing. TeaVM requires an entry point. */
  public static void main(String[] arguments) {}

  /** Starts a new simulation and returns its initial event lines. */
  @JSExport
  public static String begin(
      int seed,
      int members,
      int electionMillis,
      int heartbeatMillis,
      int delayMicrosMin,
      int delayMicrosMax,
      int syncMicrosMin,
      int syncMicrosMax) {
    World fresh =
        new World(
            new Plan(
                seed,
                members,
                new Settings(
                    electionMillis,
                    heartbeatMillis,
                    /* commandBytesMax= */ KIB,
                    /* appendBytesMax= */ KIB,
                    /* windowBytesMax= */ KIB,
                    /* uncommittedBytesMax= */ 16 * KIB,
                    /* recentBytesMax= */ 256 * KIB,
                    /* readsMax= */ 8),
                new Plan.Links(delayMicrosMin, delayMicrosMax, 0, 0),
                new Plan.Disks(syncMicrosMin, syncMicrosMax),
                new Plan.Load(
                    /* pauseMicrosMax= */ 0, /* commandsMax= */ 1, /* commandBytesMax= */ 24),
                new Plan.FaultSchedule(0, DAY_MILLIS, 0)));
    world = fresh;
    lines = new EventLines(fresh);
    return lines().write(fresh.seen());
  }

  /**
   * Advances to the given time, in microseconds since the start, and returns the new event lines.
   */
  @JSExport
  public static String run(int micros) {
    long untilNanos = micros * NANOS_PER_MICRO;
    StringBuilder out = new StringBuilder();
    while (world().nextNanos() <= untilNanos) {
      // Written after each step, so that each line has its own time.
      out.append(lines().write(world().step()));
    }
    world().idleUntil(untilNanos);
    return out.toString();
  }

  /**
   * Performs an action at the current time.
   *
   * @param what kill, power, start, pause, hang, cut, mend, heal, propose, read, join, change,
   *     transfer, snapshot, withhold-hints, drop or delay
   * @param one the target member, or the source of a link
   * @param two the destination of a link; the new member or leader; the duration of a pause or disk
   *     stall in milliseconds; or the size in bytes to which a command is padded with spaces
   * @param text the command to propose; the comma-separated IDs of the new voters; or the 1-based
   *     position of a message among those in flight on its link
   * @return the resulting event lines
   * @throws IllegalArgumentException if there is no such action or member
   */
  @JSExport
  public static String act(String what, int one, int two, String text) {
    switch (what) {
      case "kill" -> world().kill(one);
      case "power" -> world().powerOff(one);
      case "start" -> world().start(one);
      case "pause" -> world().pause(one, world().nowNanos() + two * NANOS_PER_MILLI);
      case "hang" -> world().hangDisk(one, world().nowNanos() + two * NANOS_PER_MILLI);
      case "cut" -> world().cut(one, two);
      case "mend" -> world().restore(one, two);
      case "heal" -> world().heal();
      case "propose" ->
          world()
              .propose(
                  one, List.of(Bytes.utf8(text + " ".repeat(Math.max(0, two - text.length())))));
      case "read" -> world().read(one);
      case "join" -> world().join();
      case "change" -> world().change(one, ids(text));
      case "transfer" -> world().transfer(one, two);
      case "snapshot" -> world().snapshot(one);
      case "withhold-hints" -> world().withholdHints();
      case "drop" -> world().network().drop(one, two, Integer.parseInt(text));
      case "delay" -> world().network().delay(one, two, Integer.parseInt(text), DELAY_NANOS);
      default -> throw new IllegalArgumentException("unknown action: " + what);
    }
    return lines().write(world().seen());
  }

  /**
   * Parses single-digit IDs. Avoids regular expressions, which would double the size of the page.
   */
  private static List<Long> ids(String text) {
    List<Long> ids = new ArrayList<>();
    for (int i = 0; i < text.length(); i += 2) {
      ids.add((long) (text.charAt(i) - '0'));
    }
    return ids;
  }

  /** Returns a 64-bit digest of all events so far, in hexadecimal. */
  @JSExport
  public static String digest() {
    return world().digest();
  }

  /**
   * Begins an attempt at a challenge.
   *
   * @return the lines that lead to the student's starting state
   */
  @JSExport
  public static String beginAttempt(String challenge, String student, boolean ruleRemoved) {
    attempt = new Attempt(Challenge.of(challenge), student, ruleRemoved);
    return attempt.takeLines();
  }

  /**
   * Plays one move of the attempt.
   *
   * @return a JSON object with {@code possible}, {@code outcome}, {@code detail} and {@code lines}
   */
  @JSExport
  public static String move(String challenge, String move) {
    Attempt current = Objects.requireNonNull(attempt);
    boolean possible = current.play(Move.parse(move, Challenge.of(challenge).nodes()).get(0));
    return new JsonWriter()
        .bool("possible", possible)
        .text("outcome", current.outcome().name())
        .text("detail", current.detail())
        .number("nanos", current.nowNanos())
        .text("lines", current.takeLines())
        .end();
  }

  /** Returns why untrusted text is not a list of moves, or an empty string if it is one. */
  @JSExport
  public static String checkMoves(String challenge, String moves) {
    try {
      Move.parse(moves, Challenge.of(challenge).nodes());
      return "";
    } catch (IllegalArgumentException malformed) {
      return String.valueOf(malformed.getMessage());
    }
  }

  /** Returns whether moves that passed {@link #checkMoves} solve a challenge. */
  @JSExport
  public static boolean solves(String challenge, String student, String moves) {
    return Challenge.of(challenge).fault(student, moves).isEmpty();
  }

  /** See {@link Challenge#keepsCredit}. The moves must have passed {@link #checkMoves}. */
  @JSExport
  public static boolean keepsCredit(
      String challenge, String student, String moves, String version) {
    return Challenge.of(challenge).keepsCredit(student, moves, version);
  }

  /** Returns the number that identifies a student's starting state in links. */
  @JSExport
  public static int startId(String challenge, String student) {
    return Challenge.of(challenge).startId(student);
  }

  /** Returns the model solution for a student's starting state. */
  @JSExport
  public static String solution(String challenge, String student) {
    return Challenge.of(challenge).solution(student);
  }

  private static World world() {
    World begun = world;
    if (begun == null) {
      throw new IllegalStateException("call begin first");
    }
    return begun;
  }

  private static EventLines lines() {
    EventLines eventLines = lines;
    if (eventLines == null) {
      throw new IllegalStateException("call begin first");
    }
    return eventLines;
  }
}
