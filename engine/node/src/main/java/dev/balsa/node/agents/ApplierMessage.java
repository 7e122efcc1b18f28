package dev.balsa.node.agents;

import dev.balsa.core.SnapshotMeta;
import dev.balsa.log.statefiles.CorruptFileException;
import dev.balsa.log.statefiles.PinnedFiles;
import dev.balsa.node.RequestException;
import dev.balsa.node.RequestException.NotDone;
import dev.balsa.node.RequestException.Unknown;
import dev.balsa.node.agents.NodeRequest.Proposal;
import dev.balsa.node.agents.NodeRequest.Query;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A message for the applier. A {@link Query} is sent directly if the applier may be able to serve
 * it locally.
 */
public sealed interface ApplierMessage
    permits ApplierMessage.Appended,
        ApplierMessage.Committed,
        ApplierMessage.Restore,
        ApplierMessage.SnapshotRequested,
        ApplierMessage.JobEnded,
        ApplierMessage.CorruptionFound,
        ApplierMessage.SourceAnswered,
        ApplierMessage.Closing,
        ApplierMessage.Ready,
        ApplierMessage.Failed,
        ApplierMessage.Succeeded,
        NodeRequest {
  /** Completes the requests in this message, because the applier has stopped. */
  void drop(String reason);

  /**
   * Proposals were appended, locally or by the leader that they were forwarded to.
   *
   * @param firstIndex the index of the first proposal; the others follow consecutively
   * @param proposals the proposals, with null for each that has already completed
   */
  record Appended(long firstIndex, long term, List<@Nullable Proposal> proposals)
      implements ApplierMessage {
    @Override
    public void drop(String reason) {
      Unknown cause = RequestErrors.stoppedAfterAppend(reason);
      proposals.stream().filter(Objects::nonNull).forEach(proposal -> proposal.fail(cause));
    }
  }

  /** The entries up to an index are committed. */
  record Committed(long index) implements ApplierMessage {
    @Override
    public void drop(String reason) {}
  }

  /** A durable snapshot must replace the state before the next entry is applied. */
  record Restore(SnapshotMeta meta) implements ApplierMessage {
    @Override
    public void drop(String reason) {}
  }

  /** Another member needs a snapshot whose index exceeds the given one. */
  record SnapshotRequested(long afterIndex) implements ApplierMessage {
    @Override
    public void drop(String reason) {}
  }

  /**
   * A job has ended.
   *
   * @param result the new files of the state, or null if the job was abandoned
   * @param readError the error that ended the job, if it could not read a file
   */
  record JobEnded(
      SubmittedJob task, @Nullable PinnedFiles result, @Nullable CorruptFileException readError)
      implements ApplierMessage {
    @Override
    public void drop(String reason) {}
  }

  /** Another member has said whether it could send the snapshot that a repair needs. */
  record SourceAnswered(long member, boolean canSend) implements ApplierMessage {
    @Override
    public void drop(String reason) {}
  }

  /** Some thread has found a state file to be corrupt, or to be intact after all. */
  enum CorruptionFound implements ApplierMessage {
    INSTANCE;

    @Override
    public void drop(String reason) {}
  }

  /**
   * The node is about to stop.
   *
   * @param ready completes when the state needs no further snapshot
   */
  record Closing(CompletableFuture<?> ready) implements ApplierMessage {
    @Override
    public void drop(String reason) {
      ready.complete(null);
    }
  }

  /**
   * The leader of a term confirmed the read index of a batch of reads. They may run once that entry
   * or an entry of a later term is applied.
   */
  record Ready(long readIndex, long term, List<Query<?>> queries) implements ApplierMessage {
    @Override
    public void drop(String reason) {
      NotDone cause = RequestErrors.stopped(reason);
      queries.forEach(query -> query.fail(cause));
    }
  }

  /** A request succeeded without involving the state machine. */
  record Succeeded<T>(NodeRequest<T> request, T result) implements ApplierMessage {
    /** Completes the request with its result. */
    public void complete() {
      request.succeed(result);
    }

    @Override
    public void drop(String reason) {
      complete();
    }
  }

  /** Requests failed before they reached the state machine. */
  record Failed(List<? extends NodeRequest<?>> requests, RequestException cause)
      implements ApplierMessage {
    @Override
    public void drop(String reason) {
      requests.forEach(request -> request.fail(cause));
    }
  }
}
