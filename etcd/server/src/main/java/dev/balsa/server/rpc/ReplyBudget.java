package dev.balsa.server.rpc;

import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.limits.ClientLimits;
import dev.balsa.server.limits.FairQuota;
import dev.balsa.server.limits.Reservation;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The memory quota that all large responses share. If it is exhausted, a gRPC call waits until its
 * timeout, because etcd clients do not retry a rejection, and a JSON call is rejected with {@code
 * Retry-After}. Thread-safe.
 */
public final class ReplyBudget {
  private record Waiting(Reservation reservation, long bytes, Runnable then) {}

  private final FairQuota replies;
  private final ClientLimits clientLimits;
  private final Map<Call, Waiting> waiting = new LinkedHashMap<>();

  public ReplyBudget(ServerSettings.ReplyLimits limits, ClientLimits clientLimits) {
    this.replies = new FairQuota(limits.repliesBytesMax(), limits.replyBytesMax());
    this.clientLimits = clientLimits;
  }

  /** Returns a new, empty reservation for a call. */
  public Reservation newReservation(Call call) {
    return new Reservation(replies, call.client().replies);
  }

  /**
   * Grows a call's reservation, which is held until the call is over.
   *
   * @param later runs on the event loop once a call that had to wait has obtained the memory
   * @return whether the memory was reserved immediately
   */
  public boolean reserve(Call call, Reservation reservation, long bytes, Runnable later) {
    if (bytes <= reservation.taken()) {
      return true;
    }
    FairQuota.Result result;
    synchronized (this) {
      result = reservation.resize(bytes);
      if (result != FairQuota.Result.ACQUIRED && !call.isJson()) {
        waiting.put(call, new Waiting(reservation, bytes, later));
      }
    }
    call.onEnd(() -> release(call, reservation));
    ApiError rejected =
        call.isJson() ? clientLimits.rejection(call.client(), result, "response memory") : null;
    if (rejected != null) {
      call.respond(rejected);
    }
    return result == FairQuota.Result.ACQUIRED;
  }

  private synchronized void release(Call ended, Reservation reservation) {
    waiting.remove(ended);
    if (reservation.taken() > 0) {
      reservation.release();
      waiting.entrySet().removeIf(next -> grant(next.getKey(), next.getValue()));
    }
  }

  private static boolean grant(Call call, Waiting waiter) {
    boolean taken = waiter.reservation.resize(waiter.bytes) == FairQuota.Result.ACQUIRED;
    if (taken) {
      call.executor().execute(() -> call.run(waiter.then));
    }
    return taken;
  }
}
