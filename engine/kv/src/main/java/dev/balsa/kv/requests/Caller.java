package dev.balsa.kv.requests;

import dev.balsa.core.Bytes;

/**
 * The credentials with which a request came. They travel in the command, so the state that a
 * request changes is also the state that permits it, even if the receiving member was behind.
 */
public sealed interface Caller {
  /** A member itself, or the program that embeds it. */
  Caller TRUSTED = new Trusted();

  /** A network client without credentials. */
  Caller ANONYMOUS = new Anonymous();

  /** May do everything. */
  record Trusted() implements Caller {}

  /** May do everything while authentication is off, and nothing while it is on. */
  record Anonymous() implements Caller {}

  /** The bearer of a token with this SHA-256, which may be unknown or expired. */
  record Bearer(Bytes tokenHash) implements Caller {}

  /** A user whose name the member has verified, for example in a certificate. */
  record Named(String user) implements Caller {}

  /** The claims of a JSON Web Token whose signature and time the member has verified. */
  record Signed(String user, long authRevision) implements Caller {}
}
