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
    return new AuthSettings(
        jwt(flags),
        flags.number(Flag.AUTH_TOKEN_TTL, 1, AuthSettings.TTL_SECONDS_MAX),
        flags.integer(Flag.BCRYPT_COST, 4, 31),
        flags.isOn(Flag.CLIENT_CERT_AUTH) && FormDefault.COMMON_NAME_IS_USER.of(flags));
  }

  private static @Nullable JsonWebTokens jwt(Flags flags) {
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
      if (pair.length != 2
          || !JWT_OPTIONS.contains(pair[0])
          || options.put(pair[0], pair[1]) != null) {
        throw flags.invalid(
            Flag.AUTH_TOKEN, "jwt with NAME=VALUE at most once for each of " + JWT_OPTIONS);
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
