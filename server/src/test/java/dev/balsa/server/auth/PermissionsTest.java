package dev.balsa.server.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.Message;
import dev.balsa.core.Bytes;
import dev.balsa.etcd.client.BlockingStream;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.server.TextClient;
import dev.balsa.server.transport.GatewayPaths;
import dev.balsa.testing.Await;
import dev.balsa.testing.FaultsTest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that no method or path grants a client more than its roles allow. */
@FaultsTest
final class PermissionsTest {
  private static final String DENIED = "etcdserver: permission denied";
  private static final String NO_USER = "etcdserver: user name is empty";
  private static final Set<String> OPEN = Set.of("Auth/Authenticate", "Auth/AuthStatus");
  private static final Set<String> FOR_EVERY_USER =
      Set.of("Lease/LeaseGrant", "Cluster/MemberList", "Maintenance/Status");

  @TempDir Path directory;
  private SecuredMember member;
  private TextClient root;

  @BeforeEach
  void start() throws IOException {
    member = new SecuredMember(directory, SecuredMember.QUICK);
    root = member.login("root");
    root.callOk("Lease/LeaseGrant", "ID:7 TTL:1000");
    root.callOk("KV/Put", "key:'secret/7' value:'v' lease:7");
  }

  @AfterEach
  void stop() {
    member.close();
  }

  /** Returns a request for root's key or lease, if the method takes one. */
  private static String attack(String method) {
    return switch (method) {
      case "KV/Range", "KV/RangeStream", "KV/Put", "KV/DeleteRange", "Lock/Unlock" ->
          "key:'secret/7'";
      case "KV/Txn" -> "success{request_txn{compare{key:'secret/7'}}}";
      case "Watch/Watch" -> "create_request{key:'a' range_end:'\\000'}";
      case "Lease/LeaseGrant" -> "TTL:1000";
      case "Lease/LeaseRevoke", "Lease/LeaseKeepAlive" -> "ID:7";
      case "Lease/LeaseTimeToLive" -> "ID:7 keys:true";
      case "Lock/Lock", "Election/Campaign", "Election/Leader", "Election/Observe" ->
          "name:'secret'";
      case "Election/Proclaim", "Election/Resign" -> "leader{name:'a' key:'secret/7' rev:2}";
      case "Maintenance/Alarm" -> "action:ACTIVATE alarm:NOSPACE";
      case "Auth/Authenticate", "Auth/UserChangePassword" -> "name:'ann' password:'p'";
      default -> "";
    };
  }

  @Test
  void everyMethodRejectsUnauthenticatedAndUnauthorizedClients() {
    TextClient ann = member.login("ann");
    TextClient forger = member.client(member.running.address(), null, "forged");
    assertThat(TextClient.METHODS).hasSize(49);
    for (String method : TextClient.METHODS.keySet()) {
      boolean open = OPEN.contains(method);
      expect(member.anonymous, method, open ? "" : NO_USER);
      expect(forger, method, open ? "" : "etcdserver: invalid auth token");
      expect(ann, method, open || FOR_EVERY_USER.contains(method) ? "" : DENIED);
    }
    assertEquals(2, member.running.member.store().revision());
  }

  private static void expect(TextClient client, String method, String error) {
    assertEquals(error, text(client.call(method, attack(method))), method);
    if (!GatewayPaths.of(method).isEmpty()) {
      assertEquals(error, text(client.callJson(method, attack(method))), method + " by JSON");
    }
  }

  private static String text(TextClient.Response response) {
    return response.error().replaceFirst("^rpc error: code = \\w+ desc = ", "");
  }

  @Test
  void variantsOfMethodsHaveTheirOwnRules() {
    TextClient ann = member.login("ann");
    root.callOk("Lease/LeaseRevoke", "ID:7");
    for (String method :
        List.of("Lease/LeaseTimeToLive", "Lease/LeaseLeases", "Maintenance/Alarm", "KV/Txn")) {
      assertEquals(NO_USER, member.anonymous.call(method, "").error(), method);
      ann.callOk(method, "");
    }
    assertEquals(DENIED, ann.call("KV/Txn", "compare{key:'secret/7'}").error());
    // A candidate learns about the other candidates, so it must be allowed to read their keys.
    root.callOk("Auth/RoleGrantPermission", "name:'ann' perm{permType:READWRITE key:'w/9'}");
    ann.callOk("Lease/LeaseGrant", "ID:9 TTL:1000");
    assertEquals(DENIED, ann.call("Lock/Lock", "name:'w' lease:9").error());
    assertEquals(DENIED, ann.call("Election/Campaign", "name:'w' lease:9").error());
  }

