package dev.balsa.playground;

import dev.balsa.core.Effect;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import dev.balsa.core.Trace;
import java.util.List;

/** An event in a world: {@link World#step} returns it, and a page can draw it. */
public sealed interface WorldEvent {
  /** The core of a member took a turn; a turn without events is a mere tick. */
  record Turned(long member, List<Event> events, List<Effect> effects) implements WorldEvent {
    public Turned {
      events = List.copyOf(events);
      effects = List.copyOf(effects);
    }
  }

  /**
   * A message is on its way.
   *
   * @param flight identifies this copy of the message in later events
   * @param arrivesNanos when it will be there
   */
  record Sent(Message message, long flight, long arrivesNanos) implements WorldEvent {}

  /** The caller delayed a message that was in flight. */
  record Delayed(long flight, long arrivesNanos) implements WorldEvent {}

  /** The caller dropped a message that was in flight. */
  record Dropped(long flight) implements WorldEvent {}

  /** A message will not arrive. */
  record Lost(Message message, Loss why) implements WorldEvent {}

  /**
   * A snapshot is on its way.
   *
   * @param index of the last entry in it
   * @param arrivesNanos when it will be there
   */
  record SnapshotSent(long from, long to, long index, long arrivesNanos) implements WorldEvent {}

  /**
   * A disk has synced.
   *
   * @param sequence all writes of the member up to this one will survive
   */
  record Synced(long member, long sequence) implements WorldEvent {}

  /**
   * A member stopped without warning.
   *
   * @param writesLost the number of writes that are lost, whole or in part
   */
  record Stopped(long member, int writesLost) implements WorldEvent {}

  /** A member started from the contents of its disk. */
  record Started(long member, long term, long votedFor, long lastIndex) implements WorldEvent {}

  /** A member does nothing until a time: its process sleeps. */
  record Paused(long member, long untilNanos) implements WorldEvent {}

  /** A member that was paused goes on. */
  record Resumed(long member) implements WorldEvent {}

  /** The disk of a member does nothing until a time. */
  record DiskHung(long member, long untilNanos) implements WorldEvent {}

  /** Messages of one direction no longer arrive. */
  record LinkCut(long from, long to) implements WorldEvent {}

  /** Messages of one direction arrive again. */
  record LinkMended(long from, long to) implements WorldEvent {}

  /** All directions work again. */
  record LinksHealed() implements WorldEvent {}

  /** Why a message does not arrive. */
  enum Loss {
    /** Chance. */
    CHANCE,
    /** The direction is cut. */
    CUT,
    /** The receiver does not run. */
    NOBODY_THERE
  }

  /** In words; a turn has a line for each event and effect. */
  default String text() {
    return switch (this) {
      case Turned turned -> text(turned);
      case Sent sent -> "sent " + Trace.line(sent.message()) + " arrives=" + sent.arrivesNanos();
      case Delayed delayed -> "delayed " + delayed.flight() + " arrives=" + delayed.arrivesNanos();
      case Dropped dropped -> "dropped " + dropped.flight();
      case Lost lost -> "lost " + Trace.line(lost.message()) + word(lost.why());
      case SnapshotSent sent ->
          "sent snapshot "
              + sent.index()
              + " "
              + sent.from()
              + "->"
              + sent.to()
              + " arrives="
              + sent.arrivesNanos();
      case Synced synced -> synced.member() + " synced " + synced.sequence();
      case Stopped stopped -> stopped.member() + " stopped lost=" + stopped.writesLost();
      case Started started ->
          started.member()
              + " started term="
              + started.term()
              + " vote="
              + started.votedFor()
              + " last="
              + started.lastIndex();
      case Paused paused -> paused.member() + " paused until=" + paused.untilNanos();
      case Resumed resumed -> resumed.member() + " resumed";
      case DiskHung hung -> hung.member() + " disk hangs until=" + hung.untilNanos();
      case LinkCut cut -> "cut " + cut.from() + "->" + cut.to();
      case LinkMended mended -> "mended " + mended.from() + "->" + mended.to();
      case LinksHealed healed -> "healed";
    };
  }

  private static String text(Turned turned) {
    StringBuilder text = new StringBuilder();
    text.append(turned.member()).append(turned.events().isEmpty() ? " ticks" : " turns");
    for (Event event : turned.events()) {
      text.append("\n  < ").append(Trace.line(event));
    }
    for (Effect effect : turned.effects()) {
      text.append("\n  > ").append(Trace.line(effect));
    }
    return text.toString();
  }

  private static String word(Loss why) {
    return switch (why) {
      case CHANCE -> " by chance";
      case CUT -> ", the link is cut";
      case NOBODY_THERE -> ", nobody is there";
    };
  }
}
