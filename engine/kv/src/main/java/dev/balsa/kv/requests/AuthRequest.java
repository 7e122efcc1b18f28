package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;

/**
 * A change to users, roles or tokens, named as in etcd's Auth service. Passwords and tokens appear
 * only as hashes, because requests are stored in the log. The response is a {@code
 * RevisionResponse}.
 */
public sealed interface AuthRequest extends ControlRequest {
  /** Enables authentication. Requires a user "root" with the role "root". */
  record Enable() implements AuthRequest {}

  /** Disables authentication and invalidates all tokens. */
  record Disable() implements AuthRequest {}

  /** Adds a user without roles. A user with {@code noPassword} needs a certificate. */
  record UserAdd(String user, Bytes passwordHash, boolean noPassword) implements AuthRequest {}

  /** Deletes a user and invalidates the user's tokens. */
  record UserDelete(String user) implements AuthRequest {}

  /** Replaces the bcrypt hash of a password and invalidates the user's tokens. */
  record UserChangePassword(String user, Bytes passwordHash) implements AuthRequest {}

  /** Grants a role to a user. Granting a role twice is not an error. */
  record UserGrantRole(String user, String role) implements AuthRequest {}

  /** Revokes a role from a user. */
  record UserRevokeRole(String user, String role) implements AuthRequest {}

  /** Adds a role without permissions. */
  record RoleAdd(String role) implements AuthRequest {}

  /** Deletes a role and revokes it from all users. */
  record RoleDelete(String role) implements AuthRequest {}

  /** Adds a permission, or replaces the one with the same key and range end. */
  record RoleGrantPermission(String role, Permission permission) implements AuthRequest {}

  /** Removes the permission with exactly this key and range end. */
  record RoleRevokePermission(String role, Bytes key, Bytes rangeEnd) implements AuthRequest {}

  /**
   * Records a token after a member has verified the password. Only members may send this request.
   *
   * @param passwordRevision the revision of the verified password; the login fails if it has
   *     changed
   * @param ttlMillis how long the token is valid without renewal, in log time
   */
  record Authenticate(String user, long passwordRevision, Bytes tokenHash, long ttlMillis)
      implements AuthRequest {}

  /**
   * Resets a token's time to live, if the token still exists. Only members may send this request.
   */
  record TokenRenew(Bytes tokenHash) implements AuthRequest {}
}
