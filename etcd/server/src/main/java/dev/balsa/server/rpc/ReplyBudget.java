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
  private record Waiting(Reservation room, long bytes, Runnable then) {}

  private final FairQuota replies;
  private final ClientLimits clientLimits;
  private final Map<Call, Waiting> waiting = new LinkedHashMap<>();

  public ReplyBudget(ServerSettings.ReplyLimits limits, ClientLimits clientLimits) {
    this.replies = new FairQuota(limits.repliesBytesMax(), limits.replyBytesMax());
    this.clientLimits = clientLimits;
  }

  /** Returns a new, empty reservation for a call. */
  public Reservation roomOf(Call call) {
    return new Reservation(replies, call.client().replies);
  }

  /**
   * Grows a call's reservation, which is held until the call is over.
   *
   * @param later runs on the event loop once a call that had to wait has obtained the memory
   * @return whether the memory was reserved immediately
   */
  public boolean reserve(Call call, Reservation room, long bytes, Runnable later) {
    if (bytes <= room.taken()) {
      return true;
    }
    FairQuota.Answer answer;
    synchronized (this) {
      answer = room.resize(bytes);
      if (answer != FairQuota.Answer.TAKEN && !call.isJson()) {
        waiting.put(call, new Waiting(room, bytes, later));
      }
    }
    call.onEnd(() -> release(call, room));
    ApiError refused =
        call.isJson() ? clientLimits.refusal(call.client(), answer, "response memory") : null;
    if (refused != null) {
      call.answer(refused);
    }
    return answer == FairQuota.Answer.TAKEN;
  }

  private synchronized void release(Call ended, Reservation room) {
    waiting.remove(ended);
    if (room.taken() > 0) {
      room.giveBack();
      waiting.entrySet().removeIf(next -> grant(next.getKey(), next.getValue()));
    }
  }

  private static boolean grant(Call call, Waiting wish) {
    boolean taken = wish.room.resize(wish.bytes) == FairQuota.Answer.TAKEN;
    if (taken) {
      call.executor().execute(() -> call.run(wish.then));
    }
    return taken;
  }
}
