package dev.balsa.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.server.ClientPort;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URL;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.function.BiFunction;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A tool that builds one jar from many keeps only one file of each name, or drops them all. */
@SystemTest
class FatJarTest {
  /** Which of the service files with the same name the jar contains. */
  enum Kept {
    FIRST,
    LAST,
    NONE
  }

  /** Loads the class path again, with fewer service files. */
  private static final class FatJar extends ClassPathCopy {
    private final Kept kept;

    FatJar(Kept kept) throws IOException {
      this.kept = kept;
    }

    @Override
    public Enumeration<URL> findResources(String name) throws IOException {
      List<URL> all = Collections.list(super.findResources(name));
      return Collections.enumeration(
          all.isEmpty() || !name.startsWith("META-INF/services/")
              ? all
              : switch (kept) {
                case FIRST -> List.of(all.getFirst());
                case LAST -> List.of(all.getLast());
                case NONE -> List.of();
              });
    }
  }

  /** Writes JSON through a client, and reads it from the member that serves the client. */
  public static final class Application implements BiFunction<Path, Integer, String> {
    record Order(String item) {}

    @Override
    public String apply(Path directory, Integer peerPort) {
      try (BalsaMember member =
              Balsa.builder()
                  .members("127.0.0.1:" + peerPort)
                  .directory(directory)
                  .requestTimeout(Await.LONG_TIMEOUT)
                  .start();
          ClientPort port =
              ClientPort.open(member, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
          Balsa client =
              Balsa.client("localhost:" + port.address().getPort())
                  .requestTimeout(Await.LONG_TIMEOUT)
                  .connect()) {
        client.value("order", Order.class).set(new Order("tea"));
        return member.value("order", Order.class).get().item();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  @SuppressWarnings("unchecked") // The class is Application, from another loader.
  void membersAndClientsWork(Kept kept, @TempDir Path directory) throws Exception {
    // The loader stays open, because gRPC's threads outlive the test.
    var loader = new FatJar(kept);
    Thread thread = Thread.currentThread();
    ClassLoader previous = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      var application =
          (BiFunction<Path, Integer, String>)
              loader.loadClass(Application.class.getName()).getConstructor().newInstance();
      assertThat(application.apply(directory, Ports.reserve())).isEqualTo("tea");
    } finally {
      thread.setContextClassLoader(previous);
    }
  }
}
