package dev.balsa.cli.server;

import dev.balsa.server.config.AuthSettings;
import dev.balsa.server.jwt.JsonWebTokens;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts the token and password flags to settings. */
final class AuthFlags {
  private static final List<String> JWT_OPTIONS =
      List.of("sign-method", "priv-key", "pub-key", "ttl");

  private AuthFlags() {}

  static AuthSettings settings(Flags flags) {
    long cost = flags.number(Flag.BCRYPT_COST);
    if (cost < 4 || cost > 31) {
      flags.warn(Flag.BCRYPT_COST + " is not from 4 to 31; using the default, as etcd does");
      cost = AuthSettings.DEFAULT.bcryptCost();
    }
    long ttlSeconds = flags.clamped(Flag.AUTH_TOKEN_TTL, 0, AuthSettings.TTL_SECONDS_MAX);
    return new AuthSettings(
        jwt(flags),
        ttlSeconds == 0 ? AuthSettings.DEFAULT.tokenTtlSeconds() : ttlSeconds,
        (int) cost,
        flags.isOn(Flag.CLIENT_CERT_AUTH));
  }

  private static @Nullable JsonWebTokens jwt(Flags flags) {
    if (flags.isEmpty(Flag.AUTH_TOKEN)) {
      throw new IllegalArgumentException(
          Flag.AUTH_TOKEN
              + " is empty, which turns off password logins in etcd; remove the flag, and create"
              + " users with --no-password");
    }
    List<String> parts = flags.list(Flag.AUTH_TOKEN);
    if (parts.indexOf("simple") == 0) {
      return null;
    }
    if (parts.indexOf("jwt") != 0) {
      throw flags.invalid(Flag.AUTH_TOKEN, "simple, or jwt with options");
    }
    Map<String, String> options = new HashMap<>();
    for (String part : parts.subList(1, parts.size())) {
      String[] pair = part.split("=", 2);
      if (pair.length != 2 || options.put(pair[0], pair[1]) != null) {
        throw flags.invalid(
            Flag.AUTH_TOKEN, "jwt with NAME=VALUE at most once for each of " + JWT_OPTIONS);
      }
      if (!JWT_OPTIONS.contains(pair[0])) {
        flags.warn("ignoring unknown option " + pair[0] + " of " + Flag.AUTH_TOKEN);
      }
    }
    options.values().removeIf(String::isEmpty);
    Duration ttl = flags.duration(Flag.AUTH_TOKEN, options.getOrDefault("ttl", "5m"));
    try {
      return JsonWebTokens.read(
          options.getOrDefault("sign-method", ""),
          path(options.get("priv-key")),
          path(options.get("pub-key")),
          ttl);
    } catch (IllegalArgumentException wrong) {
      throw new IllegalArgumentException(Flag.AUTH_TOKEN + ": " + wrong.getMessage(), wrong);
    }
  }

  private static @Nullable Path path(@Nullable String text) {
    return text == null ? null : Path.of(text);
  }
}
