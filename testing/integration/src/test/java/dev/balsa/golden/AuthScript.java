package dev.balsa.golden;

import static dev.balsa.core.Bytes.utf8;

import dev.balsa.core.Bytes;
import dev.balsa.kv.codec.Origin;
import dev.balsa.kv.requests.AuthRequest.Authenticate;
import dev.balsa.kv.requests.AuthRequest.Disable;
import dev.balsa.kv.requests.AuthRequest.Enable;
import dev.balsa.kv.requests.AuthRequest.RoleAdd;
import dev.balsa.kv.requests.AuthRequest.RoleDelete;
import dev.balsa.kv.requests.AuthRequest.RoleGrantPermission;
import dev.balsa.kv.requests.AuthRequest.RoleRevokePermission;
import dev.balsa.kv.requests.AuthRequest.TokenRenew;
import dev.balsa.kv.requests.AuthRequest.UserAdd;
import dev.balsa.kv.requests.AuthRequest.UserChangePassword;
import dev.balsa.kv.requests.AuthRequest.UserDelete;
import dev.balsa.kv.requests.AuthRequest.UserGrantRole;
import dev.balsa.kv.requests.AuthRequest.UserRevokeRole;
import dev.balsa.kv.requests.Caller;
import dev.balsa.kv.requests.LeaseGrantRequest;
import dev.balsa.kv.requests.Permission;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;

/** The commands for users, roles and tokens. */
final class AuthScript {
  private static final Bytes HASH = utf8("hash");
  private static final Bytes TOKEN = utf8("token");
  private static final Bytes FROM = utf8("k/");
  private static final Bytes TO = utf8("k0");

  /** The restore in term 3 raises the auth revision to 3000. */
  private static final long ROOT_PASSWORD_REVISION = 3001;

  private AuthScript() {}

  static void addTo(Script log) {
    log.add("log in while disabled", new Authenticate("root", 0, TOKEN, 300_000));
    log.add("enable without root", new Enable());
    log.add("add root", new UserAdd("root", HASH, false));
    log.add("enable without the root role", new Enable());
    log.add("grant the root role", new UserGrantRole("root", "root"));
    log.add("enable", new Enable());
    log.add("disable", new Disable());
    log.add("enable again", new Enable());
    log.add("add a user", new UserAdd("ann", Bytes.EMPTY, true));
    log.add("add the user twice", new UserAdd("ann", HASH, false));
    log.add("add another user", new UserAdd("bob", HASH, false));
    log.add("change a password", new UserChangePassword("bob", utf8("new")));
    log.add("delete a user", new UserDelete("bob"));
    log.add("delete the user twice", new UserDelete("bob"));
    log.add("delete root", new UserDelete("root"));
    addRoles(log);
    addCallers(log);
  }

  private static void addRoles(Script log) {
    log.add("add a role without a name", new RoleAdd(""));
    log.add("add a role", new RoleAdd("app"));
    log.add("add the role twice", new RoleAdd("app"));
    log.add("add another role", new RoleAdd("old"));
    log.add("grant a role", new UserGrantRole("ann", "app"));
    log.add("grant another role", new UserGrantRole("ann", "old"));
    log.add("revoke a role", new UserRevokeRole("ann", "old"));
    log.add("revoke the role twice", new UserRevokeRole("ann", "old"));
    log.add("delete a role", new RoleDelete("old"));
    log.add("delete the role twice", new RoleDelete("old"));
    log.add(
        "permit writes",
        new RoleGrantPermission("app", new Permission(Permission.Type.WRITE, FROM, TO)));
    log.add("revoke a permission", new RoleRevokePermission("app", FROM, TO));
    log.add("revoke the permission twice", new RoleRevokePermission("app", FROM, TO));
    log.add(
        "permit reads",
        new RoleGrantPermission("app", new Permission(Permission.Type.READ, FROM, TO)));
    log.add(
        "permit both",
        new RoleGrantPermission("app", new Permission(Permission.Type.READWRITE, TO, Bytes.EMPTY)));
  }

  private static void addCallers(Script log) {
    Caller ann = new Caller.Named("ann");
    RangeRequest read = RangeRequest.of(utf8("k/a"));
    log.add("log in without a password", new Authenticate("ann", 0, TOKEN, 300_000));
    log.add("log in", new Authenticate("root", ROOT_PASSWORD_REVISION, TOKEN, 300_000));
    log.add("renew a token", new TokenRenew(TOKEN));
    log.add("read with a token", read, new Caller.Bearer(TOKEN));
    log.add("read with an unknown token", read, new Caller.Bearer(HASH));
    log.add("read anonymously", read, Caller.ANONYMOUS);
    log.add("read with a signed token", read, new Caller.Signed("ann", 1L << 40));
    log.add("read with an old signed token", read, new Caller.Signed("ann", 1));
    log.add("read by name", read, ann);
    log.add("write without permission", PutRequest.of(FROM, TO), ann);
    log.add("grant a lease to a user", new LeaseGrantRequest(20, 86_400), ann);
    log.add(
        "many leases of a user",
        log.command(
            new LeaseGrantRequest(21, 60),
            Script.LIMITS.withMemoryQuotaBytes(4096),
            ann,
            0,
            Origin.UNKNOWN));
  }
}
