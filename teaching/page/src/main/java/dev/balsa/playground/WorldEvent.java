package dev.balsa.playground;

import dev.balsa.core.Effect;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import dev.balsa.core.Trace;
import java.util.List;

/** A simulation event, as returned by {@link World#step}. */
public sealed interface WorldEvent {
  /** A member's core took a turn. A turn without events is a timer tick. */
  record Turned(long member, List<Event> events, List<Effect> effects) implements WorldEvent {
    public Turned {
      events = List.copyOf(events);
      effects = List.copyOf(effects);
    }
  }

  /**
   * A message was sent.
   *
   * @param flight identifies this copy of the message in later events
   * @param arrivesNanos the arrival time
   */
  record Sent(Message message, long flight, long arrivesNanos) implements WorldEvent {}

  /** The caller delayed a message that was in flight. */
  record Delayed(long flight, long arrivesNanos) implements WorldEvent {}

  /** The caller dropped a message that was in flight. */
  record Dropped(long flight) implements WorldEvent {}

  /** A message was lost. */
  record Lost(Message message, Loss reason) implements WorldEvent {}

  /**
   * A snapshot was sent.
   *
   * @param index the index of its last entry
   * @param arrivesNanos the arrival time
   */
  record SnapshotSent(long from, long to, long index, long arrivesNanos) implements WorldEvent {}

  /**
   * A disk completed a sync.
   *
   * @param sequence the member's writes up to this sequence number are durable
   */
  record Synced(long member, long sequence) implements WorldEvent {}

  /**
   * A member crashed.
   *
   * @param writesLost the number of writes that were partly or entirely lost
   */
  record Stopped(long member, int writesLost) implements WorldEvent {}

  /** A member started from the contents of its disk. */
  record Started(long member, long term, long votedFor, long lastIndex) implements WorldEvent {}

  /** A member's process was paused until the given time. */
  record Paused(long member, long untilNanos) implements WorldEvent {}

  /** A paused member resumed. */
  record Resumed(long member) implements WorldEvent {}

  /** A member's disk was stalled until the given time. */
  record DiskHung(long member, long untilNanos) implements WorldEvent {}

  /** A link was cut in one direction. */
  record LinkCut(long from, long to) implements WorldEvent {}

  /** A link was restored in one direction. */
  record LinkRestored(long from, long to) implements WorldEvent {}

  /** All links were restored. */
  record LinksHealed() implements WorldEvent {}

  /** The reason that a message was lost. */
  enum Loss {
    /** Random packet loss. */
    CHANCE,
    /** The link is cut. */
    CUT,
    /** The receiver is not running. */
    RECEIVER_DOWN
  }

  /** Returns a description of this event. A turn has one line per event and effect. */
  default String text() {
    return switch (this) {
      case Turned turned -> text(turned);
      case Sent sent -> "sent " + Trace.line(sent.message()) + " arrives=" + sent.arrivesNanos();
      case Delayed delayed -> "delayed " + delayed.flight() + " arrives=" + delayed.arrivesNanos();
      case Dropped dropped -> "dropped " + dropped.flight();
      case Lost lost -> "lost " + Trace.line(lost.message()) + word(lost.reason());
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
      case LinkRestored linkRestored -> "mended " + linkRestored.from() + "->" + linkRestored.to();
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

  private static String word(Loss reason) {
    return switch (reason) {
      case CHANCE -> " by chance";
      case CUT -> ", the link is cut";
      case RECEIVER_DOWN -> ", the receiver is down";
    };
  }
}
