package dev.balsa.server.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.kv.Access;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.KvException;
import dev.balsa.server.limits.ClientAccount;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call of a method of etcd's API, as gRPC or as JSON. A unary call ends with {@link
 * #answer(Message)}; a stream has any number of {@link #send} and ends with {@link #finish}; both
 * can end with an error.
 *
 * <p>Any thread may end a call and use {@link #run}, {@link #when} and {@link #onEnd}. All other
 * methods and all callbacks belong to its {@linkplain #executor event loop}.
 */
public abstract class Call extends Exchange {
  /** A stream with this many bytes on their way is not ready. */
  public static final int UNSENT_BYTES_MAX = 64 << 10;

  /** The metadata with which a gRPC client requests Balsa's extensions. */
  protected static final String EXTENSIONS = "x-balsa-extensions";

  private static final String BEARER = "Bearer ";

  private final RpcMethod method;
  private final List<Runnable> endActions = new ArrayList<>(2);
  private Runnable readyAction = () -> {};
  private @Nullable RequestListener<Message> listener;
  private Supplier<Caller> caller = () -> Caller.ANONYMOUS;
  private Consumer<Access> rule = Access::checkRoot;
  private @Nullable Caller admitted;
  private boolean requested;
  private boolean paused;
  private boolean halfClosed;
  private boolean ended;

  protected Call(RpcMethod method, ClientAccount client, EventExecutor executor) {
    super(client, executor);
    this.method = method;
    method.started.increment();
  }

  protected Call(RpcMethod method, Exchange same) {
    super(same);
    this.method = method;
    method.started.increment();
  }

  public final RpcMethod method() {
    return method;
  }

  /** Returns the metadata named token, authorization, hasleader or {@link #EXTENSIONS}, or null. */
  public abstract @Nullable String metadata(String name);

  /** The auth token of the client, or null. */
  public final @Nullable String token() {
    String token = metadata("token");
    token = token == null ? metadata("authorization") : token;
    return token != null && token.startsWith(BEARER) ? token.substring(BEARER.length()) : token;
  }

  /**
   * The common name of the client's verified certificate; null without one, and always with JSON.
   */
  public abstract @Nullable String commonName();

  /** Whether the call came through the JSON gateway. */
  public abstract boolean isJson();

  /** Returns whether the client connected from a loopback address. */
  public abstract boolean isLocal();

  /** Returns whether the client accepts behavior that etcd's gRPC clients would not expect. */
  public final boolean usesExtensions() {
    return isJson() || method.isAdmin() || metadata(EXTENSIONS) != null;
  }

  /** Sets who calls, and the checks that each view must pass before the call may read it. */
  public final void identified(Supplier<Caller> newCaller, Consumer<Access> newRule) {
    caller = newCaller;
    rule = newRule;
  }

  /** The client's credentials as of now. Asking counts as a use of its token. */
  public final Caller caller() {
    return caller.get();
  }

  /**
   * Throws a {@link KvException} if the call may not read this view. A lock may wait for longer
   * than its token lives, so only the first view checks the token.
   */
  public final void checkAccess(StoreView view) {
    Access access = new Access(view, admitted == null ? caller() : admitted);
    rule.accept(access);
    if (access.refusal(Access::checkLogin) == null) {
      admitted = access.admitted();
    }
  }

  /** Sets the HTTP headers or gRPC trailers of a unary response. */
  public void responseMetadata(Map<String, String> metadata) {}

  /** Ends a unary call with its answer. */
  public abstract void answer(Message response);

  /** Lets a unary call wait as long as its client does, as a lock must. Streams have no timeout. */
  public abstract void clearTimeout();

  /**
   * Sends a message of a stream, unless the call is over. It buffers without a limit: see {@link
   * #isReady}.
   */
  public abstract void send(Message response);

  /** As {@link #send}, for the protobuf bytes of a message, which many streams may share. */
  public abstract void sendEncoded(ByteString response);

  /** Ends a stream without an error. */
  public abstract void finish();

  /**
   * Closes the connection, which frees the bytes that a client does not read. Clients of etcd
   * resume their streams after that, but not after the reset of one stream.
   */
  public abstract void abort();

  /** Whether the stream is open and its client takes more. */
  public abstract boolean isReady();

  /** Sets the action that runs when {@link #isReady} has become true again. */
  public final void onReady(Runnable action) {
    readyAction = action;
  }

  /**
   * Adds an action that runs once when the call is over: its end has left, or the client has
   * cancelled it or is gone. If that is so already, it runs now.
   */
  public final void onEnd(Runnable action) {
    onLoop(() -> {
      if (ended) {
        action.run();
      } else {
        endActions.add(action);
      }
    });
  }

  /**
   * Within {@link RequestListener#onRequest}: holds further requests back until {@link
   * #resumeRequests}.
   */
  public final void pauseRequests() {
    paused = true;
  }

  public final void resumeRequests() {
    paused = false;
    requestIfReady();
  }

  final void listen(RequestListener<Message> newListener) {
    listener = newListener;
    if (halfClosed) {
      newListener.onHalfClose();
    } else {
      requestIfReady();
    }
  }

  private void requestIfReady() {
    if (listener != null && !requested && !paused && !halfClosed && isReady()) {
      requested = true;
      requestNext();
    }
  }

  /** Asks the transport for one {@link #received}. */
  protected abstract void requestNext();

  protected final void received(Message request) {
    run(() -> Objects.requireNonNull(listener).onRequest(request));
    requested = false;
    requestIfReady();
  }

  protected final void halfClosed() {
    halfClosed = true;
    if (listener != null) {
      run(listener::onHalfClose);
    }
  }

  protected final void becameReady() {
    // Requests come first: a service with a backlog fills the stream again at once.
    requestIfReady();
    run(readyAction);
  }

  /** The transport has finished with the call, with this code of gRPC. */
  protected final void ended(int code) {
    if (!ended) {
      ended = true;
      lifecycle.giveUp();
      method.handled.incrementAndGet(code);
      endActions.forEach(Runnable::run);
    }
  }

  protected final void onLoop(Runnable action) {
    if (executor().inEventLoop()) {
      action.run();
    } else {
      executor().execute(action);
    }
  }
}
