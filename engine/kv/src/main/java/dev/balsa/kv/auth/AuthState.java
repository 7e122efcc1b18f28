package dev.balsa.kv.auth;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KeyValue;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.requests.Permission;
import dev.balsa.kv.tree.ImmutableTreeMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The users, roles and tokens of a store, and whether authentication is enabled. Immutable. */
public final class AuthState {
  /** The name of the role that has all permissions, and of the user that must have that role. */
  public static final String ROOT = "root";

  /** The maximum length of a user or role name. */
  public static final int NAME_CHARS_MAX = 1024;

  /** Users and roles, and also tokens, may each use the quota divided by this value. */
  private static final int QUOTA_DIVISOR = 16;

  /** The memory used by a token, in bytes. */
  private static final int TOKEN_BYTES = 320;

  /** The state of a new store. */
  public static final AuthState EMPTY = of(false, 1, List.of(), List.of());

  /** The memory used by a user, role or permission, excluding its strings and keys, in bytes. */
  private static final int OVERHEAD_BYTES = 512;

  /** The memory used by a name, excluding its characters, in bytes. */
  private static final int NAME_BYTES = 64;

  /** The total size and hash of all users and roles, updated incrementally. */
  private record Sums(long bytes, long hash) {
    Sums add(int sign, @Nullable User user) {
      if (user == null) {
        return this;
      }
      long size = nameBytes(user.name()) + KeyValue.arrayBytes(user.passwordHash().length());
      for (String role : user.roles()) {
        size += nameBytes(role);
      }
      return add(sign, size, AuthSnapshot.encodeUser(user));
    }

    Sums add(int sign, @Nullable Role role) {
      if (role == null) {
        return this;
      }
      long size = nameBytes(role.name());
      for (Permission permission : role.permissions()) {
        // The readable and the writable range of a single key each end with a copy of it.
        size += OVERHEAD_BYTES + 3 * KeyValue.arrayBytes(permission.key().length());
        size += KeyValue.arrayBytes(permission.rangeEnd().length());
      }
      return add(sign, size, AuthSnapshot.encodeRole(role));
    }

    private Sums add(int sign, long size, Bytes encoded) {
      return new Sums(
          bytes + sign * (OVERHEAD_BYTES + size), hash + sign * AuthSnapshot.checksum(encoded));
    }

    private static long nameBytes(String name) {
      return NAME_BYTES + 2L * name.length();
    }
  }

  private final boolean enabled;
  private final long revision;
  private final ImmutableTreeMap<String, User> users;
  private final ImmutableTreeMap<String, Role> roles;
  private final Tokens tokens;
  private final Sums sums;

  private AuthState(
      boolean enabled,
      long revision,
      ImmutableTreeMap<String, User> users,
      ImmutableTreeMap<String, Role> roles,
      Tokens tokens,
      Sums sums) {
    this.enabled = enabled;
    this.revision = revision;
    this.users = users;
    this.roles = roles;
    this.tokens = tokens;
    this.sums = sums;
  }

  /** Creates a state without tokens, for an import. */
  public static AuthState of(boolean enabled, long revision, List<User> users, List<Role> roles) {
    AuthState state =
        new AuthState(
            enabled,
            Math.max(1, revision),
            ImmutableTreeMap.empty(),
            ImmutableTreeMap.empty(),
            Tokens.NONE,
            new Sums(0, 0));
    for (User user : users) {
      state = state.with(user);
    }
    for (Role role : roles) {
      state = state.with(role);
    }
    return state;
  }

  /**
   * Returns the maximum memory for users and roles, 1 to 64 MiB. It is in addition to the quota, so
   * that root can administer a full store.
   */
  public static long bytesMax(long quotaBytes) {
    return Math.clamp(quotaBytes / QUOTA_DIVISOR, 1L << 20, 64L << 20);
  }

  /**
   * Returns the maximum number of tokens, 1,000 to 50,000. At the limit, a login invalidates the
   * oldest token of the user with the most tokens, so it succeeds even in a full store.
   */
  public static int tokensMax(long quotaBytes) {
    return Math.clamp(quotaBytes / QUOTA_DIVISOR / TOKEN_BYTES, 1_000, 50_000);
  }

