package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;

/**
 * Writes a key, like etcd's {@code PutRequest}.
 *
 * @param key the key; not empty
 * @param value the value, which may be empty; must be empty if {@code ignoreValue} is set
 * @param lease the lease to attach the key to, or 0 for none; an unknown lease yields {@link
 *     KvError#LEASE_NOT_FOUND}
 * @param prevKv whether to return the previous pair
 * @param ignoreValue whether to keep the current value; the key must exist
 * @param ignoreLease whether to keep the current lease; the key must exist
 */
public record PutRequest(
    Bytes key, Bytes value, long lease, boolean prevKv, boolean ignoreValue, boolean ignoreLease)
    implements RequestOp {
  /** Returns a request without a lease or options. */
  public static PutRequest of(Bytes key, Bytes value) {
    return new PutRequest(key, value, 0, false, false, false);
  }

  /** Returns a copy that requests the previous pair. */
  public PutRequest withPrevKv() {
    return new PutRequest(key, value, lease, true, ignoreValue, ignoreLease);
  }

  /** Returns a copy that keeps the lease of the key, which must exist. */
  public PutRequest keepingLease() {
    return new PutRequest(key, value, 0, prevKv, ignoreValue, true);
  }

  /** Returns a copy that attaches the key to the given lease, or to none if it is 0. */
  public PutRequest withLease(long newLease) {
    return new PutRequest(key, value, newLease, prevKv, ignoreValue, ignoreLease);
  }
}
