package dev.balsa.internal.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.balsa.Balsa;
import dev.balsa.ClientBuilder;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.exception.BalsaStartException.Kind;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class GrpcClientBuilderTest {
  @Test
  void parsesEndpointsWithoutResolvingThem() {
    assertThat(EndpointUrl.parse("localhost:1")).isEqualTo(url("", "localhost", 1));
    assertThat(EndpointUrl.parse("https://etcd_1.svc:2/")).isEqualTo(url("https", "etcd_1.svc", 2));
    assertThat(EndpointUrl.parse("http://[::1]:65535")).isEqualTo(url("http", "::1", 65_535));
  }

  @Test
  void rejectsMalformedEndpoints() {
    assertThatIllegalArgumentException().isThrownBy(Balsa::client);
    for (String text :
        List.of("", "host", "host:0", "host:65536", "a:1,b:2", "ftp://a:1", "a-:1", "[1]:1")) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> Balsa.connect(text))
          .withMessageStartingWith("the endpoint '" + text + "' is malformed");
    }
  }

  @Test
  void rejectsDurationsOutOfRange() {
    ClientBuilder builder = Balsa.client("localhost:1");
    assertThatIllegalArgumentException().isThrownBy(() -> builder.requestTimeout(Duration.ZERO));
    assertThatIllegalArgumentException().isThrownBy(() -> builder.leaseTtl(Duration.ofSeconds(1)));
    assertThatIllegalArgumentException()
        .isThrownBy(() -> builder.leaseTtl(Duration.ofMillis(2500)));
  }

  @Test
  void neverFallsBackToPlaintext() {
    assertFails(Balsa.client("https://a:1", "http://b:1"), Kind.TLS_REQUIRED, "http://");
    assertFails(Balsa.client("http://a:1").tls(Path.of("ca.pem")), Kind.TLS_REQUIRED, "http://");
    assertFails(Balsa.client("a:1").tls(Path.of("no.pem")), Kind.INVALID_CERTIFICATES, "no.pem");
  }

  private static void assertFails(ClientBuilder builder, Kind kind, String message) {
    assertThatExceptionOfType(BalsaStartException.class)
        .isThrownBy(builder::connect)
        .withMessageContaining(message)
        .matches(e -> e.kind() == kind);
  }

  private static EndpointUrl url(String scheme, String host, int port) {
    return new EndpointUrl(scheme, InetSocketAddress.createUnresolved(host, port));
  }
}
