package dev.balsa.kv.requests;

import dev.balsa.core.MalformedBytesException;

/**
 * The reason why a request was rejected, with etcd's error text so that its clients recognize it.
 * The numbers are part of the response format and must never change.
 */
public enum KvError {
  /** A key is empty. */
  EMPTY_KEY(1, Code.INVALID_ARGUMENT, "etcdserver: key is not provided"),
  /** A value was provided together with ignoreValue. */
  VALUE_PROVIDED(2, Code.INVALID_ARGUMENT, "etcdserver: value is provided"),
  /** A lease was provided together with ignoreLease. */
  LEASE_PROVIDED(3, Code.INVALID_ARGUMENT, "etcdserver: lease is provided"),
  /** The request set ignoreValue or ignoreLease for a key that does not exist. */
  KEY_NOT_FOUND(4, Code.INVALID_ARGUMENT, "etcdserver: key not found"),
  /** There is no such lease. */
  LEASE_NOT_FOUND(5, Code.NOT_FOUND, "etcdserver: requested lease not found"),
  /** A transaction has too many operations or is nested too deeply. */
  TOO_MANY_OPS(6, Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
  /** A transaction could write the same key twice. */
  DUPLICATE_KEY(7, Code.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
  /** A key, a value or the whole request is larger than allowed. */
  TOO_LARGE(8, Code.INVALID_ARGUMENT, "etcdserver: request is too large"),
  /** The requested revision has been compacted. */
  COMPACTED(9, Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted"),
  /** The requested revision is in the future. */
  FUTURE_REVISION(
      10, Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision is a future revision"),
  /** The write would make the store larger than its quota. */
  NO_SPACE(11, Code.RESOURCE_EXHAUSTED, "etcdserver: mvcc: database space exceeded"),
  /** The sequence numbers for a prefix are exhausted. */
  SEQUENCE_EXHAUSTED(12, Code.OUT_OF_RANGE, "balsa: sequence numbers for the prefix are exhausted"),
  /** The response would be larger than {@code StoreLimits.responseBytesMax()}. */
  RESPONSE_TOO_LARGE(
      13, Code.INVALID_ARGUMENT, "balsa: response is too large; request fewer keys, or keys only"),
  /** The request would visit more than {@code StoreLimits.visitedKeysMax()} keys. */
  TOO_MANY_KEYS(
      14, Code.INVALID_ARGUMENT, "balsa: request scans too many keys; use fewer or smaller ranges"),
  /** The command cannot be decoded. */
  MALFORMED(15, Code.INVALID_ARGUMENT, "balsa: malformed command"),
  /** The value is not an integer, or the sum overflows. */
  NO_SUM(16, Code.INVALID_ARGUMENT, "balsa: value is not an integer, or the sum overflows 64 bits"),
  /** A lease with this ID already exists. */
  LEASE_EXISTS(17, Code.FAILED_PRECONDITION, "etcdserver: lease already exists"),
  /** The time to live exceeds {@link LeaseGrantRequest#TTL_SECONDS_MAX}. */
  LEASE_TTL_TOO_LARGE(18, Code.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
  /** The maximum number of alarms has been reached. */
  TOO_MANY_ALARMS(19, Code.RESOURCE_EXHAUSTED, "balsa: too many alarms are raised; disarm some"),
  /** The user's leases fill its share of the quotas. */
  TOO_MANY_LEASES(20, Code.RESOURCE_EXHAUSTED, "balsa: the user has too many leases; revoke some"),
  /** The store has as many leases as the {@code StoreLimits.memoryQuotaBytes()} allows. */
  LEASES_FULL(21, Code.RESOURCE_EXHAUSTED, "balsa: there are too many leases; revoke some"),
  /** Deleting the keys of the lease would exceed the {@code StoreLimits.memoryQuotaBytes()}. */
  TOO_MANY_LEASE_KEYS(
      22, Code.RESOURCE_EXHAUSTED, "balsa: the lease has too many keys; use several leases"),
  /** The changes and the response would exceed the {@code StoreLimits.memoryQuotaBytes()}. */
  WRITE_TOO_LARGE(
      23,
      Code.INVALID_ARGUMENT,
      "balsa: write changes or returns too much data; split it into smaller ranges"),
  /** The request has no credentials, or a new user has no name. */
  USER_EMPTY(40, Code.INVALID_ARGUMENT, "etcdserver: user name is empty"),
  /** A new role has no name. */
  ROLE_EMPTY(41, Code.INVALID_ARGUMENT, "etcdserver: role name is empty"),
  /**
   * The user is unknown or the password is wrong. The two cases are deliberately indistinguishable.
   */
  AUTH_FAILED(
      42, Code.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password"),
  /** A grant request contains no permission. */
  PERMISSION_NOT_GIVEN(43, Code.INVALID_ARGUMENT, "etcdserver: permission not given"),
  /** The change would lock root out, or a permission covers no key. */
  INVALID_AUTH_MANAGEMENT(44, Code.INVALID_ARGUMENT, "etcdserver: invalid auth management"),
  /** Users or roles have changed since the token was signed. The client must authenticate again. */
  AUTH_OLD_REVISION(45, Code.INVALID_ARGUMENT, "etcdserver: revision of auth store is old"),
  /** None of the user's roles permits the request. */
  PERMISSION_DENIED(46, Code.PERMISSION_DENIED, "etcdserver: permission denied"),
  /** Authentication cannot be enabled without the root user. */
  ROOT_USER_MISSING(47, Code.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
  /** Authentication cannot be enabled until the root user has the root role. */
  ROOT_ROLE_MISSING(48, Code.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
  /** A user with this name already exists. */
  USER_EXISTS(49, Code.FAILED_PRECONDITION, "etcdserver: user name already exists"),
  /** The user does not exist. */
  USER_NOT_FOUND(50, Code.FAILED_PRECONDITION, "etcdserver: user name not found"),
  /** A role with this name already exists. */
  ROLE_EXISTS(51, Code.FAILED_PRECONDITION, "etcdserver: role name already exists"),
  /** The role does not exist. */
  ROLE_NOT_FOUND(52, Code.FAILED_PRECONDITION, "etcdserver: role name not found"),
  /** The user does not have the role being revoked. */
  ROLE_NOT_GRANTED(53, Code.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
  /** The role has no permission with exactly this key and range end. */
  PERMISSION_NOT_GRANTED(
      54, Code.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
  /** A login was attempted while authentication is disabled. Clients continue without a token. */
  AUTH_NOT_ENABLED(55, Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
  /** The token is unknown, expired or forged. The client must authenticate again. */
  INVALID_AUTH_TOKEN(56, Code.UNAUTHENTICATED, "etcdserver: invalid auth token"),
  /** Users and roles would exceed their memory limit. */
  AUTH_FULL(
      57, Code.RESOURCE_EXHAUSTED, "balsa: too many users, roles and permissions; delete some");

  /** The gRPC status codes that etcd clients distinguish. */
  public enum Code {
    /** The request is invalid. */
    INVALID_ARGUMENT(3),
    /** A requested entity does not exist. */
    NOT_FOUND(5),
    /** The caller does not have permission. */
    PERMISSION_DENIED(7),
    /** A resource or quota is exhausted. */
    RESOURCE_EXHAUSTED(8),
    /** The current state does not allow the request. */
    FAILED_PRECONDITION(9),
    /** A value is out of range, such as a compacted or future revision. */
    OUT_OF_RANGE(11),
    /** The credentials are not valid. */
    UNAUTHENTICATED(16);

    private final int number;

    Code(int number) {
      this.number = number;
    }

    /** Returns the numeric gRPC status code. */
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

  /** Returns the number that identifies this error in encoded responses. */
  public int number() {
    return number;
  }

  /** Returns the gRPC status code. */
  public Code code() {
    return code;
  }

  /** Returns the error message for clients. */
  public String text() {
    return text;
  }

  /**
   * Returns the error with the given number.
   *
   * @throws MalformedBytesException if the number is unknown
   */
  public static KvError of(long number) {
    for (KvError error : values()) {
      if (error.number == number) {
        return error;
      }
    }
    throw new MalformedBytesException(
        "error number " + number + " is not supported by this version");
  }
}
