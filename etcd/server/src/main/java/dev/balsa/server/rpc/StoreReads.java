package dev.balsa.server.rpc;

import dev.balsa.kv.RequestBudget;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.StoreView.Discarded;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.RequestOp;
import dev.balsa.kv.responses.PairList;
import dev.balsa.kv.responses.ResponseOp;
import dev.balsa.kv.table.NotCachedException;
import dev.balsa.kv.table.TableReads;
import dev.balsa.log.files.DeletedFileException;
import dev.balsa.server.encoding.LazyMessage;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.error.ApiException;
import dev.balsa.server.limits.Limit;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves the reads whose time or memory a client controls, including the pairs that a write
 * returns. They run on the worker pool, stop when the client disconnects, and are charged for the
 * memory that they retain. Thread-safe.
 *
 * <p>The event loop and the workers use only memory and the cache. A read that needs the disk
 * starts again on a reader, and a long one pins the files of its view (decision 0099).
 *
 * <p>A read that waits, for a thread or for memory, retains neither a view nor a result. It takes
 * the latest view when it runs, which is linearizable if an earlier one was. It may therefore run
 * more than once.
 */
public final class StoreReads {
  /** The number of keys that a read may visit on the event loop. */
  private static final int INLINE_KEYS_MAX = 128;

  /** The memory that a read of tables may fill before it needs a reservation. */
  private static final long UNRESERVED_BYTES_MAX = 256 << 10;

  private static final ApiError TOO_MANY_PAIRS =
      ApiError.of(
          ApiError.RESOURCE_EXHAUSTED,
          "balsa: the keys of the request do not fit in memory; set a limit, use RangeStream, read"
              + " a later revision, or raise "
              + Limit.MEMORY.flag());

  /** Computes a result from a view, on any thread. */
  public interface Read<R> {
    /**
     * Returns the result.
     *
     * @param budget limits the visited keys, and reports whether the call has been canceled
     */
    R from(StoreView view, RequestBudget budget);
  }

  /**
   * The messages of a stream.
   *
   * @param messages used by one thread at a time; each step must be short
   * @param ownBytes the memory that the iterator occupies
   * @param storeBytes the size of the store's data that the iterator retains
   */
  public record Stream(Iterator<LazyMessage> messages, long ownBytes, long storeBytes) {}

  private final ServedMember member;
  private final StoreAccess store;
  private final WorkerPool workers;
  private final Readers readers;
  private final PinnedViews pins = new PinnedViews();

  public StoreReads(ServedMember member, StoreAccess store, WorkerPool workers, Readers readers) {
    this.readers = readers;
    this.member = member;
    this.store = store;
    this.workers = workers;
    member.store().addListener(pins::update);
  }

  /**
   * Responds with the result of a read that counts all its work against its budget. The read is
   * first tried on the event loop, with a small budget.
   *
   * @param serializable see {@link StoreAccess#view}
   */
  public void respond(Call call, boolean serializable, Read<LazyMessage> read) {
    store.view(
        call,
        serializable,
        view -> {
          RequestBudget budget =
              budget(call, INLINE_KEYS_MAX, bytes -> holdInline(call, view, bytes));
          LazyMessage response;
          try {
            response = TableReads.cachedOnly(() -> read.from(view, budget));
          } catch (NotCachedException miss) {
            new Unary(call, read).queueForDisk();
            return;
          } catch (KvException rejected) {
            if (rejected.error() != KvError.TOO_MANY_KEYS) {
              throw rejected;
            }
            new Unary(call, read).queue();
            return;
          }
          if (!tryRespondWhole(call, response)) {
            new Unary(call, read).transfer(view, response, budget);
          }
        });
  }

  /** Leaves a read that needs a reservation to a worker. */
  private static void holdInline(Call call, StoreView view, long bytes) {
    if (needsReservation(call, view, bytes)) {
      throw new KvException(KvError.TOO_MANY_KEYS);
    }
  }

  /**
   * Returns whether a read must reserve the memory that it has filled. Without tables, that memory
   * belongs to the store, but the limit is the same so that all members respond alike.
   *
   * @throws ApiException if no reservation can be that large
   */
  private static boolean needsReservation(Call call, StoreView view, long bytes) {
    if (bytes <= UNRESERVED_BYTES_MAX) {
      return false;
    }
    if (bytes > call.memory().reservationBytesMax()) {
      throw new ApiException(TOO_MANY_PAIRS);
    }
    return view.hasTables();
  }

