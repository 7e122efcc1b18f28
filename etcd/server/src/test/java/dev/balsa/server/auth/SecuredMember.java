package dev.balsa.server.auth;

import dev.balsa.core.Bytes;
import dev.balsa.kv.Store;
import dev.balsa.kv.StoreView;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.RunningMember;
import dev.balsa.server.TestSettings;
import dev.balsa.server.TextClient;
import dev.balsa.server.client.ClientTls;
import dev.balsa.server.config.AuthSettings;
import dev.balsa.server.events.EventHub;
import dev.balsa.server.rpc.Replica;
import dev.balsa.server.rpc.ServedMember;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A member with the users root and ann, whose password is p. Ann may read and write the keys that
 * begin with a.
 */
final class SecuredMember implements AutoCloseable {
  static final AuthSettings QUICK = new AuthSettings(null, 300, 4, false);
  static final String ANNS_KEYS = "key:'a' range_end:'b'";

  final RunningMember running;
  final TextClient anonymous;
  private final List<Runnable> closers = new ArrayList<>();

  SecuredMember(Path directory, AuthSettings settings) throws IOException {
    running = new RunningMember(directory.resolve("data"), TestSettings.SERVER.with(settings));
    closers.add(running::close);
    anonymous = client(running.address(), null, null);
    for (String name : List.of("root", "ann")) {
      anonymous.done("Auth/UserAdd", "name:'" + name + "' password:'p'");
      anonymous.done("Auth/RoleAdd", "name:'" + name + "'");
      anonymous.done("Auth/UserGrantRole", "user:'" + name + "' role:'" + name + "'");
    }
    anonymous.done(
        "Auth/RoleGrantPermission", "name:'ann' perm{permType:READWRITE " + ANNS_KEYS + "}");
    anonymous.done("Auth/AuthEnable", "");
  }

  String token(String user) {
    return anonymous.done("Auth/Authenticate", "name:'" + user + "' password:'p'").get("token");
  }

  TextClient login(String user) {
    return client(running.address(), null, token(user));
  }

  TextClient client(InetSocketAddress address, @Nullable ClientTls tls, @Nullable String token) {
    TextClient client = new TextClient(address, tls, token);
    closers.add(client::close);
    return client;
  }

  ServedMember served() {
    return ServedMember.of(running.member, new EventHub(1, Bytes::utf8));
  }

  /**
   * A port whose store catches up only for a linearizable read, as that of a slow follower does.
   */
  InetSocketAddress laggingPort(Store lagging) throws IOException {
    ServedMember real = served();
    Replica replica =
        (Replica)
            Proxy.newProxyInstance(
                Replica.class.getClassLoader(),
                new Class<?>[] {Replica.class},
                (proxy, method, arguments) -> {
                  if (method.getName().equals("read")) {
                    copy(real.store().view(), lagging);
                  }
                  return method.invoke(real.replica(), arguments);
                });
    ServedMember behind =
        new ServedMember(
            real.who(),
            replica,
            lagging,
            real.limits(),
            real.links(),
            real.events(),
            real.calls(),
            real.peerCertificates());
    BalsaServer server =
        BalsaServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            behind,
            TestSettings.SERVER);
    closers.add(server::close);
    return server.boundAddress();
  }

  static void copy(StoreView view, Store to) throws IOException {
    ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
    view.writeTo(snapshot);
    to.restore(new ByteArrayInputStream(snapshot.toByteArray()));
  }

  @Override
  public void close() {
    closers.reversed().forEach(Runnable::run);
  }
}
