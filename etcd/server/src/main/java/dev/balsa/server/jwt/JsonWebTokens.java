package dev.balsa.server.jwt;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.core.json.JsonWriter;
import dev.balsa.kv.requests.Caller;
import dev.balsa.net.tls.KeyFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Signs and verifies tokens (RFC 7519) with etcd's claims: username, revision and exp. The
 * algorithm and key come from the settings, never from a token. Immutable.
 */
public final class JsonWebTokens {
  /** The caller of a verified token, and its expiry in seconds since the epoch. */
  public record Claims(Caller.Signed caller, long expirySeconds) {}

  private final SignMethod method;
  private final @Nullable Key signingKey;
  private final Key verifyingKey;
  private final Duration ttl;

  private JsonWebTokens(
      SignMethod method, @Nullable Key signingKey, Key verifyingKey, Duration ttl) {
    this.method = method;
    this.signingKey = signingKey;
    this.verifyingKey = verifyingKey;
    this.ttl = ttl;
  }

  /**
   * Loads the keys.
   *
   * @param signMethod EdDSA, or HS, RS, PS or ES with 256, 384 or 512
   * @param privateFile a PEM file or, for HS, the secret itself; null if another party issues the
   *     tokens
   * @param publicFile a PEM file with a key or a certificate; null for HS, or to derive the key
   * @param ttl how long a new token is valid
   * @throws IllegalArgumentException if a key is missing or unreadable, or the keys do not match
   */
  public static JsonWebTokens read(
      String signMethod, @Nullable Path privateFile, @Nullable Path publicFile, Duration ttl) {
    SignMethod method = new SignMethod(signMethod);
    try {
      if (method.isSymmetric()) {
        Path file = required(privateFile, signMethod + " requires priv-key=FILE with the secret");
        Key secret = new SecretKeySpec(KeyFiles.secret(file), method.keyAlgorithm());
        return new JsonWebTokens(method, secret, secret, ttl);
      }
      if (publicFile == null) {
        Path file = required(privateFile, signMethod + " requires priv-key=FILE or pub-key=FILE");
        KeyPair keys = DerivedKeys.read(method, file);
        return new JsonWebTokens(method, keys.getPrivate(), keys.getPublic(), ttl);
      }
      PublicKey verifying = KeyFiles.publicKey(publicFile, method.keyAlgorithm());
      Key signing = privateFile == null ? null : KeyFiles.privateKey(privateFile, verifying);
      if (signing != null && !method.isPair(signing, verifying)) {
        throw new IllegalArgumentException(publicFile + " is not the public key of " + privateFile);
      }
      return new JsonWebTokens(method, signing, verifying, ttl);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalArgumentException(
          "cannot use the keys for " + signMethod + ": " + e.getMessage(), e);
    }
  }

  private static Path required(@Nullable Path file, String message) {
    if (file == null) {
      throw new IllegalArgumentException(message);
    }
    return file;
  }

  /** Returns a new token, or null if there is no private key. */
  public @Nullable String sign(Caller.Signed caller, Instant now) {
    if (signingKey == null) {
      return null;
    }
    String header = new JsonWriter().text("alg", method.name()).text("typ", "JWT").end();
    String claims =
        new JsonWriter()
            .number("exp", now.plus(ttl).getEpochSecond())
            .number("revision", caller.authRevision())
            .text("username", caller.user())
            .end();
    String content = encode(header.getBytes(UTF_8)) + "." + encode(claims.getBytes(UTF_8));
    try {
      return content + "." + encode(method.sign(signingKey, content.getBytes(UTF_8)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot sign with a key that was already validated", e);
    }
  }

  /** Returns the token's claims, or null if it is malformed, forged, expired or not yet valid. */
  public @Nullable Claims verify(String token, Instant now) {
    String[] parts = token.split("\\.", 4);
    try {
      // Verify the signature before parsing anything.
      if (parts.length != 3
          || !method.verifies(
              verifyingKey,
              (parts[0] + "." + parts[1]).getBytes(UTF_8),
              Base64.getUrlDecoder().decode(parts[2]))
          || !parse(parts[0]).path("alg").asString("").equals(method.name())) {
        return null;
      }
      JsonNode claims = parse(parts[1]);
      if (!claims.path("username").isString() || !claims.path("revision").isIntegralNumber()) {
        return null;
      }
      long notBefore = claims.hasNonNull("nbf") ? claims.get("nbf").asLong() : 0;
      long expiry = claims.hasNonNull("exp") ? claims.get("exp").asLong() : Long.MAX_VALUE;
      Caller.Signed caller =
          new Caller.Signed(
              claims.get("username").stringValue(), claims.get("revision").longValue());
      return notBefore <= now.getEpochSecond() && now.getEpochSecond() < expiry
          ? new Claims(caller, expiry)
          : null;
    } catch (GeneralSecurityException | IllegalArgumentException | JacksonException malformed) {
      return null;
    }
  }

  private static JsonNode parse(String part) {
    return JsonMapper.shared().readTree(new String(Base64.getUrlDecoder().decode(part), UTF_8));
  }

  private static String encode(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }
}
