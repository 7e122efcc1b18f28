package dev.balsa.kv.auth;

import dev.balsa.core.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * A user of etcd's API.
 *
 * @param passwordHash by bcrypt; empty with {@code noPassword}
 * @param passwordRevision the auth revision that set the password or restored the user; 0 for a
 *     user that was imported with its revisions
 * @param roles names, which the constructor sorts
 */
public record User(
    String name,
    Bytes passwordHash,
    boolean noPassword,
    long passwordRevision,
    List<String> roles) {
  /** Copies the hash, which would else keep a whole batch of the log in memory. */
  public User {
    passwordHash = noPassword ? Bytes.EMPTY : Bytes.wrap(passwordHash.toArray());
    roles = roles.stream().distinct().sorted().toList();
  }

  /** Whether the role was granted to this user. */
  public boolean has(String role) {
    return Collections.binarySearch(roles, role) >= 0;
  }

  User withRole(String role) {
    return withRoles(Stream.concat(roles.stream(), Stream.of(role)));
  }

  User withoutRole(String role) {
    return withRoles(roles.stream().filter(other -> !other.equals(role)));
  }

  private User withRoles(Stream<String> changed) {
    return new User(name, passwordHash, noPassword, passwordRevision, changed.toList());
  }
}