  /** Sends a small response if the connection has memory for it. Called on the event loop. */
  private static boolean tryRespondWhole(Call call, LazyMessage response) {
    long bytes = response.sizeBytes();
    boolean fits = bytes <= Call.WHOLE_BYTES_MAX && call.tryReserveWhole(bytes);
    if (fits) {
      call.respond(response.build());
    }
    return fits;
  }

  /** Like {@link #respond}, for a read that must never run on the event loop. */
  public void respondFromWorker(Call call, boolean serializable, Read<LazyMessage> read) {
    store.view(call, serializable, _ -> new Unary(call, read).queue());
  }

  /**
   * Sends the messages of a read as fast as the client receives them, and completes the call. The
   * call fails if it loses its permission in the meantime.
   */
  public void stream(Call call, boolean serializable, Read<Stream> read) {
    store.view(call, serializable, _ -> new Streaming(call, read).queue());
  }

  /**
   * Proposes a write, as by {@link StoreAccess#write}, and responds with the pairs that it has
   * read. An applied write cannot run again, so it neither waits for memory nor times out.
   */
  public void respondToWrite(
      Call call, RequestOp request, Function<ResponseOp, LazyMessage> message) {
    Discarded since = member.store().view().discarded();
    store.write(
        call,
        request,
        response -> {
          call.applied();
          long pairBytes = PairList.sum(response, PairList::heapBytes);
          long deferredBytes = PairList.sum(response, PairList::deferredBytes);
          boolean readsTables = deferredBytes > 0;
          if (pairBytes <= Call.WHOLE_BYTES_MAX && !readsTables) {
            call.respond(message.apply(response).build());
            return;
          }
          StoreView view = member.store().view();
          Pinning large = new Pinning(call);
          long sharedBytes =
              view.hasTables() ? PairList.sum(response, PairList::sharedBytes) : pairBytes;
          large.pin.hold(since, retained(view, sharedBytes, readsTables), 0);
          if (readsTables) {
            large.transfer.readTables(readers, view.pin());
          }
          long ownBytes =
              Long.BYTES * PairList.sum(response, List::size)
                  + (pairBytes - sharedBytes)
                  + Math.min(deferredBytes, member.limits().commandBytesMax());
          large.transfer.start(() -> message.apply(response), ownBytes);
        });
  }

  /** Returns the memory that a message may have read from tables, which belongs to it alone. */
  private static long copiedBytes(LazyMessage message) {
    return message.sourceBytes() - message.sharedBytes();
  }

  /** Returns how much of the store's memory a response retains. Loading values takes a view. */
  private static long retained(StoreView view, long sharedBytes, boolean readsTables) {
    return readsTables ? Math.max(sharedBytes, view.heapBytes()) : sharedBytes;
  }

  private RequestBudget budget(Call call, long keysMax, LongConsumer beforeHolding) {
    long visitedKeysMax = Math.min(keysMax, member.limits().visitedKeysMax());
    return new RequestBudget(visitedKeysMax, Long.MAX_VALUE, () -> !call.isOpen())
        .deferringValues(beforeHolding);
  }

  /** Stops a read that must wait for memory. */
  private static final class NoMemoryException extends RuntimeException {
    private static final long serialVersionUID = 1;

    final long bytes;

    NoMemoryException(long bytes) {
      super(null, null, false, false);
      this.bytes = bytes;
    }
  }

  /** A call that retains data of the store until it ends or the budget cancels it. */
  private class Pinning {
    final Call call;
    final ResponseTransfer transfer;
    final PinnedViews.Pin pin;

    Pinning(Call call) {
      this.call = call;
      this.transfer = new ResponseTransfer(call);
      this.pin = pins.newPin(call.memory(), why -> call.executor().execute(() -> cancel(why)));
      call.onEnd(pin::close);
    }

    private void cancel(String reason) {
      transfer.cancel(
          ApiError.of(
              ApiError.UNAVAILABLE,
              ("balsa: the response retained compacted data and was canceled because %s; retry,"
                      + " or raise %s")
                  .formatted(reason, Limit.MEMORY.flag())));
      pin.close();
    }
  }

  /** A read that needs a worker or a transfer. */
  private abstract class Reader<R> extends Pinning {
    private final Read<R> read;

    Reader(Call call, Read<R> read) {
      super(call);
      this.read = read;
    }

    final void queue() {
      workers.run(call, this::run);
    }

