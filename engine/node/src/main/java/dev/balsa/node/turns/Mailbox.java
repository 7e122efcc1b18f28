package dev.balsa.node.turns;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue from many threads to the one that turns an agent, in order of arrival.
 *
 * <p>Mail from outside is bounded by number and bytes, separately for each {@link Lane}, so that
 * many client requests cannot displace messages from peers. Mail within the node is never refused:
 * a lost completion would be an error, and the limits of the core bound its amount. Safe for use by
 * many threads, except that only one drains.
 *
 * <p>While the consumer {@linkplain #hold holds back} a kind of mail, such mail does not wake it.
 * It waits for other mail, for the deadline, or until the consumer wants it again.
 *
 * @param <T> the kind of mail
 */
public final class Mailbox<T> {
  /** The source of a piece of mail. */
  public enum Lane {
    /** Other members. */
    PEER,
    /** Clients of this member. */
    CLIENT
  }

  /** The result of {@link #offer}. */
  public enum Outcome {
    /** The mail will be drained. */
    TAKEN,
    /** The mail was refused, because its lane is full. */
    FULL,
    /** The mail was refused, because the mailbox is closed. */
    CLOSED
  }

  /**
   * The bounds of one lane.
   *
   * @param eventsMax pieces of mail that may wait
   * @param bytesMax bytes that may wait; a single piece always fits into an empty lane
   */
  public record Bounds(int eventsMax, long bytesMax) {}

  /*
   * There are two arrays: producers fill one under the lock, the consumer empties the other
   * without it. So a drain takes the lock once, whatever the amount, and copies nothing. An idle
   * consumer reads the counter without the lock.
   */
  private static final int CAPACITY_INITIAL = 64;

  private final Object lock = new Object();
  private final Load peers;
  private final Load clients;
  private @Nullable Object[] filling = new Object[CAPACITY_INITIAL];
  private @Nullable Object[] spare = new Object[CAPACITY_INITIAL];
  private volatile int waiting;

  /** Whether some of the waiting mail has woken the consumer. */
  private volatile boolean urgent;

  private volatile @Nullable Predicate<? super T> heldBack;
  private boolean closed;

  /** Set once, before the mailbox is used by more than one thread. */
  private @Nullable AgentRunner runner;

  /** The amount of waiting mail in one lane. Guarded by the lock of the mailbox. */
  private static final class Load {
    private final Bounds bounds;
    private int events;
    private long bytes;

    Load(Bounds bounds) {
      this.bounds = bounds;
    }

    boolean take(long size) {
      if (events >= bounds.eventsMax() || (events > 0 && bytes + size > bounds.bytesMax())) {
        return false;
      }
      events++;
      bytes += size;
      return true;
    }

    void clear() {
      events = 0;
      bytes = 0;
    }
  }

  /** Creates an empty mailbox. */
  public Mailbox(Bounds peers, Bounds clients) {
    this.peers = new Load(peers);
    this.clients = new Load(clients);
  }

  /** Creates a mailbox for mail within the node only. */
  public Mailbox() {
    this(new Bounds(0, 0), new Bounds(0, 0));
  }

  /** Sets the runner that mail wakes. */
  public void wakes(AgentRunner newRunner) {
    runner = newRunner;
  }

  /**
   * Holds back mail from outside of some kind: it does not wake the consumer. Called by the
   * consumer.
   *
   * @param kind null to hold back nothing; {@link #hasMail} then reports mail that has come
   *     meanwhile
   */
  public void hold(@Nullable Predicate<? super T> kind) {
    heldBack = kind;
  }

  private void wake(boolean now) {
    AgentRunner drains = runner;
    if (now) {
      urgent = true;
    }
    if (drains == null) {
      return;
    }
    if (now) {
      drains.wake();
    } else {
      drains.deadlineChanged();
    }
  }

  /**
   * Adds mail from outside.
   *
   * @param size its size in bytes
   */
  public Outcome offer(Lane lane, T mail, long size) {
    Outcome outcome = enqueue(lane, mail, size);
    if (outcome == Outcome.TAKEN) {
      announce(mail);
    }
    return outcome;
  }

  /** As {@link #offer}, without waking the consumer: {@link #announce} must follow. */
  public Outcome enqueue(Lane lane, T mail, long size) {
    Load load = lane == Lane.PEER ? peers : clients;
    synchronized (lock) {
      if (closed) {
        return Outcome.CLOSED;
      }
      if (!load.take(size)) {
        return Outcome.FULL;
      }
      put(mail);
    }
    return Outcome.TAKEN;
  }

  /** Wakes the consumer for mail of this kind that was enqueued, unless it holds the kind back. */
  public void announce(T mail) {
    // Must be read after the mail is added: a consumer that ends the holding back at this moment
    // checks for mail after that.
    Predicate<? super T> waits = heldBack;
    if (waits == null || !waits.test(mail)) {
      wake(true);
    }
  }

  /**
   * Adds mail within the node.
   *
   * @return false if the mailbox is closed and the mail was not added
   */
  public boolean add(T mail) {
    return addAll(List.of(mail), true);
  }

  /**
   * Adds several pieces of mail within the node, with one lock.
   *
   * @param now whether to wake the consumer; if not, the mail is drained with the next
   * @return false if the mailbox is closed and nothing was added
   */
  public boolean addAll(List<? extends T> mail, boolean now) {
    synchronized (lock) {
      if (closed) {
        return false;
      }
      for (int i = 0; i < mail.size(); i++) {
        put(mail.get(i));
      }
    }
    wake(now);
    return true;
  }

  private void put(T mail) {
    int count = waiting;
    if (count == filling.length) {
      filling = Arrays.copyOf(filling, 2 * count);
    }
    filling[count] = mail;
    waiting = count + 1;
  }

  /** Whether there is mail that is not held back. */
  public boolean hasMail() {
    return waiting > 0 && (urgent || heldBack == null);
  }

  /**
   * Moves all mail to the end of a list, in order of arrival.
   *
   * @return the number of pieces
   */
  @SuppressWarnings("unchecked")
  public int drain(List<? super T> into) {
    if (waiting == 0) {
      return 0;
    }
    urgent = false;
    @Nullable Object[] full;
    int count;
    synchronized (lock) {
      full = filling;
      count = waiting;
      filling = spare;
      spare = full;
      waiting = 0;
      peers.clear();
      clients.clear();
    }
    for (int i = 0; i < count; i++) {
      into.add((T) full[i]);
      full[i] = null;
    }
    return count;
  }

  /** Closes the mailbox for new mail, and returns the waiting mail. Idempotent. */
  public List<T> close() {
    synchronized (lock) {
      closed = true;
    }
    List<T> left = new ArrayList<>();
    drain(left);
    return left;
  }
}
