package dev.balsa.internal.grpc;

import static dev.balsa.testing.OptionModel.fields;
import static dev.balsa.testing.OptionModel.fluentMethods;
import static dev.balsa.testing.OptionModel.read;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.ClientBuilder;
import dev.balsa.Credentials;
import dev.balsa.net.tls.SelfSignedCa;
import dev.balsa.testing.CampaignPart;
import dev.balsa.testing.Effort;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.OptionModel;
import dev.balsa.testing.Ports;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@CampaignPart("models")
class ClientOptionsTest {
  private final String endpoint = "127.0.0.1:" + Ports.reserve();

  @Test
  @FaultsTest
  void optionsAreIndependent(@TempDir Path root) throws Exception {
    Path ca = root.resolve("ca.crt");
    Instant now = Instant.now();
    var authority = SelfSignedCa.create("ca", now.minusSeconds(3600), now.plusSeconds(86_400));
    authority.write(ca);
    authority.issue("c", "", List.of()).write(root, "c");
    SSLContext context = SSLContext.getDefault();
    String other = "127.0.0.1:" + Ports.reserve();

    var model = new OptionModel<Consumer<ClientBuilder>>();
    model.add("endpoints", b -> b.endpoints(other), "addresses");
    model.add("tls", b -> b.tls(ca), "tls trustedCa=ca.crt certificate=null key=null");
    model.add(
        "tls",
        b -> b.tls(root.resolve("c.crt"), root.resolve("c.key"), ca),
        "tls trustedCa=ca.crt certificate=c.crt key=c.key");
    model.add("sslContext", b -> b.sslContext(context), "tls");
    model.alternatives("tls", "sslContext");
    model.add("credentials", b -> b.credentials("a", "b"), "credentials user=a password=b");
    model.add(
        "credentials",
        b -> b.credentials(() -> new Credentials("c", "d")),
        "credentials user=c password=d");
    model.alternatives("credentials");
    model.add("namespace", b -> b.namespace("shop"), "namespace=shop");
    model.add(
        "requestTimeout",
        b -> b.requestTimeout(ofSeconds(20)),
        "requestTimeout=PT20S requestTimeoutMillis=20000");
    model.add(
        "leaseTtl",
        b -> b.leaseTtl(ofSeconds(7)),
        "leaseSeconds=7 ttlSeconds=7 connectTimeout=PT1.4S");
    model.add("requireExactlyOnce", b -> b.requireExactlyOnce(), "requireExactlyOnce=true");
    model.add("discoverEndpoints", b -> b.discoverEndpoints(), "discovery");
    model.add("lazy", b -> b.lazy(true), "lazy=true");

    assertThat(model.names())
        .containsExactlyInAnyOrderElementsOf(fluentMethods(ClientBuilder.class));
    model.check(Effort.choose(3, 3, 100), List.of(this::connect));
  }

  private Map<String, String> connect(List<Consumer<ClientBuilder>> options) {
    var builder = (GrpcClientBuilder) Balsa.client(endpoint);
    options.forEach(option -> option.accept(builder));
    Map<String, String> fields = fields("lazy", read(builder, "lazy"));
    Connector connector = builder.connector();
    try (Balsa client = builder.lazy(true).connect()) {
      for (String path : List.of("backend.settings", "namespace", "recipes.lease.ttlSeconds")) {
        fields.putAll(fields(path, read(client, path)));
      }
      for (String path :
          List.of("client.settings", "client.endpoints.addresses", "discovery", "requestTimeout")) {
        fields.putAll(fields(path, read(connector, path)));
      }
      if (read(connector, "credentials") instanceof Supplier<?> credentials) {
        fields.putAll(fields("credentials", credentials.get()));
      }
      if (read(connector, "client.settings.tls") instanceof PemFiles files) {
        for (String path : List.of("trustedCa", "certificate", "key")) {
          fields.putAll(fields(path, read(files, path)));
        }
      }
    } finally {
      connector.transport().close();
    }
    return fields;
  }
}
