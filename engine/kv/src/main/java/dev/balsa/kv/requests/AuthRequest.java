package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;

/**
 * A change of users, roles or tokens, named as in etcd's Auth service. Passwords and tokens appear
 * only as hashes, because requests go into the log. The answer is a {@link
 * dev.balsa.kv.responses.RevisionResponse}.
 */
public sealed interface AuthRequest extends ControlRequest {
  /** Starts to check permissions. Needs the user "root" with the role "root". */
  record Enable() implements AuthRequest {}

  /** Stops checking permissions and ends all tokens. */
  record Disable() implements AuthRequest {}

  /** Adds a user without roles. A user with {@code noPassword} needs a certificate. */
  record UserAdd(String user, Bytes passwordHash, boolean noPassword) implements AuthRequest {}

  /** Deletes a user and ends the user's tokens. */
  record UserDelete(String user) implements AuthRequest {}

  /** Replaces the bcrypt hash of a password and ends the user's tokens. */
  record UserChangePassword(String user, Bytes passwordHash) implements AuthRequest {}

  /** Gives a user a role. Granting a role twice is no error. */
  record UserGrantRole(String user, String role) implements AuthRequest {}

  /** Takes a role from a user. */
  record UserRevokeRole(String user, String role) implements AuthRequest {}

  /** Adds a role without permissions. */
  record RoleAdd(String role) implements AuthRequest {}

  /** Deletes a role and takes it from all users. */
  record RoleDelete(String role) implements AuthRequest {}

  /** Adds a permission, or replaces the one with the same key and range end. */
  record RoleGrantPermission(String role, Permission permission) implements AuthRequest {}

  /** Removes the permission with exactly this key and range end. */
  record RoleRevokePermission(String role, Bytes key, Bytes rangeEnd) implements AuthRequest {}

  /**
   * Records a token after a member has checked the password. Only a member may ask this.
   *
   * @param passwordRevision of the password that was checked; if it has changed, the login fails
   * @param ttlMillis the log time for which the token lives without a renewal
   */
  record Authenticate(String user, long passwordRevision, Bytes tokenHash, long ttlMillis)
      implements AuthRequest {}

  /** Gives a token its full time again, if it still exists. Only a member may ask this. */
  record TokenRenew(Bytes tokenHash) implements AuthRequest {}
}
