package dev.balsa.server.config;

import dev.balsa.core.Check;
import dev.balsa.kv.auth.Token;
import dev.balsa.server.jwt.JsonWebTokens;
import org.jspecify.annotations.Nullable;

/**
 * How a member's clients prove who they are. Whether they must is part of the store's state.
 *
 * @param jwt null for simple tokens, which the store keeps
 * @param tokenTtlSeconds how long a simple token may be idle; 1 to {@link #TTL_SECONDS_MAX}
 * @param bcryptCost of new password hashes, 4 to 31; each step doubles the time
 * @param commonNameIsUser whether a gRPC client without a token is the user that its certificate
 *     names
 */
public record AuthSettings(
    @Nullable JsonWebTokens jwt, long tokenTtlSeconds, int bcryptCost, boolean commonNameIsUser) {
  /** A hundred years. */
  public static final long TTL_SECONDS_MAX = Token.TTL_MILLIS_MAX / 1000;

  /** etcd's defaults: simple tokens for 300 seconds, cost 10. */
  public static final AuthSettings STANDARD = new AuthSettings(null, 300, 10, false);

  /** Throws an {@link IllegalArgumentException} for a number outside of its range. */
  public AuthSettings {
    Check.range("tokenTtlSeconds", tokenTtlSeconds, 1, TTL_SECONDS_MAX);
    Check.range("bcryptCost", bcryptCost, 4, 31);
  }
}
