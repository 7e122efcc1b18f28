package dev.balsa.kv.auth;

import static dev.balsa.core.Bytes.utf8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.core.Bytes;
import dev.balsa.core.Entry;
import dev.balsa.core.EntryKind;
import dev.balsa.kv.Commands;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.AuthRequest;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.CompactionRequest;
import dev.balsa.kv.requests.DeleteRangeRequest;
import dev.balsa.kv.requests.KeyRange;
import dev.balsa.kv.requests.KvError;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.LeaseRenewRequest;
import dev.balsa.kv.requests.LeaseRevokeRequest;
import dev.balsa.kv.requests.Permission;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.Request;
import dev.balsa.kv.requests.RestoreRequest;
import dev.balsa.kv.requests.TickRequest;
import dev.balsa.kv.requests.TxnRequest;
import dev.balsa.kv.responses.ErrorResponse;
import dev.balsa.testing.Rounds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests authentication and authorization through encoded commands and {@link Store#apply}. */
final class AuthTest {
  private static final Caller ANN = new Caller.Named("ann");
  private final Store store = new Store();
  private StoreLimits limits = StoreLimits.DEFAULT;

  @BeforeEach
  void enable() {
    assertEquals(KvError.ROOT_USER_MISSING, submit(Caller.ANONYMOUS, new AuthRequest.Enable()));
    done(new AuthRequest.UserAdd("root", utf8("hash"), false));
    assertEquals(KvError.ROOT_ROLE_MISSING, submit(Caller.ANONYMOUS, new AuthRequest.Enable()));
    done(new AuthRequest.UserGrantRole("root", "root"));
    done(new AuthRequest.UserAdd("ann", utf8("hash"), false));
    freshRoles();
    done(new AuthRequest.Enable());
  }

  @Test
  void permitsRangeOnlyIfAllKeysArePermitted() {
    Random random = new Random(1);
    List<String> bounds = List.of("a", "a\0", "b", "b\0", "c", "d", "", "\0");
    List<Bytes> keys =
        bounds.subList(0, 6).stream()
            .flatMap(key -> Stream.of(utf8(key), utf8(key + "\0")))
            .toList();
    int permitted = 0;
    for (int round = 0; round < 500; round++) {
      freshRoles();
      for (int i = 0; i < 4; i++) {
        Permission permission =
            new Permission(
                List.of(Permission.Type.values()).get(random.nextInt(3)),
                utf8(bounds.get(random.nextInt(6))),
                utf8(bounds.get(random.nextInt(8))));
        assertEquals(
            permission.range().isEmpty() ? KvError.INVALID_AUTH_MANAGEMENT : null,
            submit(Caller.TRUSTED, new AuthRequest.RoleGrantPermission("r" + i % 2, permission)));
      }
      List<KeyRange> writable =
          auth().roles().stream()
              .flatMap(role -> role.permissions().stream())
              .filter(p -> p.type() != Permission.Type.READ)
              .map(Permission::range)
              .toList();
      Bytes from = utf8(bounds.get(random.nextInt(6)));
      Bytes end = utf8(bounds.get(random.nextInt(8)));
      boolean covered =
          keys.stream()
              .filter(key -> key.equals(from) || KeyRange.of(from, end).contains(key))
              .allMatch(key -> writable.stream().anyMatch(range -> range.contains(key)));
      assertEquals(
          covered ? null : KvError.PERMISSION_DENIED,
          submit(ANN, new DeleteRangeRequest(from, end, false)),
          "round " + round);
      permitted += covered ? 1 : 0;
    }
    assertTrue(permitted > 100 && permitted < 400, "permitted: " + permitted);
  }

  @Test
  void writerCannotReadThroughPrevKvOrUntakenBranch() {
    grantWrite("k");
    assertNull(submit(ANN, put("k", 0)));
    TxnRequest inner = new TxnRequest(List.of(), List.of(), List.of(put("k", 0).withPrevKv()));
    assertEquals(
        KvError.PERMISSION_DENIED,
        submit(ANN, new TxnRequest(List.of(), List.of(inner), List.of())));
    assertEquals(
        KvError.PERMISSION_DENIED,
        submit(ANN, new DeleteRangeRequest(utf8("k"), Bytes.EMPTY, true)));
    assertEquals(KvError.USER_EMPTY, submit(Caller.ANONYMOUS, put("k", 0)));
    done(new AuthRequest.RoleRevokePermission("r0", utf8("k"), Bytes.EMPTY));
    assertEquals(KvError.PERMISSION_DENIED, submit(ANN, put("k", 0)));
    assertEquals(2, store.revision());
  }

  @Test
  void leaseRequiresPermissionForAllKeys() {
    grantWrite("k");
    assertNull(submit(ANN, new LeaseGrantRequest(7, 60)));
    assertNull(submit(ANN, put("k", 7)));
    done(put("secret", 7));
    for (Request request :
        List.of(put("k", 7), new LeaseRevokeRequest(7), new LeaseRenewRequest(List.of(7L)))) {
      assertEquals(KvError.PERMISSION_DENIED, submit(ANN, request));
    }
  }

  @Test
  void leaseCheckFindsForbiddenKeyBetweenPermittedRanges() {
    grantWrite("z");
    done(
        new AuthRequest.RoleGrantPermission(
            "r0", new Permission(Permission.Type.WRITE, utf8("b"), utf8("m"))));
    done(new LeaseGrantRequest(7, 60));
    List.of("b", "c", "l", "z").forEach(key -> done(put(key, 7)));
    Request renewal = new LeaseRenewRequest(List.of(7L));
    for (String forbidden : List.of("a", "m", "y", "z\0")) {
      assertNull(submit(ANN, renewal));
      done(put(forbidden, 7));
      assertEquals(KvError.PERMISSION_DENIED, submit(ANN, renewal), forbidden);
      done(DeleteRangeRequest.of(utf8(forbidden)));
    }
  }

  @Test
  void rootCannotBeLockedOutAndOnlyRootAdministers() {
    for (Request request :
        List.of(
            new AuthRequest.UserDelete("root"),
            new AuthRequest.RoleDelete("root"),
            new AuthRequest.UserRevokeRole("root", "root"))) {
      assertEquals(KvError.INVALID_AUTH_MANAGEMENT, submit(new Caller.Named("root"), request));
      assertEquals(KvError.PERMISSION_DENIED, submit(ANN, request));
    }
    assertEquals(KvError.PERMISSION_DENIED, submit(ANN, new CompactionRequest(1)));
    assertEquals(KvError.PERMISSION_DENIED, submit(ANN, authenticate("root", "t")));
  }

  @Test
  void passwordChangeInvalidatesTokensAndPendingLogins() {
    Caller bearer = login("root", "t");
    Caller signed = new Caller.Signed("root", auth().revision());
    Request underWay = authenticate("root", "u");
    assertNull(submit(signed, new AuthRequest.RoleAdd("x")));
    assertEquals(KvError.AUTH_OLD_REVISION, submit(signed, put("k", 0)));
    assertNull(submit(bearer, put("k", 0)));
    assertNull(submit(signed, new AuthRequest.UserChangePassword("root", utf8("new"))));
    assertEquals(KvError.INVALID_AUTH_TOKEN, submit(bearer, new AuthRequest.Disable()));
    assertEquals(KvError.AUTH_OLD_REVISION, submit(signed, new AuthRequest.Disable()));
    assertEquals(KvError.AUTH_FAILED, submit(Caller.TRUSTED, underWay));
  }

  @Test
  void restoreInvalidatesJwtsIssuedBeforeAndAfterBackup() {
    List<Caller> issued =
        List.of(
            new Caller.Signed("root", auth().revision()),
            new Caller.Signed("root", auth().revision() + 50));
    done(new RestoreRequest());
    store.termStarted(new Entry(store.appliedIndex() + 1, 9, EntryKind.NO_OP, Bytes.EMPTY));
    for (Caller caller : issued) {
      assertEquals(KvError.AUTH_OLD_REVISION, submit(caller, put("k", 0)));
      assertEquals(KvError.AUTH_OLD_REVISION, submit(caller, new AuthRequest.Disable()));
    }
    assertNull(submit(new Caller.Signed("root", auth().revision()), new AuthRequest.Disable()));
  }

  @Test
  void idleTokenExpiresAndRenewedTokenDoesNot() throws Exception {
    Caller used = login("root", "used");
    Rounds.Round<KvError> expiry =
        round -> {
          Caller idle = login("root", "idle " + round);
          for (int tick = 1; tick <= 12; tick++) {
            assertNull(submit(idle, put("k", 0)));
            done(new TickRequest(store.view().logTimeMillis(), 100));
            done(new AuthRequest.TokenRenew(utf8("used")));
          }
          done(new AuthRequest.TokenRenew(utf8("idle " + round)));
          assertNull(submit(used, put("k", 0)));
          return submit(idle, put("k", 0));
        };
    assertEquals(KvError.INVALID_AUTH_TOKEN, Rounds.repeat(store, expiry, ".*history"));
  }

  @Test
  void loginFloodEvictsOnlySameUsersTokens() {
    limits = limits.withStoreBytesMax(0);
    Caller root = login("root", "0");
    for (int i = 0; i < 1010; i++) {
      done(authenticate("ann", "t" + i));
    }
    assertEquals(1000, auth().tokenCount());
    assertNull(submit(root, new CompactionRequest(1)));
  }

  @Test
  void longTickDoesNotChargeTokenForTimeBeforeLogin() {
    Caller root = login("root", "t");
    done(new TickRequest(0, 5000));
    done(new TickRequest(5000, 1149));
    done(new TickRequest(6149, 0));
    assertNull(submit(root, put("k", 0)));
    done(new TickRequest(6149, 1));
    assertEquals(KvError.INVALID_AUTH_TOKEN, submit(root, put("k", 0)));
  }

  @Test
  void oneUserCannotFillStoreWithLeases() throws IOException {
    limits = limits.withStoreBytesMax(10 * 8 * 256);
    Caller ann = login("ann", "t");
    for (int id = 1; id <= 10; id++) {
      assertNull(submit(ann, new LeaseGrantRequest(id, 10)));
    }
    done(new LeaseRenewRequest(List.of(1L)));
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    store.view().writeTo(snapshot);
    store.restore(new ByteArrayInputStream(snapshot.toByteArray()));
    assertEquals(KvError.TOO_MANY_LEASES, submit(ann, new LeaseGrantRequest(11, 10)));
    for (int id = 20; id < 40; id++) {
      assertNull(submit(new Caller.Named("root"), new LeaseGrantRequest(id, 10)));
    }
    done(new LeaseRevokeRequest(1));
    assertNull(submit(ann, new LeaseGrantRequest(11, 10)));
  }

  @Test
  void timersLeaveLeasesToTheirUser() {
    limits = limits.withStoreBytesMax(8 * 8 * 256);
    Caller ann = login("ann", "t");
    for (int id = 1; id <= 6; id++) {
      assertNull(submit(ann, new LeaseGrantRequest(LeaseGrantRequest.timerId(id), 10)));
    }
    var seventh = new LeaseGrantRequest(LeaseGrantRequest.timerId(7), 10);
    assertEquals(KvError.TOO_MANY_LEASES, submit(ann, seventh));
    assertNull(submit(ann, new LeaseGrantRequest(7, 10)));
  }

  @Test
  void usersAndRolesHaveLimits() {
    assertEquals(
        KvError.TOO_LARGE,
        submit(Caller.TRUSTED, new AuthRequest.RoleAdd("x".repeat(AuthState.NAME_CHARS_MAX + 1))));
    limits = limits.withStoreBytesMax(32 << 20);
    Bytes large = Bytes.wrap(new byte[128 << 10]);
    for (int i = 1; i < 16; i++) {
      done(new AuthRequest.UserAdd("u" + i, large, false));
    }
    assertEquals(
        KvError.AUTH_FULL, submit(Caller.TRUSTED, new AuthRequest.UserAdd("u", large, false)));
    done(new AuthRequest.UserDelete("u1"));
    done(new AuthRequest.UserAdd("u", large, false));
  }

  @Test
  void snapshotAndHashIncludeUsersRolesAndTokens() throws IOException {
    long first = store.stateHash();
    grantWrite("k");
    long granted = store.stateHash();
    Caller ann = login("ann", "t");
    long saved = store.stateHash();
    assertEquals(3, Stream.of(first, granted, saved).distinct().count());
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    store.view().writeTo(snapshot);
    done(new AuthRequest.Disable());
    assertEquals(0, auth().tokenCount());
    store.restore(new ByteArrayInputStream(snapshot.toByteArray()));
    assertEquals(saved, store.stateHash());
    assertNull(submit(ann, put("k", 0)));
    assertEquals(KvError.PERMISSION_DENIED, submit(ann, put("l", 0)));
  }

  private void freshRoles() {
    for (String role : List.of("r0", "r1")) {
      submit(Caller.TRUSTED, new AuthRequest.RoleDelete(role));
      assertEquals(false, auth().requireUser("ann").has(role));
      done(new AuthRequest.RoleAdd(role));
      done(new AuthRequest.UserGrantRole("ann", role));
    }
  }

  private void grantWrite(String key) {
    done(
        new AuthRequest.RoleGrantPermission(
            "r0", new Permission(Permission.Type.WRITE, utf8(key), Bytes.EMPTY)));
  }

  private Caller login(String user, String token) {
    done(authenticate(user, token));
    return new Caller.Bearer(utf8(token));
  }

  private Request authenticate(String user, String token) {
    return new AuthRequest.Authenticate(
        user, auth().requireUser(user).passwordRevision(), utf8(token), 800);
  }

  private static PutRequest put(String key, long lease) {
    return new PutRequest(utf8(key), Bytes.EMPTY, lease, false, false, false);
  }

  private AuthState auth() {
    return store.view().auth();
  }

  private void done(Request request) {
    assertNull(submit(Caller.TRUSTED, request));
  }

  private @Nullable KvError submit(Caller caller, Request request) {
    Bytes command = Commands.encode(request, limits, caller);
    Bytes response =
        store.apply(new Entry(store.appliedIndex() + 1, 1, EntryKind.COMMAND, command));
    return Commands.decodeResponse(response) instanceof ErrorResponse rejected
        ? rejected.error()
        : null;
  }
}
