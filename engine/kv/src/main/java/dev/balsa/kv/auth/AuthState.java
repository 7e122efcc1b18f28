package dev.balsa.kv.auth;

import dev.balsa.core.Bytes;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.KvException;
import dev.balsa.kv.tree.ImmutableTreeMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The users, roles and tokens of a store, and whether authentication is enabled. Immutable. */
public final class AuthState {
  /** The name of the role that has all permissions, and of the user that must have that role. */
  public static final String ROOT = "root";

  /** The maximum length of a user or role name. */
  public static final int NAME_CHARS_MAX = 1024;

  /**
   * The maximum memory for users and roles. It is separate from the quota, so that root can log in
   * to a full store.
   */
  public static final long BYTES_MAX = 32 << 20;

  /**
   * The maximum number of tokens, each of which uses about 250 bytes. At the limit, a login
   * invalidates the oldest token of the user with the most tokens.
   */
  public static final int TOKENS_MAX = 50_000;

  /** The state of a new store. */
  public static final AuthState EMPTY = of(false, 1, List.of(), List.of());

  /** The fixed memory overhead of a user, role, grant or permission. */
  private static final int OVERHEAD_BYTES = 256;

  /** The total size and hash of all users and roles, updated incrementally. */
  private record Sums(long bytes, long hash) {
    Sums add(int sign, @Nullable User user) {
      return user == null ? this : add(sign, AuthSnapshot.encodeUser(user), user.roles().size());
    }

    Sums add(int sign, @Nullable Role role) {
      return role == null
          ? this
          : add(sign, AuthSnapshot.encodeRole(role), role.permissions().size());
    }

    private Sums add(int sign, Bytes encoded, int parts) {
      return new Sums(
          bytes + sign * (encoded.length() + (1L + parts) * OVERHEAD_BYTES),
          hash + sign * AuthSnapshot.checksum(encoded));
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

  long sizeBytes() {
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
