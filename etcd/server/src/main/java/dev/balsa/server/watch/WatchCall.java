package dev.balsa.server.watch;

import com.google.protobuf.Message;
import dev.balsa.core.Bytes;
import dev.balsa.etcd.rpc.WatchCreateRequest;
import dev.balsa.etcd.rpc.WatchCreateRequest.FilterType;
import dev.balsa.kv.Access;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.Permission;
import dev.balsa.kv.watch.WatchRequest;
import dev.balsa.kv.watch.WatchRequest.Option;
import dev.balsa.kv.watch.WatchResponse;
import dev.balsa.kv.watch.WatchSink;
import dev.balsa.kv.watch.WatchStream;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.Protos;
import dev.balsa.server.rpc.RequestListener;
import dev.balsa.server.rpc.StoreAccess;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** One {@code Watch} call. Translates between etcd's messages and a {@link WatchStream}. */
final class WatchCall
    implements RequestListener<dev.balsa.etcd.rpc.WatchRequest>, WatchSink, SendBudget.Sender {
  private final Call call;
  private final WatchLoop loop;
  private final StoreAccess store;
  private final long fragmentBytesMax;
  private final LongAdder sentEvents;
  private final WatchStream stream;

  /**
   * Partially sent events, and the response to at most one request. The Go client discards received
   * fragments if another message arrives between them.
   */
  private final Deque<WatchResponse> unsent = new ArrayDeque<>(2);

  /** The index of the first change in the next fragment. */
  private int nextChange;

  private String cancelReason = "";

  /**
   * The user who created the watchers. Watchers survive the token's expiry, but not the loss of the
   * permission.
   */
  private Caller reader = Caller.ANONYMOUS;

  /** True while a request is being authorized. Later requests must not overtake it. */
  private boolean authorizing;

  WatchCall(
      Call call, WatchLoop loop, StoreAccess store, long fragmentBytesMax, LongAdder sentEvents) {
    this.call = call;
    this.loop = loop;
    this.store = store;
    this.fragmentBytesMax = Math.min(fragmentBytesMax, loop.budget.messageBytesMax());
    this.sentEvents = sentEvents;
    stream = loop.open(call, this);
    call.onEnd(() -> loop.budget.release(this));
    call.onReady(this::resume);
  }

  @Override
  public void onRequest(dev.balsa.etcd.rpc.WatchRequest request) {
    loop.refresh();
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> create(translate(request.getCreateRequest()));
      case CANCEL_REQUEST -> stream.cancel(request.getCancelRequest().getWatchId());
      case PROGRESS_REQUEST -> stream.requestProgress();
      case REQUESTUNION_NOT_SET -> {}
    }
    if (authorizing || !unsent.isEmpty()) {
      call.pauseRequests();
    }
  }

  private void create(WatchRequest request) {
    authorizing = true;
    store.access(
        call,
        call.caller(),
        mayRead(request),
        access -> {
          authorizing = false;
          loop.refresh();
          KvError rejection = access.rejection(mayRead(request));
          if (rejection == null) {
            reader = access.admitted();
            stream.create(request);
          } else {
            send(new WatchResponse.Rejected(access.view().revision(), reason(rejection)));
          }
          resumeRequests();
        });
  }

  private static Consumer<Access> mayRead(WatchRequest request) {
    return access -> access.checkRange(Permission.Type.READ, request.keys());
  }

  /** Formats an error as Go's gRPC does. Clients match this text to decide when to log in again. */
  private static String reason(KvError rejection) {
    String code =
        switch (rejection.code()) {
          case PERMISSION_DENIED -> "PermissionDenied";
          case UNAUTHENTICATED -> "Unauthenticated";
          default -> "InvalidArgument";
        };
    return "rpc error: code = " + code + " desc = " + rejection.text();
  }

  private void resumeRequests() {
    if (!authorizing && unsent.isEmpty()) {
      call.resumeRequests();
    }
  }

  private static WatchRequest translate(WatchCreateRequest create) {
    Set<Option> options = EnumSet.allOf(Option.class);
    options.removeIf(option -> !requests(create, option));
    // Keys cannot be empty, so etcd treats an empty key as the smallest key.
    Bytes key = create.getKey().isEmpty() ? Bytes.wrap(new byte[1]) : Protos.bytes(create.getKey());
    return new WatchRequest(
        KeyRange.of(key, Protos.bytes(create.getRangeEnd())),
        create.getStartRevision(),
        create.getWatchId(),
        options);
  }

  private static boolean requests(WatchCreateRequest create, Option option) {
    return switch (option) {
      case NO_PUT -> create.getFiltersList().contains(FilterType.NOPUT);
      case NO_DELETE -> create.getFiltersList().contains(FilterType.NODELETE);
      case PREV_KV -> create.getPrevKv();
      case PROGRESS_NOTIFY -> create.getProgressNotify();
      case FRAGMENT -> create.getFragment();
    };
  }

  @Override
  public boolean isReady() {
    return unsent.isEmpty() && hasCapacity();
  }

  private boolean hasCapacity() {
    return call.isReady() && loop.budget.admits(this);
  }

  @Override
  public void send(WatchResponse response) {
    unsent.add(response);
    // A failure must affect only this call. If it reached the hub, other watchers would lose
    // events.
    call.run(this::flush);
  }

  @Override
  public void resume() {
    if (call.isReady()) {
      loop.budget.release(this);
    }
    call.run(this::flush);
    if (unsent.isEmpty()) {
      stream.onReady();
      resumeRequests();
    }
    loop.wake();
  }

  @Override
  public void abort() {
    call.abort();
  }

  private void flush() {
    while (!unsent.isEmpty()) {
      if (!(unsent.element() instanceof WatchResponse.Events events)) {
        call.send(withoutEvents(unsent.remove()));
      } else if (hasCapacity()) {
        sendChunk(events);
      } else {
        return;
      }
    }
  }

  private void sendChunk(WatchResponse.Events events) {
    KvError rejection =
        nextChange > 0 ? null : store.access(reader).rejection(mayRead(events.request()));
    if (rejection != null) {
      unsent.remove();
      cancelReason = reason(rejection);
      stream.cancel(events.watchId());
      return;
    }
    boolean fragments = events.request().has(Option.FRAGMENT);
    long bytesMax = fragments ? fragmentBytesMax : loop.budget.messageBytesMax();
    if (!fragments && !loop.encoder.fit(events, bytesMax)) {
      unsent.remove();
      cancelReason =
          "balsa: the events of revision %d exceed %d bytes; set fragment on the watch"
              .formatted(events.changes().getLast().revision(), bytesMax);
      stream.cancel(events.watchId());
      return;
    }
    EventEncoder.Chunk chunk = loop.encoder.encode(events, nextChange, bytesMax, store);
    sentEvents.add(chunk.end() - nextChange);
    nextChange = chunk.end();
    if (nextChange == events.changes().size()) {
      nextChange = 0;
      unsent.remove();
    }
    call.sendEncoded(EventEncoder.withWatchId(chunk, events.watchId()));
    if (call.isOpen() && !call.isReady()) {
      loop.budget.charge(
          this, (long) Call.UNSENT_BYTES_MAX + chunk.bytes().size(), loop.nowMillis());
    }
  }

  private Message withoutEvents(WatchResponse response) {
    var message =
        dev.balsa.etcd.rpc.WatchResponse.newBuilder()
            .setHeader(store.header(response.revision()))
            .setWatchId(response.watchId());
    switch (response) {
      case WatchResponse.Created _ -> message.setCreated(true);
      case WatchResponse.Rejected rejected ->
          message.setCreated(true).setCanceled(true).setCancelReason(rejected.reason());
      case WatchResponse.Canceled _ -> message.setCanceled(true).setCancelReason(cancelReason);
      case WatchResponse.Compacted end ->
          message
              .setCanceled(true)
              .setCompactRevision(end.compactRevision())
              .setHeader(store.header(0));
      case WatchResponse.Progress _, WatchResponse.Events _ -> {}
    }
    cancelReason = "";
    return message.build();
  }
}
