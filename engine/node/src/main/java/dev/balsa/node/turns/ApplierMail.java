package dev.balsa.node.turns;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.node.RequestException;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.turns.Request.Proposal;
import dev.balsa.node.turns.Request.Query;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Mail for the applier. A {@link Query} comes directly if the applier may be able to answer it
 * alone.
 */
public sealed interface ApplierMail
    permits ApplierMail.Filed,
        ApplierMail.Committed,
        ApplierMail.Restore,
        ApplierMail.Ready,
        ApplierMail.Ended,
        ApplierMail.Succeeded,
        Request {
  /** Ends the requests in this mail, because the applier has stopped. */
  void drop(String why);

  /**
   * Proposals were appended, here or at the leader that they were sent to.
   *
   * @param firstIndex index of the first; the others follow without gaps
   * @param proposals contains null for each proposal that has ended meanwhile
   */
  record Filed(long firstIndex, long term, List<@Nullable Proposal> proposals)
      implements ApplierMail {
    @Override
    public void drop(String why) {
      Unknown cause = RefusalText.stoppedAfterAppend(why);
      proposals.stream().filter(Objects::nonNull).forEach(proposal -> proposal.fail(cause));
    }
  }

  /** The entries up to an index are committed. */
  record Committed(long index) implements ApplierMail {
    @Override
    public void drop(String why) {}
  }

  /** A durable snapshot must replace the state before the next entry is applied. */
  record Restore(SnapshotMeta meta) implements ApplierMail {
    @Override
    public void drop(String why) {}
  }

  /** The read index of some reads was confirmed; they may run once it is applied. */
  record Ready(long readIndex, List<Query<?>> queries) implements ApplierMail {
    @Override
    public void drop(String why) {
      NotDone cause = RefusalText.stopped(why);
      queries.forEach(query -> query.fail(cause));
    }
  }

  /** A request succeeded outside of the state machine. */
  record Succeeded<T>(Request<T> request, T answer) implements ApplierMail {
    /** Completes the request with its answer. */
    public void tell() {
      request.succeed(answer);
    }

    @Override
    public void drop(String why) {
      tell();
    }
  }

  /** Requests ended before they reached the state machine. */
  record Ended(List<? extends Request<?>> requests, RequestException cause) implements ApplierMail {
    @Override
    public void drop(String why) {
      requests.forEach(request -> request.fail(cause));
    }
  }
}
