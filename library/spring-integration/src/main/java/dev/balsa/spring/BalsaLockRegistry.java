package dev.balsa.spring;

import dev.balsa.Balsa;
import dev.balsa.recipes.DistributedLock;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * A Spring Integration lock registry that returns a {@link DistributedLock} for each key. Locks
 * that are not held use no memory and need no expiry, and held locks are renewed automatically.
 * Thread-safe.
 */
public final class BalsaLockRegistry implements LockRegistry<DistributedLock> {
  private final Balsa balsa;

  /** Creates a registry. It sends no request, and never closes the member. */
  public BalsaLockRegistry(Balsa balsa) {
    this.balsa = balsa;
  }

  /**
   * Returns the lock {@code /lock/KEY}. The key is URL-encoded, so that {@code a} and {@code a/b}
   * are independent locks. For a plain name, this is the same lock as {@link Balsa#lock}.
   *
   * @throws IllegalArgumentException if the key is not a string, because the string form of other
   *     objects may differ between members
   */
  @Override
  public DistributedLock obtain(Object lockKey) {
    if (!(lockKey instanceof String name)) {
      throw new IllegalArgumentException(
          "lock key must be a String, not a " + lockKey.getClass().getName());
    }
    return balsa.lock("/lock/" + URLEncoder.encode(name, StandardCharsets.UTF_8));
  }
}
