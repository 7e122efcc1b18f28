package dev.balsa.playground;

import dev.balsa.core.Configuration;
import dev.balsa.core.Event;
import dev.balsa.core.Message;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The network of a simulated cluster. It delays, reorders, duplicates and loses messages. Not
 * thread-safe.
 */
public final class Network {
  private static final class Flight {
    private final long number;
    private final Message message;
    private long arrivesNanos;

    Flight(long number, Message message, long arrivesNanos) {
      this.number = number;
      this.message = message;
      this.arrivesNanos = arrivesNanos;
    }
  }

  private static final long NANOS_PER_MICRO = 1_000;
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final World world;
  private final Plan.Links links;
  private final SplitMix64 chance;
  private final boolean[][] cut;
  private final long snapshotTimeoutNanos;
  private final List<Flight> inFlight = new ArrayList<>();
  private long flights;

  Network(World world, Plan plan, SplitMix64 chance) {
    this.world = world;
    this.links = plan.links();
    this.chance = chance;
    this.cut = new boolean[Configuration.VOTERS_MAX + 1][Configuration.VOTERS_MAX + 1];
    this.snapshotTimeoutNanos = plan.settings().electionTimeoutMillis() * NANOS_PER_MILLI;
  }

  void send(Message message) {
    if (isCut(message)) {
      world.emit(new WorldEvent.Lost(message, WorldEvent.Loss.CUT));
      return;
    }
    if (chance.perMille(links.lostPerMille())) {
      world.emit(new WorldEvent.Lost(message, WorldEvent.Loss.CHANCE));
      return;
    }
    transmit(message);
    if (chance.perMille(links.doubledPerMille())) {
      transmit(message);
    }
  }

  /** Sends a snapshot. The transfer times out after one election timeout without progress. */
  void send(long from, long to, Snapshot snapshot) {
    long index = snapshot.meta().index();
    long arrivesNanos = arrivalNanos();
    world.emit(new WorldEvent.SnapshotSent(from, to, index, arrivesNanos));
    world.at(
        arrivesNanos,
        () -> {
          if (!cut[(int) from][(int) to]) {
            world.machine(to).receive(snapshot);
          }
        });
    world.at(
        arrivesNanos + snapshotTimeoutNanos,
        () -> world.machine(from).enqueue(new Event.SnapshotSent(to, index, false)));
  }

  private long arrivalNanos() {
    if (world.isLockstep()) {
      return Lockstep.nextDeliveryNanos(world.nowNanos());
    }
    return world.nowNanos()
        + chance.between(links.delayMicrosMin(), links.delayMicrosMax()) * NANOS_PER_MICRO;
  }

  private void transmit(Message message) {
    flights++;
    Flight flight = new Flight(flights, message, arrivalNanos());
    inFlight.add(flight);
    world.emit(new WorldEvent.Sent(message, flight.number, flight.arrivesNanos));
    scheduleArrival(flight);
  }

  private void scheduleArrival(Flight flight) {
    long nanos = flight.arrivesNanos;
    world.at(
        nanos,
        () -> {
          if (flight.arrivesNanos == nanos && inFlight.remove(flight)) {
            arrive(flight.message);
          }
        });
  }

  /** Returns whether no message is in flight. */
  public boolean isIdle() {
    return inFlight.isEmpty();
  }

  /**
   * Drops a message that is in flight.
   *
   * @param position its position among the messages in flight on this link, from 1 for the oldest
   * @return false if there is no such message
   */
  public boolean drop(long from, long to, int position) {
    Flight flight = find(from, to, position);
    if (flight == null) {
      return false;
    }
    inFlight.remove(flight);
    world.emit(new WorldEvent.Dropped(flight.number));
    return true;
  }

  /**
   * Delays a message that is in flight.
   *
   * @param position as in {@link #drop}
   * @param nanos the additional delay, positive
   * @return false if there is no such message
   */
  public boolean delay(long from, long to, int position, long nanos) {
    Flight flight = find(from, to, position);
    if (flight == null) {
      return false;
    }
    flight.arrivesNanos += nanos;
    world.emit(new WorldEvent.Delayed(flight.number, flight.arrivesNanos));
    scheduleArrival(flight);
    return true;
  }

  private @Nullable Flight find(long from, long to, int position) {
    int seen = 0;
    for (Flight flight : inFlight) {
      if (flight.message.from() == from && flight.message.to() == to && ++seen == position) {
        return flight;
      }
    }
    return null;
  }

  /** Returns whether messages can travel in both directions between two members. */
  public boolean connects(long one, long other) {
    return !cut[(int) one][(int) other] && !cut[(int) other][(int) one];
  }

  private void arrive(Message message) {
    Machine receiver = world.machine(message.to());
    if (isCut(message)) {
      world.emit(new WorldEvent.Lost(message, WorldEvent.Loss.CUT));
    } else if (!receiver.isRunning()) {
      world.emit(new WorldEvent.Lost(message, WorldEvent.Loss.RECEIVER_DOWN));
    } else {
      receiver.receive(message);
    }
  }

  private boolean isCut(Message message) {
    return cut[(int) message.from()][(int) message.to()];
  }

  void cut(long from, long to) {
    cut[(int) from][(int) to] = true;
  }

  void restore(long from, long to) {
    cut[(int) from][(int) to] = false;
  }

  void heal() {
    for (boolean[] row : cut) {
      for (int i = 0; i < row.length; i++) {
        row[i] = false;
      }
    }
  }
}
