package dev.balsa.node.driver;

import dev.balsa.core.ClusterLevel;
import dev.balsa.core.Configuration;
import dev.balsa.core.Event;
import dev.balsa.core.HardState;
import dev.balsa.core.Rejection;
import dev.balsa.node.Build;
import dev.balsa.node.ChangeRequest;
import dev.balsa.node.MembershipView;
import dev.balsa.node.NodeSettings;
import dev.balsa.node.PeerMessage.ForwardedChange;
import dev.balsa.node.PeerMessage.ForwardedChangeResponse;
import dev.balsa.node.RequestException;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.Transport;
import dev.balsa.node.UpgradeCheck;
import dev.balsa.node.agents.ApplierMessage;
import dev.balsa.node.agents.NodeRequest.Upgrade;
import dev.balsa.node.agents.RequestErrors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the requests to raise the cluster level, and raises the level of a new cluster. Confined
 * to the consensus loop.
 */
final class OpenUpgrades {
  /*
   * A leader checks the builds in the turn in which the core receives the raise, so the check covers
   * the core's configuration. The check does not make the raise safe, because a member can be
   * restarted with an older build at any time; such a member stops when it learns of the commit.
   *
   * An attempt that had no effect is repeated until the deadline. One that may have been appended
   * is not: it completes as "unknown" unless its leader reports the commit.
   */
  private static final long NOT_APPENDED = Long.MAX_VALUE;

  private static final class Open {
    final Upgrade request;

    /** The member that has the current attempt, which may be this one, or none. */
    long sentTo = HardState.NONE;

    long id;
    int level;
    long index = NOT_APPENDED;
    long retryNanos = Long.MIN_VALUE;

    /** Why the last attempt had no effect. */
    NotDone cause;

    Open(Upgrade request, NotDone cause) {
      this.request = request;
      this.cause = cause;
    }
  }

  private final NodeSettings settings;
  private final long self;
  private final Transport transport;
  private final LongSupplier ids;
  private final List<ApplierMessage> toApplier;
  private final List<Open> all = new ArrayList<>();

  /** On the first leader of a new cluster, the lowest level of all builds that it has seen. */
  private int initialLevel = ClusterLevel.FIRST;

  private long initialRetryNanos;

  OpenUpgrades(
      NodeSettings settings,
      Transport transport,
      LongSupplier ids,
      List<ApplierMessage> toApplier) {
    this.settings = settings;
    this.self = settings.member();
    this.transport = transport;
    this.ids = ids;
    this.toApplier = toApplier;
  }

  void add(Upgrade request) {
    int timeoutMillis = settings.limits().timeouts().requestTimeoutMillis();
    all.add(new Open(request, RequestErrors.noLeader(timeoutMillis)));
  }

  /** Called when this member, as leader, appends the first entry of the cluster. */
  void founded() {
    initialLevel = settings.build().highestLevel();
    initialRetryNanos = Long.MAX_VALUE;
  }

  /** Starts the attempts that are due, and fails the requests that have expired. */
  void dispatch(
      long nowNanos, boolean isLeader, long leader, MembershipView members, List<Event> events) {
    if (initialLevel > ClusterLevel.FIRST) {
      raiseInitialLevel(nowNanos, members, events);
    }
    if (all.isEmpty()) {
      return;
    }
    for (Open open : List.copyOf(all)) {
      if (nowNanos >= open.request.deadlineNanos()) {
        fail(
            open,
            open.sentTo == HardState.NONE
                ? open.cause
                : RequestErrors.upgradeUnknown("the upgrade timed out"));
      } else if (open.sentTo == HardState.NONE && nowNanos >= open.retryNanos) {
        open.retryNanos = nowNanos + retryNanos();
        if (isLeader) {
          raise(open, members, events);
        } else {
          forward(open, leader);
        }
      }
    }
  }

  /** An older build that was seen once keeps the level down, because the operator may go back. */
  private void raiseInitialLevel(long nowNanos, MembershipView members, List<Event> events) {
    UpgradeCheck check = check(members.configuration());
    for (Build build : check.builds().values()) {
      initialLevel = Math.min(initialLevel, build.highestLevel());
    }
    if (check.level() > ClusterLevel.FIRST) {
      initialLevel = ClusterLevel.FIRST;
    } else if (initialLevel > ClusterLevel.FIRST
        && check.available() >= initialLevel
        && nowNanos >= initialRetryNanos) {
      initialRetryNanos = nowNanos + retryNanos();
      events.add(new Event.RaiseLevel(ids.getAsLong(), initialLevel));
    }
  }

  private void raise(Open open, MembershipView members, List<Event> events) {
    NotDone inProgress = RequestErrors.changeInProgress(NotDone.Reason.REJECTED);
    if (!members.isCommitted()) {
      // The entry may be a raise, whose outcome decides this request.
      open.cause = inProgress;
      return;
    }
    UpgradeCheck check = check(members.configuration());
    int levelMax = open.request.levelMax() == 0 ? Integer.MAX_VALUE : open.request.levelMax();
    int level = Math.max(check.level(), Math.min(check.available(), levelMax));
    if (levelMax > check.level() && !check.blockers().isEmpty()) {
      fail(open, RequestErrors.rejected(check.rejection()));
    } else if (members.configuration().isStaging() && level > check.level()) {
      fail(open, inProgress);
    } else {
      open.sentTo = self;
      open.id = ids.getAsLong();
      open.level = level;
      events.add(new Event.RaiseLevel(open.id, open.level));
    }
  }

