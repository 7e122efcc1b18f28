package dev.balsa.server.admin;

import dev.balsa.etcd.admin.EventsRequest;
import dev.balsa.etcd.admin.EventsResponse;
import dev.balsa.server.events.EventCursor;
import dev.balsa.server.rpc.Call;
import dev.balsa.server.rpc.ServedMember;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends a member's events to one reader. The node's threads only schedule a task on the call's
 * event loop, so a slow reader cannot block them: its events are overwritten in the hub's ring, and
 * it is notified how many it has missed.
 */
final class EventStream {
  private static final int LINES_PER_RESPONSE = 64;

  private final Call call;
  private final ServedMember member;
  private final EventCursor cursor;
  private final AtomicBoolean scheduled = new AtomicBoolean();

  EventStream(Call call, ServedMember member, EventsRequest request) {
    this.call = call;
    this.member = member;
    this.cursor = member.events().read(request.getAfter(), request.getHeartbeats(), this::schedule);
  }

  void start() {
    call.onEnd(cursor::close);
    call.onReady(this::send);
    // Confirms the stream before its first event.
    call.send(EventsResponse.getDefaultInstance());
    send();
  }

  private void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      call.executor().execute(() -> call.run(this::send));
    }
  }

  private void send() {
    scheduled.set(false);
    while (call.isReady()) {
      List<String> lines = cursor.fetch(LINES_PER_RESPONSE);
      // Checked after the fetch, so that the permission is at least as recent as the lines.
      call.checkAccess(member.store().view());
      if (lines.isEmpty()) {
        return;
      }
      call.send(EventsResponse.newBuilder().addAllLines(lines).build());
    }
  }
}
