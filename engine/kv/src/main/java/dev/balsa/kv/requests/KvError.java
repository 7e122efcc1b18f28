package dev.balsa.kv.requests;

import dev.balsa.core.MalformedBytesException;
import dev.balsa.kv.StoreLimits;

/**
 * Why a request was not done, in etcd's words so that its clients know them. The number is part of
 * the answer format and never changes.
 */
public enum KvError {
  /** A key has no byte. */
  EMPTY_KEY(1, Code.INVALID_ARGUMENT, "etcdserver: key is not provided"),
  /** A value came with ignoreValue. */
  VALUE_PROVIDED(2, Code.INVALID_ARGUMENT, "etcdserver: value is provided"),
  /** A lease came with ignoreLease. */
  LEASE_PROVIDED(3, Code.INVALID_ARGUMENT, "etcdserver: lease is provided"),
  /** The request wants to keep the value or lease of a key that does not exist. */
  KEY_NOT_FOUND(4, Code.INVALID_ARGUMENT, "etcdserver: key not found"),
  /** There is no such lease. */
  LEASE_NOT_FOUND(5, Code.NOT_FOUND, "etcdserver: requested lease not found"),
  /** A transaction is wider or deeper than allowed. */
  TOO_MANY_OPS(6, Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
  /** A transaction may write a key twice. */
  DUPLICATE_KEY(7, Code.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
  /** A key, a value or the whole request is larger than allowed. */
  TOO_LARGE(8, Code.INVALID_ARGUMENT, "etcdserver: request is too large"),
  /** The requested revision is older than the kept history. */
  COMPACTED(9, Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
  /** The revision to read at has not come yet. */
  FUTURE_REVISION(
      10, Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
  /** The write would make the store larger than its quota. */
  NO_SPACE(11, Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
  /** The numbers of a prefix are used up. */
  SEQUENCE_EXHAUSTED(12, Code.OUT_OF_RANGE, "balsa: no number above the last key of the prefix"),
  /** The answer would be larger than {@link StoreLimits#answerBytesMax()}. */
  ANSWER_TOO_LARGE(
      13,
      Code.INVALID_ARGUMENT,
      "balsa: the answer would be too large; ask for fewer pairs, or for their keys only"),
  /** The request would look at more than {@link StoreLimits#visitedKeysMax()} keys. */
  TOO_MANY_KEYS(
      14,
      Code.INVALID_ARGUMENT,
      "balsa: the request would look at too many keys; ask for a part of the range at a time"),
  /** The bytes of a command are none that this version could have made. */
  MALFORMED(15, Code.INVALID_ARGUMENT, "balsa: these bytes are no command"),
  /** A number cannot be added to a value. */
  NO_SUM(
      16,
      Code.INVALID_ARGUMENT,
      "balsa: the value of the key is no number, or the sum has more than 64 bits"),
  /** A lease has this id already. */
  LEASE_EXISTS(17, Code.FAILED_PRECONDITION, "etcdserver: lease already exists"),
  /** The time to live is above {@link LeaseGrantRequest#TTL_SECONDS_MAX}. */
  LEASE_TTL_TOO_LARGE(18, Code.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
  /** Clients have raised as many alarms as the store keeps. */
  TOO_MANY_ALARMS(19, Code.RESOURCE_EXHAUSTED, "balsa: too many alarms are raised; disarm some"),
  /** The request has no credentials, or a new user has no name. */
  USER_EMPTY(40, Code.INVALID_ARGUMENT, "etcdserver: user name is empty"),
  /** A new role has no name. */
  ROLE_EMPTY(41, Code.INVALID_ARGUMENT, "etcdserver: role name is empty"),
  /** The user is unknown or the password is wrong; the client does not learn which. */
  AUTH_FAILED(
      42, Code.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password"),
  /** A grant names no permission. */
  PERMISSION_NOT_GIVEN(43, Code.INVALID_ARGUMENT, "etcdserver: permission not given"),
  /** The change would lock root out, or a permission covers no key. */
  INVALID_AUTH_MANAGEMENT(44, Code.INVALID_ARGUMENT, "etcdserver: invalid auth management"),
  /** Users or roles have changed since the token was signed; the client logs in again. */
  AUTH_OLD_REVISION(45, Code.INVALID_ARGUMENT, "etcdserver: revision of auth store is old"),
  /** No role of the user allows the request. */
  PERMISSION_DENIED(46, Code.PERMISSION_DENIED, "etcdserver: permission denied"),
  /** Authentication cannot be enabled without the user root. */
  ROOT_USER_MISSING(47, Code.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
  /** Authentication cannot be enabled while the user root lacks the role root. */
  ROOT_ROLE_MISSING(48, Code.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
  /** A user has this name already. */
  USER_EXISTS(49, Code.FAILED_PRECONDITION, "etcdserver: user name already exists"),
  /** No user has this name. */
  USER_NOT_FOUND(50, Code.FAILED_PRECONDITION, "etcdserver: user name not found"),
  /** A role has this name already. */
  ROLE_EXISTS(51, Code.FAILED_PRECONDITION, "etcdserver: role name already exists"),
  /** No role has this name. */
  ROLE_NOT_FOUND(52, Code.FAILED_PRECONDITION, "etcdserver: role name not found"),
  /** The user does not have the role that is revoked. */
  ROLE_NOT_GRANTED(53, Code.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
  /** The role has no permission with exactly this key and range end. */
  PERMISSION_NOT_GRANTED(
      54, Code.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
  /** A login came while authentication is off; clients go on without a token. */
  AUTH_NOT_ENABLED(55, Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
  /** The token is unknown, expired or forged; the client logs in again. */
  INVALID_AUTH_TOKEN(56, Code.UNAUTHENTICATED, "etcdserver: invalid auth token"),
  /** Users and roles would take more memory than they may. */
  AUTH_FULL(
      57, Code.RESOURCE_EXHAUSTED, "balsa: too many users, roles and permissions; delete some");

  /** The kinds of errors that clients of etcd tell apart, with the numbers gRPC gives them. */
  public enum Code {
    /** The request itself is wrong. */
    INVALID_ARGUMENT(3),
    /** A thing that it names does not exist. */
    NOT_FOUND(5),
    /** The user may not do it. */
    PERMISSION_DENIED(7),
    /** Something is used up. */
    RESOURCE_EXHAUSTED(8),
    /** The state does not allow it. */
    FAILED_PRECONDITION(9),
    /** It asks for a revision that is past or does not exist yet. */
    OUT_OF_RANGE(11),
    /** The credentials are not valid. */
    UNAUTHENTICATED(16);

    private final int number;

    Code(int number) {
      this.number = number;
    }

    /** The number of gRPC. */
    public int number() {
      return number;
    }
  }

  private final int number;
  private final Code code;
  private final String text;

  KvError(int number, Code code, String text) {
    this.number = number;
    this.code = code;
    this.text = text;
  }

  /** The number of this error in answers. */
  public int number() {
    return number;
  }

  /** The kind of error. */
  public Code code() {
    return code;
  }

  /** The text a client sees. */
  public String text() {
    return text;
  }

  /**
   * The error with a number.
   *
   * @throws MalformedBytesException if no error of this version has it
   */
  public static KvError of(long number) {
    for (KvError error : values()) {
      if (error.number == number) {
        return error;
      }
    }
    throw new MalformedBytesException("error number " + number + " is unknown to this version");
  }
}