  private UpgradeCheck check(Configuration configuration) {
    List<Long> members = configuration.members();
    Map<Long, Build> builds = new HashMap<>();
    for (long member : members) {
      Build build = member == self ? settings.build() : transport.build(member);
      if (build != null) {
        builds.put(member, build);
      }
    }
    return new UpgradeCheck(configuration.level(), members, builds);
  }

  private void forward(Open open, long leader) {
    if (open.request.isForwarded()) {
      fail(open, RequestErrors.notLeader(self, leader));
    } else if (leader != HardState.NONE && leader != self && transport.isConnected(leader)) {
      open.sentTo = leader;
      open.id = ids.getAsLong();
      transport.send(
          leader,
          new ForwardedChange(
              open.id,
              new ChangeRequest(ChangeRequest.Kind.UPGRADE, self, ""),
              /* knownIndex= */ 0,
              /* mayWait= */ true,
              /* caughtUpIndex= */ 0,
              open.request.levelMax()));
    }
  }

  /** Called when the core has appended the entries of a request, which may be of another kind. */
  void appended(long id, long index) {
    Open open = find(self, id);
    if (open != null) {
      open.index = index;
    }
  }

  /** Called when the core has rejected a request, which may be of another kind. */
  void rejected(long id, Rejection rejection, long leader) {
    Open open = find(self, id);
    if (open == null) {
      return;
    }
    NotDone cause = RequestErrors.ofChange(rejection, self, leader);
    switch (rejection) {
      case NO_CHANGE -> succeed(open);
      case NOT_LEADER, NOT_READY, HANDING_OVER -> retry(open, cause);
      case CHANGE_IN_PROGRESS ->
          retry(open, RequestErrors.changeInProgress(NotDone.Reason.REJECTED));
      default -> fail(open, cause);
    }
  }

  void handleResponse(long from, ForwardedChangeResponse response) {
    Open open = find(from, response.id());
    if (open != null) {
      switch (response.outcome()) {
        case DONE -> succeed(open);
        case RETRY -> retry(open, new NotDone(NotDone.Reason.NO_LEADER, response.text()));
        case REJECTED -> fail(open, RequestErrors.rejected(response.text()));
        case UNKNOWN -> fail(open, new Unknown(response.text()));
      }
    }
  }

  /** Called when the commit index advances, which a new leader must wait for. */
  void committed() {
    initialRetryNanos = Long.MIN_VALUE;
  }

  /** Called when a configuration is committed. */
  void committed(long index, Configuration configuration) {
    for (Open open : List.copyOf(all)) {
      // In the turn that deposes this leader, another leader's entry may take the index.
      if (open.index == index && configuration.level() >= open.level) {
        succeed(open);
      }
    }
  }

  /** Called after each turn in which this member is not the leader. */
  void notLeader() {
    initialLevel = ClusterLevel.FIRST;
    if (!all.isEmpty()) {
      abandon(open -> open.sentTo == self, "leadership was lost during the upgrade");
    }
  }

  void disconnected(long member) {
    abandon(open -> open.sentTo == member, "the connection to the leader was lost");
  }

  void close(String reason) {
    abandon(open -> open.sentTo != HardState.NONE, reason);
    List.copyOf(all).forEach(open -> fail(open, RequestErrors.stopped(reason)));
  }

  /** Returns the time of the next attempt or timeout, or {@link Long#MAX_VALUE}. */
  long deadlineNanos() {
    long earliestNanos = Long.MAX_VALUE;
    for (int i = 0; i < all.size(); i++) {
      Open open = all.get(i);
      earliestNanos = Math.min(earliestNanos, open.request.deadlineNanos());
      if (open.sentTo == HardState.NONE) {
        earliestNanos = Math.min(earliestNanos, open.retryNanos);
      }
    }
    return earliestNanos;
  }

  private long retryNanos() {
    return settings.limits().timeouts().retryMillis() * 1_000_000L;
  }

  private @Nullable Open find(long sentTo, long id) {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).sentTo == sentTo && all.get(i).id == id) {
        return all.get(i);
      }
    }
    return null;
  }

  private static void retry(Open open, NotDone cause) {
    open.sentTo = HardState.NONE;
    open.cause = cause;
  }

  private void abandon(Predicate<Open> which, String reason) {
    all.stream()
        .filter(which)
        .toList()
        .forEach(open -> fail(open, RequestErrors.upgradeUnknown(reason)));
  }

  private void succeed(Open open) {
    all.remove(open);
    toApplier.add(new ApplierMessage.Succeeded<>(open.request, true));
  }

  private void fail(Open open, RequestException cause) {
    all.remove(open);
    toApplier.add(new ApplierMessage.Failed(List.of(open.request), cause));
  }
}
