package dev.balsa.server.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import dev.balsa.core.Bytes;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Hashes and checks passwords with bcrypt in the form $2a$, which etcd reads and writes. A call
 * takes some 60 ms at cost 10. Safe for use by many threads.
 */
final class Passwords {
  /** bcrypt ignores the bytes after these. */
  static final int BYTES_MAX = 72;

  /** etcdctl logs in for every command, so a proof is remembered for this long. */
  private static final long PROOF_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final int cost;
  private final String salt = Secrets.draw();
  private final ExpiringCache<Bytes> proofs = new ExpiringCache<>();

  Passwords(int cost) {
    this.cost = cost;
  }

  /** A start of a password that holds all that bcrypt reads; older etcds accepted longer ones. */
  static String significant(String password) {
    return password.substring(0, Math.min(password.length(), BYTES_MAX + 1));
  }

  Bytes hash(String password) {
    return Bytes.wrap(
        BCrypt.with(BCrypt.Version.VERSION_2A, LongPasswordStrategies.none())
            .hash(cost, password.getBytes(UTF_8)));
  }

  /**
   * A wrong password always costs a whole bcrypt, so the remembered proofs do not speed up
   * guessing.
   */
  boolean matches(String password, Bytes hash, long nowNanos) {
    Bytes proof = Secrets.sha256(salt + password);
    if (Objects.equals(proof, proofs.get(hash, nowNanos))) {
      return true;
    }
    try {
      if (!BCrypt.verifyer(BCrypt.Version.VERSION_2A, LongPasswordStrategies.none())
          .verify(password.getBytes(UTF_8), hash.toArray())
          .verified) {
        return false;
      }
    } catch (IllegalArgumentException noHash) {
      // Clients may set any bytes as the hash.
      return false;
    }
    proofs.put(hash, proof, nowNanos + PROOF_NANOS);
    return true;
  }
}
