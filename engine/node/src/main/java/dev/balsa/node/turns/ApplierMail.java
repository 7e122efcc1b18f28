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
 * A message for the applier. A {@link Query} is sent directly if the applier may be able to serve
 * it locally.
 */
public sealed interface ApplierMail
    permits ApplierMail.Filed,
        ApplierMail.Committed,
        ApplierMail.Restore,
        ApplierMail.Ready,
        ApplierMail.Ended,
        ApplierMail.Succeeded,
        Request {
  /** Completes the requests in this message, because the applier has stopped. */
  void drop(String why);

  /**
   * Proposals were appended, locally or by the leader that they were forwarded to.
   *
   * @param firstIndex the index of the first proposal; the others follow consecutively
   * @param proposals the proposals, with null for each that has already completed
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

  /** The read index of a batch of reads was confirmed. They may run once it is applied. */
  record Ready(long readIndex, List<Query<?>> queries) implements ApplierMail {
    @Override
    public void drop(String why) {
      NotDone cause = RefusalText.stopped(why);
      queries.forEach(query -> query.fail(cause));
    }
  }

  /** A request succeeded without involving the state machine. */
  record Succeeded<T>(Request<T> request, T answer) implements ApplierMail {
    /** Completes the request with its result. */
    public void tell() {
      request.succeed(answer);
    }

    @Override
    public void drop(String why) {
      tell();
    }
  }

  /** Requests failed before they reached the state machine. */
  record Ended(List<? extends Request<?>> requests, RequestException cause) implements ApplierMail {
    @Override
    public void drop(String why) {
      requests.forEach(request -> request.fail(cause));
    }
  }
}