  /** Returns whether authentication is enabled. */
  public boolean enabled() {
    return enabled;
  }

  /**
   * Returns the auth revision. It starts at 1 and increases with each change to a user or role, and
   * when authentication is disabled.
   */
  public long revision() {
    return revision;
  }

  /** Returns the users, sorted by name. */
  public List<User> users() {
    return users.values();
  }

  /** Returns the roles, sorted by name. */
  public List<Role> roles() {
    return roles.values();
  }

  /** Returns the user with the given name, or null. */
  public @Nullable User user(String name) {
    return users.get(name);
  }

  /** Returns the role with the given name, or null. */
  public @Nullable Role role(String name) {
    return roles.get(name);
  }

  /**
   * Returns the user with the given name.
   *
   * @throws KvException if there is none
   */
  public User requireUser(String name) {
    return found(user(name), KvError.USER_NOT_FOUND);
  }

  /**
   * Returns the role with the given name.
   *
   * @throws KvException if there is none
   */
  public Role requireRole(String name) {
    return found(role(name), KvError.ROLE_NOT_FOUND);
  }

  /** Returns the valid token with the given SHA-256 hash, or null. */
  public @Nullable Token token(Bytes hash) {
    return tokens.byHash().get(hash);
  }

  /** Returns the number of valid tokens. Log time must advance while there are any. */
  public int tokenCount() {
    return tokens.byHash().size();
  }

  /** Returns a copy without the tokens that have expired at the given log time. */
  public AuthState at(long logTimeMillis) {
    return with(tokens.at(logTimeMillis));
  }

  /** Returns a copy in which the tokens renewed since a log time start again at a later one. */
  public AuthState withTokensRestarted(long renewedSinceMillis, long logTimeMillis) {
    return with(tokens.restarted(renewedSinceMillis, logTimeMillis));
  }

  /** Returns a copy at a higher revision, which invalidates all previously issued JWTs. */
  public AuthState raisedTo(long newRevision) {
    AuthState state = new AuthState(enabled, newRevision, users, roles, tokens, sums);
    for (User user : users()) {
      state =
          state.with(
              new User(
                  user.name(), user.passwordHash(), user.noPassword(), newRevision, user.roles()));
    }
    return state;
  }

  /** Returns a hash that is the same for equal states on all members. Takes constant time. */
  public long hash() {
    return ((sums.hash() * 31 + tokens.hash()) * 31 + revision) * 2 + (enabled ? 1 : 0);
  }

  /** Returns the memory used by users and roles; see {@link #bytesMax}. */
  public long sizeBytes() {
    return sums.bytes();
  }

  Tokens tokens() {
    return tokens;
  }

  AuthState revised() {
    return new AuthState(enabled, revision + 1, users, roles, tokens, sums);
  }

  AuthState withEnabled(boolean on) {
    return new AuthState(on, revision, users, roles, tokens, sums);
  }

  AuthState with(Tokens changed) {
    return new AuthState(enabled, revision, users, roles, changed, sums);
  }

  AuthState with(User user) {
    Sums changed = sums.add(-1, user(user.name())).add(1, user);
    return new AuthState(enabled, revision, users.with(user.name(), user), roles, tokens, changed);
  }

  AuthState with(Role role) {
    Sums changed = sums.add(-1, role(role.name())).add(1, role);
    return new AuthState(enabled, revision, users, roles.with(role.name(), role), tokens, changed);
  }

  AuthState without(User user) {
    return new AuthState(
        enabled, revision, users.without(user.name()), roles, tokens, sums.add(-1, user));
  }

  AuthState without(Role role) {
    return new AuthState(
        enabled, revision, users, roles.without(role.name()), tokens, sums.add(-1, role));
  }

  public static <T> T found(@Nullable T value, KvError ifMissing) {
    if (value == null) {
      throw new KvException(ifMissing);
    }
    return value;
  }
}
