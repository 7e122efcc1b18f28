package dev.balsa.kv;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.MalformedBytesException;
import dev.balsa.kv.codec.Command;
import dev.balsa.kv.requests.CapacityExceededException;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.kv.responses.RangeResponse;
import dev.balsa.kv.responses.Response;
import dev.balsa.log.UnsupportedFormatException;
import dev.balsa.node.StateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A key-value store that is the same on every member: etcd's keys, revisions and transactions, held
 * in memory.
 *
 * <p>{@link #apply} and {@link #restore} are for one thread; everything else is safe for use by
 * many threads while that one goes on.
 */
public final class Store implements StateMachine {
  private final List<Consumer<StoreView>> listeners = new CopyOnWriteArrayList<>();
  private final StoreCapacity capacity;
  private volatile StoreView view = StoreView.EMPTY;

  /** An empty store that assumes it can hold any amount of data. */
  public Store() {
    this.capacity = StoreCapacity.UNLIMITED;
  }

  /**
   * An empty store whose {@link #apply} and {@link #restore} throw {@link
   * CapacityExceededException} instead of exhausting the heap.
   *
   * @param capacityBytes the largest quota that fits into the heap
   * @param limits the limits of the member
   */
  public Store(long capacityBytes, StoreLimits limits) {
    this.capacity = new StoreCapacity(capacityBytes, limits.commandBytesMax());
  }

  /** Returns the largest quota that this store can hold, in bytes. */
  public long capacityBytes() {
    return capacity.quotaBytesMax();
  }

  /**
   * Applies a command that {@link Commands#encode} made. Bytes that no member of this version can
   * read are answered with {@link KvError#MALFORMED}.
   *
   * @return the answer, for {@link Commands#decodeResponse}; its size is bounded by the command,
   *     see {@link StoreLimits#answerBytesMax()}
   * @throws MalformedBytesException if the command is of another format: members of the version
   *     that made it can read it, so this one must not skip it
   */
  @Override
  public Bytes apply(Entry entry) {
    if (entry.index() <= view.appliedIndex()) {
      throw new IllegalStateException(
          "entry " + entry.index() + " comes after " + view.appliedIndex() + " was applied");
    }
    Response response;
    try {
      Command command = Commands.decode(entry.payload());
      StoreView.Trial done =
          new Changes(view, RequestBudget.of(command)).apply(command, entry.index());
      StoreView after = done.after();
      if (after.sizeBytes() > Math.max(view.sizeBytes(), capacityBytes())) {
        capacity.check(after.sizeBytes(), StoreQuota.quotaBytes(command, after.control()));
      }
      response = done.response();
      view = after;
    } catch (MalformedBytesException malformed) {
      if (Commands.isOfAnotherFormat(entry.payload())) {
        malformed.initCause(
            new UnsupportedFormatException(
                "the command", entry.payload().at(0) & 0xff, Commands.FORMAT));
        throw malformed;
      }
      // Members of this format find the same, so they go on alike.
      response = new ErrorResponse(KvError.MALFORMED);
      view = view.unchangedAt(entry.index());
    }
    tellListeners();
    return Commands.encodeResponse(response);
  }

  /** Completes a pending {@link dev.balsa.kv.requests.RestoreRequest}. */
  @Override
  public void termStarted(Entry entry) {
    if (view.control().restoring()) {
      Draft draft = new Draft(view);
      new ControlChanges(view, draft).completeRestore(entry.term());
      view = draft.published(entry.index());
      tellListeners();
    }
  }

  /** Whether {@link #apply} can read a command, also if it then refuses it. For any thread. */
  @Override
  public @Nullable String refusal(Bytes command) {
    try {
      Commands.decode(command);
      return null;
    } catch (MalformedBytesException malformed) {
      return malformed.getMessage();
    }
  }

  /** The same as {@link #view}: takes no time, also for a large store. */
  @Override
  public StoreView freeze() {
    return view;
  }

  /**
   * Replaces the content by a snapshot of {@link StoreView#writeTo}. Until the last byte is read
   * and checked, the store stays as it was for other readers; for that long both are in memory.
   *
   * @throws IOException naming the error and its position if the stream cannot be read, holds no
   *     whole snapshot or goes on after it, or one of another format
   */
  @Override
  public void restore(InputStream snapshot) throws IOException {
    view = Snapshot.read(snapshot, capacity);
    tellListeners();
  }

  /**
   * Calls a listener with each new view: after every command, and after a restore. The applier's
   * thread calls it, so it must return at once. An exception from it stops the member.
   */
  public void addListener(Consumer<StoreView> listener) {
    listeners.add(listener);
  }

  /** Ends the calls of a listener; one may still be under way. */
  public void removeListener(Consumer<StoreView> listener) {
    listeners.remove(listener);
  }

  private void tellListeners() {
    for (Consumer<StoreView> listener : listeners) {
      listener.accept(view);
    }
  }

  /** The store as it is now. */
  public StoreView view() {
    return view;
  }

  /**
   * Reads the present state.
   *
   * @throws KvException as {@link StoreView#range} does
   */
  public RangeResponse range(RangeRequest request) {
    return view.range(request);
  }

  /** As {@link StoreView#revision()}. */
  public long revision() {
    return view.revision();
  }

  /** As {@link StoreView#appliedIndex()}. */
  public long appliedIndex() {
    return view.appliedIndex();
  }

  /** As {@link StoreView#stateHash()}. */
  public long stateHash() {
    return view.stateHash();
  }

  /** As {@link StoreView#sizeBytes()}. */
  public long sizeBytes() {
    return view.sizeBytes();
  }

  /** As {@link StoreView#keyCount()}. */
  public long keyCount() {
    return view.keyCount();
  }
}
