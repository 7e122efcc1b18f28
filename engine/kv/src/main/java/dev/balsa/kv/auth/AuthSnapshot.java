package dev.balsa.kv.auth;

import static dev.balsa.kv.codec.AuthCodec.name;
import static dev.balsa.kv.codec.AuthCodec.readPermission;
import static dev.balsa.kv.codec.AuthCodec.writePermission;
import static dev.balsa.kv.codec.ControlCodec.readList;
import static dev.balsa.kv.codec.ControlCodec.writeList;

import dev.balsa.core.ByteReader;
import dev.balsa.core.ByteWriter;
import dev.balsa.core.Bytes;
import dev.balsa.log.Crc32c;
import java.util.List;

/** Encodes and decodes users, roles and tokens. */
public final class AuthSnapshot {
  private AuthSnapshot() {}

  /**
   * Encodes the entire state for a snapshot. The length is bounded by the limits in {@link
   * AuthState}.
   */
  public static Bytes encodeState(AuthState state) {
    ByteWriter out = new ByteWriter(64).octet(state.enabled() ? 1 : 0).varint(state.revision());
    List<User> users = state.users();
    writeList(users, out, user -> out.raw(encodeUser(user)));
    writeList(state.roles(), out, role -> out.raw(encodeRole(role)));
    for (User user : users) {
      writeList(state.tokens().of(user.name()), out, token -> out.raw(encodeToken(token)));
    }
    return out.written();
  }

  /** Reads the output of {@link #encodeState}. */
  public static AuthState decodeState(Bytes encoded) {
    ByteReader in = new ByteReader("the users and roles section", encoded);
    boolean enabled = in.bool("enabled");
    long revision = in.varint("authRevision");
    List<User> users = readList(in, () -> readUser(in));
    List<Role> roles =
        readList(in, () -> new Role(name(in), readList(in, () -> readPermission(in))));
    Tokens tokens = Tokens.NONE;
    for (User user : users) {
      for (Token token : readList(in, () -> readToken(user, in))) {
        tokens = tokens.with(token);
      }
    }
    in.end();
    return AuthState.of(enabled, revision, users, roles).with(tokens);
  }

  static Bytes encodeUser(User user) {
    ByteWriter out = new ByteWriter(128).bytes(Bytes.utf8(user.name())).bytes(user.passwordHash());
    out.octet(user.noPassword() ? 1 : 0).anyLong(user.passwordRevision());
    writeList(user.roles(), out, role -> out.bytes(Bytes.utf8(role)));
    return out.written();
  }

  private static User readUser(ByteReader in) {
    return new User(
        name(in),
        in.bytes("passwordHash"),
        in.bool("noPassword"),
        in.anyLong("passwordRevision"),
        readList(in, () -> name(in)));
  }

  static Bytes encodeRole(Role role) {
    ByteWriter out = new ByteWriter(128).bytes(Bytes.utf8(role.name()));
    writeList(role.permissions(), out, permission -> writePermission(permission, out));
    return out.written();
  }

  static Bytes encodeToken(Token token) {
    return new ByteWriter(64)
        .bytes(token.hash())
        .varint(token.ttlMillis())
        .varint(token.renewedMillis())
        .varint(token.startMillis())
        .written();
  }

  private static Token readToken(User user, ByteReader in) {
    Bytes hash = Bytes.wrap(in.bytes("tokenHash").toArray());
    return new Token(
        hash,
        user.name(),
        in.varint("ttlMillis"),
        in.varint("renewedMillis"),
        in.varint("startMillis"));
  }

  static long checksum(Bytes encoded) {
    return Integer.toUnsignedLong(Crc32c.of(encoded));
  }
}