  @Test
  void adminPathsRequireRoot() {
    TextClient ann = member.login("ann");
    for (String path :
        List.of(
            "members/add",
            "members/promote",
            "members/remove",
            "members/replace",
            "members/move",
            "snapshot",
            "transfer",
            "upgrade")) {
      assertEquals(NO_USER, member.anonymous.http("POST", "/balsa/" + path, "{}").error(), path);
      assertEquals(DENIED, ann.http("POST", "/balsa/" + path, "{}").error(), path);
    }
    assertEquals(DENIED, ann.http("GET", "/events", "").error());
    assertEquals(200, root.http("GET", "/events", "").number("http"));
    assertEquals("true", member.anonymous.http("GET", "/health", "").get("health"));
  }

  @Test
  void streamsSurviveTokenExpiryButNotRevocation() {
    TextClient ann = member.login("ann");
    root.callOk("KV/Put", "key:'a/1'");
    try (var watch = open(ann, "Watch/Watch", "create_request{key:'a/1'}");
        var observer = open(ann, "Election/Observe", "name:'a'")) {
      root.callOk("Auth/UserChangePassword", "name:'ann' password:'q'");
      root.callOk("KV/Put", "key:'a/1'");
      assertEquals(2, TextClient.next(watch).number("events.0.kv.version"));
      assertEquals(2, TextClient.next(observer).number("kv.version"));
      root.callOk("Auth/RoleRevokePermission", "role:'ann' " + SecuredMember.ANNS_KEYS);
      root.callOk("KV/Put", "key:'a/1'");
      assertEquals(DENIED, text(TextClient.next(watch)));
      assertEquals(DENIED, text(TextClient.next(observer)));
    }
  }

  @Test
  void revocationAbortsRangeStreamAndSnapshot() throws Exception {
    // Far more than flow control lets the server send to a client that does not read.
    for (int i = 0; i < 24; i++) {
      Await.result(
          member
              .running
              .member
              .raftNode()
              .propose(
                  Commands.encode(
                      PutRequest.of(Bytes.utf8("a" + i), Bytes.wrap(new byte[1 << 20])),
                      StoreLimits.DEFAULT)));
    }
    root.callOk("Auth/UserGrantRole", "user:'ann' role:'root'");
    try (var range = open(member.login("ann"), "KV/RangeStream", "key:'a' range_end:'c'");
        var snapshot = open(member.login("ann"), "Maintenance/Snapshot", "")) {
      root.callOk("Auth/UserRevokeRole", "name:'ann' role:'root'");
      for (var stream : List.of(range, snapshot)) {
        assertThatThrownBy(
                () -> {
                  while (stream.next(Await.TIMEOUT) != null) {
                    // Skips the messages that were sent before the revocation.
                  }
                })
            .hasMessageContaining(DENIED);
      }
    }
  }

  @Test
  void userCanUseLocksAndLeasesOnPermittedKeys() {
    TextClient ann = member.login("ann");
    ann.callOk("Lease/LeaseGrant", "ID:8 TTL:1000");
    ann.callOk("Lock/Lock", "name:'a' lease:8");
    assertEquals(1000, ann.callOk("Lease/LeaseKeepAlive", "ID:8").number("TTL"));
    ann.callOk("Lease/LeaseTimeToLive", "ID:8 keys:true");
    ann.callOk("Lock/Unlock", "key:'a/8'");
    assertEquals(DENIED, ann.call("Lock/Lock", "name:'a' lease:7").error());
    assertEquals("ann", ann.callOk("Auth/UserGet", "name:'ann'").get("roles.0"));
    ann.callOk("Auth/RoleGet", "role:'ann'");
  }

  @Test
  void usersAndRolesAreListedUntilDeleted() {
    assertEquals("root", root.callOk("Auth/UserList", "").get("users.1"));
    assertEquals("root", root.callOk("Auth/RoleList", "").get("roles.1"));
    assertEquals("Yg==", root.callOk("Auth/RoleGet", "role:'ann'").get("perm.0.range_end"));
    assertEquals("AA==", root.callOk("Auth/RoleGet", "role:'root'").get("perm.0.range_end"));
    root.callOk("Auth/UserDelete", "name:'ann'");
    root.callOk("Auth/RoleDelete", "role:'ann'");
    assertEquals("root", root.callOk("Auth/UserList", "").get("users.0"));
    assertEquals("root", root.callOk("Auth/RoleList", "").get("roles.0"));
    root.callOk("Auth/AuthDisable", "");
    member.anonymous.callOk("KV/Range", "key:'secret/7'");
  }

  /** Opens a stream and waits for its first response. */
  private static BlockingStream<Message, Message> open(
      TextClient client, String method, String request) {
    BlockingStream<Message, Message> stream =
        client.open(method, TextClient.request(method, request));
    assertEquals("", TextClient.next(stream).error());
    return stream;
  }
}
