package dev.balsa.server.rpc;

import dev.balsa.server.config.ServerSettings;
import dev.balsa.server.error.ApiError;
import dev.balsa.server.limits.ClientLimits;
import dev.balsa.server.limits.FairQuota;
import dev.balsa.server.limits.Reservation;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The memory that all long answers share. A gRPC call waits for its part within its time, since
 * etcd's clients do not ask again after a refusal. A JSON call is refused with {@code Retry-After}.
 * Safe for use by many threads.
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

  /** The room of a call, empty at first. */
  public Reservation roomOf(Call call) {
    return new Reservation(replies, call.client().replies);
  }

  /**
   * Grows the room of a call, which holds it until it ends.
   *
   * @param later runs on the event loop when a call that had to wait has its room
   * @return whether the call has the room now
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
        call.isJson() ? clientLimits.refusal(call.client(), answer, "in long answers") : null;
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
