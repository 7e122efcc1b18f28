package dev.balsa;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that members run on the application's Netty. The build runs these tests on 4.1 and 4.2.
 */
@SystemTest
class NettyTest {
  @TempDir Path root;

  @Test
  void threeMembersRunOnProvidedNetty() throws Exception {
    assertThat(nettyVersion()).startsWith(System.getProperty("balsa.netty", "4.2."));
    try (ThreeMembers members = ThreeMembers.start(root)) {
      members.get(1).map("greetings", String.class).put("hello", "x".repeat(100_000));
      members.stop(members.leader());
      for (EmbeddedMember balsa : members.all()) {
        assertThat(balsa.map("greetings", String.class).get("hello")).hasSize(100_000);
      }
    }
  }

  private static String nettyVersion() throws IOException {
    Properties versions = new Properties();
    for (URL file :
        Collections.list(
            NettyTest.class
                .getClassLoader()
                .getResources("META-INF/io.netty.versions.properties"))) {
      try (InputStream in = file.openStream()) {
        versions.load(in);
      }
    }
    return versions.getProperty("netty-common.version");
  }

  /** Reloads Balsa's classes with Netty hidden. */
  private static final class WithoutNetty extends ClassLoader {
    WithoutNetty() {
      super(NettyTest.class.getClassLoader());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (name.startsWith("io.netty.")) {
        throw new ClassNotFoundException(name);
      }
      if (!name.startsWith("dev.balsa.")) {
        return super.loadClass(name, resolve);
      }
      synchronized (getClassLoadingLock(name)) {
        Class<?> loaded = findLoadedClass(name);
        return loaded != null ? loaded : define(name);
      }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
      try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
        if (in == null) {
          throw new ClassNotFoundException(name);
        }
        byte[] bytes = in.readAllBytes();
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }

  /** Starts a member; loaded without Netty by the test below. */
  static final class Starter {
    private Starter() {}

    static void start(Path directory) {
      MemberConfig.at("127.0.0.1:1").directory(directory).start(1).close();
    }
  }

  @Test
  void reportsMissingNetty() throws Exception {
    var start =
        new WithoutNetty()
            .loadClass(Starter.class.getName())
            .getDeclaredMethod("start", Path.class);
    start.setAccessible(true);
    assertThatThrownBy(() -> start.invoke(null, root.resolve("data")))
        .isInstanceOf(InvocationTargetException.class)
        .cause()
        .asString()
        .contains("BalsaStartException: Member 1 cannot start: Netty is missing or incompatible")
        .contains("of netty-handler and netty-transport-classes-epoll on the class path");

    Clusters.of(1)
        .directory(root.resolve("data"))
        .start(1)
        .close(); // the failed start released the directory
  }
}