    /** For a read that is probably short, which a pin would slow down. */
    final void queueForDisk() {
      readers.run(call, () -> member.store().read(this::attempt));
    }

    private void run() {
      try {
        TableReads.cachedOnly(() -> attempt(member.store().view()));
      } catch (NotCachedException miss) {
        readers.run(call, () -> member.store().readPinned(this::attempt));
      }
    }

    private @Nullable Void attempt(StoreView view) {
      call.checkAccess(view);
      pin.hold(view.discarded(), view.heapBytes(), view.nodeBytes());
      RequestBudget budget = budget(call, Long.MAX_VALUE, bytes -> hold(view, bytes));
      R result;
      try {
        result = read.from(view, budget);
      } catch (KvException rejected) {
        store.reportLimit(call, rejected.error());
        throw rejected;
      } catch (NoMemoryException needed) {
        transfer.release();
        if (transfer.reserve(2 * needed.bytes, this::queueLater)) {
          queueLater();
        }
        return null;
      } finally {
        pin.release();
      }
      deliver(view, result, budget);
      return null;
    }

    private void hold(StoreView view, long bytes) {
      if (needsReservation(call, view, bytes) && !transfer.tryReserve(bytes)) {
        throw new NoMemoryException(bytes);
      }
    }

    private void queueLater() {
      call.executor().execute(this::queue);
    }

    abstract void deliver(StoreView view, R result, RequestBudget budget);

    /** Starts the transfer, or drops the messages and reads again once it has the memory. */
    final void start(StoreView view, Stream stream, long nodeBytes, boolean readsTables) {
      if (transfer.reserve(stream.ownBytes(), this::queueLater)) {
        pin.hold(view.discarded(), retained(view, stream.storeBytes(), readsTables), nodeBytes);
        if (readsTables) {
          transfer.readTables(readers, view.pin());
        }
        transfer.start(stream.messages(), stream.ownBytes());
      }
    }
  }

  private final class Unary extends Reader<LazyMessage> {
    /** Whether an earlier attempt has reserved, or waited for, the memory of a transfer. */
    private volatile boolean isTransfer;

    Unary(Call call, Read<LazyMessage> read) {
      super(call, read);
    }

    @Override
    void deliver(StoreView view, LazyMessage response, RequestBudget budget) {
      if (isTransfer || response.sizeBytes() > Call.WHOLE_BYTES_MAX) {
        transfer(view, response, budget);
        return;
      }
      Runnable respond =
          () -> {
            if (!tryRespondWhole(call, response)) {
              transfer(view, response, budget);
            }
          };
      call.onLoop(() -> call.run(respond));
    }

    void transfer(StoreView view, LazyMessage response, RequestBudget budget) {
      isTransfer = true;
      boolean hasTables = view.hasTables();
      long ownBytes =
          response.ownBytes() + (hasTables ? copiedBytes(response) : 0) + budget.deferredBytes();
      long storeBytes =
          hasTables ? response.sharedBytes() : Math.min(response.sourceBytes(), view.heapBytes());
      Stream only = new Stream(ResponseTransfer.only(response), ownBytes, storeBytes);
      start(view, only, 0, budget.deferredBytes() > 0);
    }
  }

  private final class Streaming extends Reader<Stream> {
    Streaming(Call call, Read<Stream> read) {
      super(call, read);
    }

    @Override
    void deliver(StoreView view, Stream stream, RequestBudget budget) {
      Iterator<LazyMessage> messages = stream.messages();
      boolean hasTables = view.hasTables();
      long ownBytes = stream.ownBytes() + (hasTables ? budget.heldBytes() : 0);
      Iterator<LazyMessage> checked =
          new Iterator<>() {
            @Override
            public boolean hasNext() {
              return orCompacted(messages::hasNext);
            }

            @Override
            public LazyMessage next() {
              store.checkAccess(call);
              LazyMessage next = orCompacted(messages::next);
              if (hasTables) {
                transfer.charge(ownBytes + copiedBytes(next));
              }
              return next;
            }
          };
      long storeBytes = Math.min(stream.storeBytes(), view.heapBytes());
      start(view, new Stream(checked, ownBytes, storeBytes), view.nodeBytes(), hasTables);
    }

    /** A stream cannot move to a newer view, so its revision is gone with its files. */
    private static <T> T orCompacted(Supplier<T> step) {
      try {
        return step.get();
      } catch (DeletedFileException stalled) {
        throw new KvException(KvError.COMPACTED);
      }
    }
  }
}
