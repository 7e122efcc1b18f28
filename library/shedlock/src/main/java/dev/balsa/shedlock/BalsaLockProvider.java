package dev.balsa.shedlock;

import dev.balsa.Balsa;
import dev.balsa.codec.Codec;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.recipes.DistributedMap;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.jspecify.annotations.Nullable;

/**
 * A ShedLock provider that lets one member at a time run a scheduled task. A lock is the entry
 * {@code shedlock/NAME} with a TTL, so it expires in cluster time and the members' clocks need not
 * agree. As ShedLock requires, a lock outlives a crashed holder until {@code lockAtMostFor}
 * elapses. Both ShedLock durations may be exceeded by up to 2 s.
 *
 * <p>Every method throws a {@link RequestFailedException} if the cluster does not respond, in which
 * case the task does not run. Thread-safe.
 */
public final class BalsaLockProvider implements ExtensibleLockProvider {
  private static final Duration SHORTEST = Duration.ofMillis(1);

  private final Balsa balsa;
  private final DistributedMap<String, String> owners;

  /** Creates a provider. It sends no request, and never closes the member. */
  public BalsaLockProvider(Balsa balsa) {
    this.balsa = balsa;
    this.owners = balsa.map("shedlock", Codec.utf8(), Codec.utf8());
  }

  @Override
  public Optional<SimpleLock> lock(LockConfiguration configuration) {
    return take(configuration, null);
  }

  private Optional<SimpleLock> take(LockConfiguration configuration, @Nullable String from) {
    String name = configuration.getName();
    String owner = UUID.randomUUID().toString();
    Duration atMost = Collections.max(List.of(configuration.getLockAtMostFor(), SHORTEST));
    return ifOwnedBy(name, from, map -> map.put(name, owner, atMost))
        ? Optional.of(new OwnedLock(configuration, owner))
        : Optional.empty();
  }

  /**
   * Writes only if the owner matches, so that a task that outlasted its lock cannot affect the next
   * holder.
   */
  private boolean ifOwnedBy(
      String name, @Nullable String owner, Consumer<DistributedMap<String, String>> write) {
    return balsa.transaction(transaction -> {
      DistributedMap<String, String> map = owners.within(transaction);
      boolean owned = Objects.equals(map.get(name), owner);
      if (owned) {
        write.accept(map);
      }
      return owned;
    });
  }

  private final class OwnedLock extends AbstractSimpleLock {
    private final String owner;

    OwnedLock(LockConfiguration configuration, String owner) {
      super(configuration);
      this.owner = owner;
    }

    @Override
    protected void doUnlock() {
      String name = lockConfiguration.getName();
      Duration left =
          Duration.between(ClockProvider.now(), lockConfiguration.getLockAtLeastUntil());
      ifOwnedBy(
          name,
          owner,
          left.isPositive() ? map -> map.put(name, owner, left) : map -> map.remove(name));
    }

    @Override
    protected Optional<SimpleLock> doExtend(LockConfiguration longer) {
      return take(longer, owner);
    }
  }
}
