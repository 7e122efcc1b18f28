package dev.balsa.kv.requests;

/**
 * Drops the history before a revision, as etcd's {@code CompactionRequest}. The answer is a {@link
 * dev.balsa.kv.responses.RevisionResponse}, {@link KvError#COMPACTED} or {@link
 * KvError#FUTURE_REVISION}.
 *
 * @param revision the oldest revision that can still be read and watched afterwards
 */
public record CompactionRequest(long revision) implements ControlRequest {}
