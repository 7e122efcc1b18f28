package dev.balsa.kv.auth;

import dev.balsa.core.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * A user in etcd's API.
 *
 * @param passwordHash the bcrypt hash; empty if {@code noPassword} is set
 * @param passwordRevision the auth revision at which the password was set or the user was restored;
 *     0 for a user imported with its revisions
 * @param roles the role names, which the constructor sorts
 */
public record User(
    String name,
    Bytes passwordHash,
    boolean noPassword,
    long passwordRevision,
    List<String> roles) {
  /** Copies the hash, which would otherwise keep an entire log batch in memory. */
  public User {
    passwordHash = noPassword ? Bytes.EMPTY : Bytes.wrap(passwordHash.toArray());
    roles = roles.stream().distinct().sorted().toList();
  }

  /** Returns whether this user has the given role. */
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
