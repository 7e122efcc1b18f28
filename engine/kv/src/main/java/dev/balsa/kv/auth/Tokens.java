package dev.balsa.kv.auth;

import dev.balsa.core.Bytes;
import dev.balsa.kv.tree.ImmutableTreeMap;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * The valid tokens.
 *
 * @param byUser each user's tokens, in order of expiration
 * @param hash the sum of the tokens' checksums
 */
record Tokens(
    ImmutableTreeMap<Bytes, Token> byHash,
    ImmutableTreeMap<String, ImmutableTreeMap<Expiry, Token>> byUser,
    long hash) {
  static final Tokens NONE = new Tokens(ImmutableTreeMap.empty(), ImmutableTreeMap.empty(), 0);

  record Expiry(long millis, Bytes tokenHash) implements Comparable<Expiry> {
    Expiry(Token token) {
      this(token.expiryMillis(), token.hash());
    }

    @Override
    public int compareTo(Expiry other) {
      return millis != other.millis
          ? Long.compare(millis, other.millis)
          : tokenHash.compareTo(other.tokenHash);
    }
  }

  List<Token> of(String user) {
    return own(user).values();
  }

  /**
   * Evicts tokens until at most the given number remain. Each belongs to the user with the most, so
   * that a flood of logins does not affect other users.
   */
  Tokens limitedTo(int count) {
    Tokens rest = this;
    while (rest.byHash.size() > count) {
      var most =
          Collections.max(rest.byUser.values(), Comparator.comparingInt(ImmutableTreeMap::size));
      rest = rest.without(Objects.requireNonNull(most.first()));
    }
    return rest;
  }

  Tokens with(Token token) {
    Token replaced = byHash.get(token.hash());
    if (replaced != null) {
      return without(replaced).with(token);
    }
    return new Tokens(
        byHash.with(token.hash(), token),
        byUser.with(token.user(), own(token.user()).with(new Expiry(token), token)),
        hash + checksum(token));
  }

  Tokens renewed(Bytes tokenHash, long logTimeMillis) {
    Token old = byHash.get(tokenHash);
    return old == null
        ? this
        : with(new Token(old.hash(), old.user(), old.ttlMillis(), logTimeMillis, logTimeMillis));
  }

  Tokens restarted(long renewedSinceMillis, long logTimeMillis) {
    Tokens changed = this;
    for (Token old : byHash.values()) {
      if (old.renewedMillis() >= renewedSinceMillis) {
        changed =
            changed.with(
                new Token(
                    old.hash(), old.user(), old.ttlMillis(), old.renewedMillis(), logTimeMillis));
      }
    }
    return changed;
  }

  Tokens withoutUser(String user) {
    return expired(user, Long.MAX_VALUE);
  }

  Tokens at(long logTimeMillis) {
    Tokens rest = this;
    for (String user : byUser.keys()) {
      rest = rest.expired(user, logTimeMillis);
    }
    return rest;
  }

  private Tokens expired(String user, long logTimeMillis) {
    Tokens rest = this;
    for (Token first = own(user).first();
        first != null && first.expiryMillis() <= logTimeMillis;
        first = rest.own(user).first()) {
      rest = rest.without(first);
    }
    return rest;
  }

  private Tokens without(Token token) {
    ImmutableTreeMap<Expiry, Token> rest = own(token.user()).without(new Expiry(token));
    return new Tokens(
        byHash.without(token.hash()),
        rest.isEmpty() ? byUser.without(token.user()) : byUser.with(token.user(), rest),
        hash - checksum(token));
  }

  private ImmutableTreeMap<Expiry, Token> own(String user) {
    ImmutableTreeMap<Expiry, Token> own = byUser.get(user);
    return own == null ? ImmutableTreeMap.empty() : own;
  }

  private static long checksum(Token token) {
    return AuthSnapshot.checksum(AuthSnapshot.encodeToken(token)) + token.user().hashCode();
  }
}
