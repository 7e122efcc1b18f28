package dev.balsa.etcd.client;

import io.grpc.Metadata;
import org.jspecify.annotations.Nullable;

/**
 * How far a serializable read may lag behind the cluster.
 *
 * @param appliedIndex the index of the last entry that the member had applied
 * @param commitLag the member's commit index minus its applied index
 * @param ageMillis the milliseconds since its last message from a leader; 0 on the leader, -1 if it
 *     has never received one
 */
public record Staleness(long appliedIndex, long commitLag, long ageMillis) {
  static @Nullable Staleness of(Metadata trailers) {
    Long appliedIndex = Headers.number(trailers, Headers.APPLIED_INDEX);
    Long commitLag = Headers.number(trailers, Headers.COMMIT_LAG);
    Long ageMillis = Headers.number(trailers, Headers.AGE_MILLIS);
    return appliedIndex == null || commitLag == null || ageMillis == null
        ? null
        : new Staleness(appliedIndex, commitLag, ageMillis);
  }
}
