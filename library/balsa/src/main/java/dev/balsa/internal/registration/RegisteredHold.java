package dev.balsa.internal.registration;

import dev.balsa.internal.backend.ErrorContext;
import dev.balsa.internal.holds.GrantedLease;
import dev.balsa.internal.holds.LeasedKey;
import dev.balsa.internal.threads.Signal;
import dev.balsa.kv.requests.Compare;
import dev.balsa.kv.requests.KeyValue;
import java.util.List;

/**
 * The hold on a registered entry. The entry keeps its create revision when it moves to another
 * lease, so the lease tells its holds apart, and the token is the revision of the move.
 * Thread-safe.
 */
final class RegisteredHold extends LeasedKey {
  private final long createRevision;
  private final Compare hasLease;

  /** Creates the hold that starts with the write of a pair. */
  RegisteredHold(RegisteredKey key, GrantedLease lease, KeyValue written) {
    super(key.map, lease, key.key, written.modRevision(), new Signal());
    this.createRevision = written.createRevision();
    this.hasLease = key.has(lease);
  }

  @Override
  protected long createRevision() {
    return createRevision;
  }

  @Override
  protected List<Compare> conditions() {
    return List.of(exists(), hasLease);
  }

  @Override
  public String toString() {
    return "the hold on an entry of " + ErrorContext.structure(key()) + " with token " + token();
  }
}
