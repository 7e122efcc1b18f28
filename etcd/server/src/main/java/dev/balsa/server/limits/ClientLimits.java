package dev.balsa.server.limits;

import dev.balsa.log.LineRate;
import dev.balsa.server.config.RateLimits;
import dev.balsa.server.error.ApiError;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The clients of a member, with the limits of each. Safe for use by many threads.
 *
 * <p>Up to {@link RateLimits#clientsMax} clients have an account each. A further client replaces
 * the one that was silent for the longest time, if that one is below its rate. If it is not, no
 * other is either, and all further clients share one account. So a client that uses many names gets
 * no more than that number of accounts.
 */
public final class ClientLimits {
  private final RateLimits limits;
  private final LongSupplier nanoClock;
  private final Consumer<String> log;
  private final Map<String, ClientAccount> known = new LinkedHashMap<>(16, 0.75f, true);
  private final ClientAccount others;
  private final ClientAccount exempt;
  private final LongAdder requests = new LongAdder();
  private final LongAdder overRequests = new LongAdder();
  private final LongAdder overBytes = new LongAdder();
  private final LongAdder overShare = new LongAdder();
  private final LineRate lines = new LineRate();

  /**
   * Knows no clients yet.
   *
   * @param nanoClock monotonic
   * @param log gets a line about clients over a limit, at most one in ten seconds
   */
  public ClientLimits(RateLimits limits, LongSupplier nanoClock, Consumer<String> log) {
    this.limits = limits;
    this.nanoClock = nanoClock;
    this.log = log;
    long now = nanoClock.getAsLong();
    this.others = account("above the " + limits.clientsMax() + " remembered", now);
    this.exempt =
        new ClientAccount(
            "of pages without limit", new TokenBucket(0, 1, now), new TokenBucket(0, 1, now));
  }

  private ClientAccount account(String name, long now) {
    return new ClientAccount(
        name,
        new TokenBucket(limits.requestsPerSecond(), limits.requestsBurst(), now),
        new TokenBucket(limits.bytesPerSecond(), limits.bytesBurst(), now));
  }

  /** The account of a client. */
  public ClientAccount of(String name) {
    synchronized (known) {
      ClientAccount found = known.get(name);
      if (found != null) {
        return found;
      }
      long now = nanoClock.getAsLong();
      if (known.size() >= limits.clientsMax() && !forgetOne(now)) {
        return others;
      }
      ClientAccount made = account(name, now);
      known.put(name, made);
      return made;
    }
  }

  private boolean forgetOne(long now) {
    Iterator<ClientAccount> longestSilent = known.values().iterator();
    if (!longestSilent.next().isAtRest(now)) {
      return false;
    }
    longestSilent.remove();
    return true;
  }

  /** The one account of all requests without a rate, from all clients. */
  public ClientAccount exempt() {
    return exempt;
  }

  /** Counts a request; answers why it is refused, or null. */
  public @Nullable ApiError ask(ClientAccount client) {
    if (client == exempt) {
      return null;
    }
    requests.increment();
    ClientAccount.Wait wait = client.ask(nanoClock.getAsLong());
    if (wait == null) {
      return null;
    }
    String limit =
        switch (wait.rate()) {
          case REQUESTS -> {
            overRequests.increment();
            yield limits.requestsPerSecond()
                + " requests per second (requestsPerSecond, --client-rate)";
          }
          case BYTES -> {
            overBytes.increment();
            yield limits.bytesPerSecond() + " bytes per second (bytesPerSecond, --client-bytes)";
          }
        };
    int seconds = seconds(wait.nanos());
    String over = "client " + client.name() + " is over its limit of " + limit;
    say(over + "; it was told to wait " + seconds + " s");
    return ApiError.of(
            ApiError.RESOURCE_EXHAUSTED,
            "balsa: "
                + over
                + "; try again in "
                + seconds
                + " s, ask less often, or raise it on this member")
        .retryAfter(seconds);
  }

  private static int seconds(long nanos) {
    return (int) Math.min(86_400, Math.ceilDiv(nanos, TimeUnit.SECONDS.toNanos(1)));
  }

  /** Why a client gets nothing of a budget, or null if it got some. */
  public @Nullable ApiError refusal(ClientAccount client, FairQuota.Answer answer, String what) {
    return switch (answer) {
      case TAKEN -> null;
      case FULL -> ApiError.busy();
      case OVER_SHARE -> {
        overShare.increment();
        String over =
            "client " + client.name() + " has more " + what + " than is left for all others";
        say(over + "; it was refused more");
        yield ApiError.of(
                ApiError.RESOURCE_EXHAUSTED,
                "balsa: this member is busy, and "
                    + over
                    + "; try again in 1 s, with fewer requests at a time")
            .retryAfter(1);
      }
    };
  }

  private void say(String text) {
    String line = lines.pass(text, nanoClock.getAsLong());
    if (line != null) {
      log.accept(line);
    }
  }

  /** How many are remembered apart. */
  public int count() {
    synchronized (known) {
      return known.size();
    }
  }

  /** Requests that a rate applied to. */
  public long requests() {
    return requests.sum();
  }

  /** Of them those refused because the client was over its requests per second. */
  public long overRequests() {
    return overRequests.sum();
  }

  /** Of them those refused because the client was over its bytes per second. */
  public long overBytes() {
    return overBytes.sum();
  }

  /** Requests refused because the client held more than its share of the rest. */
  public long overShare() {
    return overShare.sum();
  }
}
