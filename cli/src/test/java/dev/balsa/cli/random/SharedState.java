package dev.balsa.cli.random;

import dev.balsa.etcd.rpc.ResponseHeader;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/** What all clients of a {@link RandomWorkload} know. Thread-safe. */
final class SharedState {
  final Counts counts = new Counts();

  /** The number of keys that were created to fill the store. */
  final AtomicInteger createdKeys = new AtomicInteger();

  /** The lease of the current phase, or 0. */
  final AtomicLong lease = new AtomicLong();

  /** Whether a write has exceeded the quota since the last recovery. */
  final AtomicBoolean full = new AtomicBoolean();

  private final AtomicLong revision = new AtomicLong(1);

  /** Returns the highest revision of any response. */
  long revision() {
    return revision.get();
  }

  void observe(ResponseHeader header) {
    revision.accumulateAndGet(header.getRevision(), Math::max);
  }
}
