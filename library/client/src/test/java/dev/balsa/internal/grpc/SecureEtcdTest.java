package dev.balsa.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.balsa.exception.BalsaStartException;
import dev.balsa.faults.LocalCluster;
import dev.balsa.faults.MemberCommand;
import dev.balsa.testing.Prerequisites;
import dev.balsa.testing.SystemTest;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** The build also runs these tests with the Netty, gRPC and protobuf versions of applications. */
@SystemTest
class SecureEtcdTest extends SecureClusterChecks {
  @Override
  int startServer() throws IOException {
    MemberCommand etcd =
        MemberCommand.etcd(
            List.of(Prerequisites.program("etcd").toString()),
            List.of(
                "--cert-file=" + file("server.crt"),
                "--key-file=" + file("server.key"),
                "--trusted-ca-file=" + file("ca.crt"),
                "--client-cert-auth",
                "--bcrypt-cost=4"),
            (process, member) ->
                process
                    .command()
                    .replaceAll(flag -> flag.replace("client-urls=http:", "client-urls=https:")));
    LocalCluster cluster = LocalCluster.create(1, etcd, file("etcd"));
    resources.add(cluster);
    cluster.startAll();
    return cluster.member(1).clientPort();
  }

  @Test
  void failsToConnectIfExactlyOnceIsRequired() {
    assertThatExceptionOfType(BalsaStartException.class)
        .isThrownBy(builder("root").requireExactlyOnce()::connect)
        .matches(e -> e.kind() == BalsaStartException.Kind.EXACTLY_ONCE_UNSUPPORTED);
    assertStops(
        builder("root").requireExactlyOnce(),
        BalsaStartException.Kind.EXACTLY_ONCE_UNSUPPORTED,
        "the server is etcd");
  }

  @Test
  @EnabledIfSystemProperty(named = "balsa.jars", matches = ".+")
  void runsOnTheProvidedVersions() {
    List<String> jars =
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .map(entry -> Path.of(entry).getFileName().toString())
            .toList();
    for (String expected : System.getProperty("balsa.jars").split(" ", -1)) {
      String artifact = expected.replaceFirst("-\\d+\\..*", "");
      assertThat(jars)
          .filteredOn(jar -> jar.matches(artifact + "-\\d.*"))
          .containsExactly(expected + ".jar");
    }
  }
}
