package dev.balsa.spring;

import dev.balsa.Balsa;
import dev.balsa.recipes.DistributedLock;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Gives Spring Integration a {@link DistributedLock} for each key. A lock that is not held takes no
 * memory, so there is nothing to expire, and the member renews its locks by itself. Safe for use by
 * many threads.
 */
public final class BalsaLockRegistry implements LockRegistry<DistributedLock> {
  private final Balsa balsa;

  /** Sends no request, and never closes the member. */
  public BalsaLockRegistry(Balsa balsa) {
    this.balsa = balsa;
  }

  /**
   * The lock {@code /lock/KEY}, with the key encoded as in a URL, so that {@code a} and {@code a/b}
   * are different locks. For a plain name it is the lock of {@link Balsa#lock}.
   *
   * @throws IllegalArgumentException if the key is no string: the text of another object may differ
   *     between members
   */
  @Override
  public DistributedLock obtain(Object lockKey) {
    if (!(lockKey instanceof String name)) {
      throw new IllegalArgumentException(
          "the key of a lock must be a String, not a " + lockKey.getClass().getName());
    }
    return balsa.lock("/lock/" + URLEncoder.encode(name, StandardCharsets.UTF_8));
  }
}
