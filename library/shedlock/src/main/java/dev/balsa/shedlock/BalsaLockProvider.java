package dev.balsa.shedlock;

import dev.balsa.Balsa;
import dev.balsa.Codec;
import dev.balsa.ReplicatedMap;
import dev.balsa.node.RequestException;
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
 * Lets one member at a time run a scheduled task. A lock is the entry {@code shedlock/NAME} with a
 * time to live, so it ends by the cluster's time, and the clocks of the members need not agree. As
 * ShedLock demands, it outlives its holder until {@code lockAtMostFor} is over. Both of ShedLock's
 * times may last up to 2 s longer.
 *
 * <p>Every method throws a {@link RequestException} if the cluster does not answer; the task then
 * does not run. Safe for use by many threads.
 */
public final class BalsaLockProvider implements ExtensibleLockProvider {
  private static final Duration SHORTEST = Duration.ofMillis(1);

  private final Balsa balsa;
  private final ReplicatedMap<String, String> owners;

  /** Sends no request, and never closes the member. */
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
    String owner = "member " + balsa.self().id() + " " + UUID.randomUUID();
    Duration atMost = Collections.max(List.of(configuration.getLockAtMostFor(), SHORTEST));
    return ifOwnedBy(name, from, map -> map.put(name, owner, atMost))
        ? Optional.of(new OwnedLock(configuration, owner))
        : Optional.empty();
  }

  /** A task that has outlasted its lock must not touch the lock of the next one. */
  private boolean ifOwnedBy(
      String name, @Nullable String owner, Consumer<ReplicatedMap<String, String>> write) {
    return balsa.transaction(transaction -> {
      ReplicatedMap<String, String> map = owners.in(transaction);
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
