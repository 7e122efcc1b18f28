package dev.balsa.kv.requests;

/**
 * Discards the history before a revision, like etcd's {@code CompactionRequest}. The response is a
 * {@code RevisionResponse}, {@link KvError#COMPACTED} or {@link KvError#FUTURE_REVISION}.
 *
 * @param revision the oldest revision that can still be read or watched afterward
 */
public record CompactionRequest(long revision) implements ControlRequest {}
