package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;

/**
 * The credentials of a request. They are included in the command, so a request is authorized
 * against the same state that it changes, even if the receiving member was lagging.
 */
public sealed interface Caller {
  /** A member itself, or the application that embeds it. */
  Caller TRUSTED = new Trusted();

  /** A network client without credentials. */
  Caller ANONYMOUS = new Anonymous();

  /** A caller with all permissions. */
  record Trusted() implements Caller {}

  /**
   * A caller with all permissions while authentication is disabled, and none while it is enabled.
   */
  record Anonymous() implements Caller {}

  /** The bearer of a token with the given SHA-256 hash. The token may be unknown or expired. */
  record Bearer(Bytes tokenHash) implements Caller {}

  /** A user whose name the member has verified, for example in a certificate. */
  record Named(String user) implements Caller {}

  /** The claims of a JSON Web Token whose signature and validity period the member has verified. */
  record Signed(String user, long authRevision) implements Caller {}
}
