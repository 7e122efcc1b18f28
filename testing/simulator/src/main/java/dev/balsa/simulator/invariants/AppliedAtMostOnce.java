package dev.balsa.simulator.invariants;

import dev.balsa.core.Bytes;
import dev.balsa.node.sessions.SessionAnswer;
import dev.balsa.node.sessions.SessionCommand;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command of a session is applied at most once, its answer is its own, a reported outcome is true
 * (dissertation §6.3), and the commands of one client take effect in the order of its calls. All
 * commands must be different.
 */
public final class AppliedAtMostOnce {
  /** The fate of a command that arrives again or late. */
  public enum What {
    /** It got the same answer as before. */
    REPEATED,
    /** Its client had given it up. */
    GIVEN_UP,
    /** Its session had expired. */
    EXPIRED,
    /** One before it had not been applied. */
    OUT_OF_ORDER
  }

  private record Place(long session, long number) {}

  /** The fate of a command. */
  private static final class Fate {
    final int client;
    final long place;
    @Nullable Bytes result;
    boolean notDone;

    Fate(int client, long place) {
      this.client = client;
      this.place = place;
    }
  }

  private static final String ONCE = "a session's command is applied at most once";

  private final Consumer<What> noticed;
  private final Map<Bytes, Fate> fates = new HashMap<>();
  private final Map<Place, Bytes> numbers = new HashMap<>();
  private final Map<Integer, Long> lastPlaces = new HashMap<>();

  /**
   * Of a cluster that has not started.
   *
   * @param noticed receives commands that arrived again or late
   */
  public AppliedAtMostOnce(Consumer<What> noticed) {
    this.noticed = noticed;
  }

  /**
   * A client calls its session with a command, which it may send more than once.
   *
   * @param client the client, also if it has several sessions one after the other
   */
  public void asked(int client, Bytes command) {
    fates.put(command, new Fate(client, fates.size()));
  }

  /** An entry was applied, by the first member to do so. */
  public void applied(SessionCommand.Numbered entry, Bytes result) {
    Fate fate = fates.get(entry.command());
    Place number = new Place(entry.session(), entry.number());
    if (fate == null) {
      return;
    }
    switch (SessionAnswer.decode(result)) {
      case SessionAnswer.Done done -> {
        Bytes other = numbers.putIfAbsent(number, entry.command());
        if (other != null && !other.equals(entry.command())) {
          throw new BrokenProperty(ONCE, "two commands have the same " + number);
        }
        if (done.repeated()) {
          repeated(number, fate, done.result());
        } else {
          first(number, fate, done.result());
        }
      }
      case SessionAnswer.Refused refused -> {
        switch (refused.why()) {
          case ANSWERED -> noticed.accept(What.GIVEN_UP);
          case EXPIRED -> noticed.accept(What.EXPIRED);
          case OUT_OF_ORDER -> noticed.accept(What.OUT_OF_ORDER);
          case TOO_MANY_RESULTS, TOO_MANY_BYTES -> {}
        }
      }
      case SessionAnswer.Opened opened ->
          throw new BrokenProperty(ONCE, "a command was answered with " + opened);
    }
  }

  private void first(Place number, Fate fate, Bytes result) {
    if (fate.result != null) {
      throw new BrokenProperty(ONCE, number + " is applied again");
    }
    if (fate.notDone) {
      throw new BrokenProperty(
          "a request reported as not done never happens",
          number + " is applied, its client was told it is not");
    }
    Long last = lastPlaces.put(fate.client, fate.place);
    if (last != null && last > fate.place) {
      throw new BrokenProperty(
          "a client's commands take effect in the order of its calls",
          number + " is applied after a later call of client " + fate.client);
    }
    fate.result = result;
  }

  private void repeated(Place number, Fate fate, Bytes result) {
    if (fate.result == null || !result.equals(fate.result)) {
      throw new BrokenProperty(
          "a command that comes again has the same answer", number + " has another one");
    }
    noticed.accept(What.REPEATED);
  }

  /** A client has its answer. */
  public void answered(Bytes command, Bytes result) {
    Fate fate = fates.get(command);
    if (fate == null || fate.result == null || !result.equals(fate.result)) {
      throw new BrokenProperty(
          "an answer is that of its command", "a client got another one, or before it was applied");
    }
  }

  /** A client got the answer that its command was not applied and never will be. */
  public void notDone(Bytes command) {
    Fate fate = fates.get(command);
    if (fate == null || fate.result != null) {
      throw new BrokenProperty(
          "a request reported as not done never happens",
          "a client is told so after it was applied");
    }
    fate.notDone = true;
  }
}
