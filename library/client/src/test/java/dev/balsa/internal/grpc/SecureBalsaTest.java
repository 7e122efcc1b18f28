package dev.balsa.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.balsa.Balsa;
import dev.balsa.ClientBuilder;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.net.Security;
import dev.balsa.net.tls.TlsFiles;
import dev.balsa.server.Server;
import dev.balsa.server.ServerConfig;
import dev.balsa.server.config.AuthSettings;
import dev.balsa.server.config.ServerSettings;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

@SystemTest
class SecureBalsaTest extends SecureClusterChecks {
  private final int portWithoutClientCertificates = Ports.reserve();

  @Override
  int startServer() {
    var mutual = TlsFiles.of(file("server.crt"), file("server.key"), file("ca.crt"));
    var oneWay = new TlsFiles(file("server.crt"), file("server.key"), null, null, false);
    Server server =
        Server.start(
            new ServerConfig(
                MemberConfig.at("127.0.0.1:" + Ports.reserve()).directory(file("data")),
                1,
                List.of(listener(0, mutual), listener(portWithoutClientCertificates, oneWay)),
                List.of(),
                ServerSettings.DEFAULT.withAuth(new AuthSettings(null, 300, 4, true)),
                null));
    resources.add(server);
    return server.clientAddress().getPort();
  }

  private static ServerConfig.Listener listener(int port, TlsFiles files) {
    return new ServerConfig.Listener(
        ServerConfig.Serves.EVERYTHING,
        new InetSocketAddress(InetAddress.getLoopbackAddress(), port),
        new Security.Tls(files));
  }

  @Test
  void logsInWithAPasswordAndWithoutACertificate() {
    ClientBuilder builder =
        builder("nobody")
            .endpoints("127.0.0.1:" + portWithoutClientCertificates)
            .tls(file("ca.crt"))
            .requireExactlyOnce();
    assertThatExceptionOfType(BalsaStartException.class)
        .isThrownBy(builder::connect)
        .matches(e -> e.kind() == BalsaStartException.Kind.LOGIN_FAILED);
    try (Balsa client = builder.credentials("root", "secret").connect()) {
      assertThat(client.counter("logins").addAndGet(1)).isEqualTo(1);
    }
  }
}
