package dev.balsa.spring.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.ClientBuilder;
import dev.balsa.MemberBuilder;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.test.util.ReflectionTestUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests what the properties select and how mistakes are reported, without starting a member. */
class BalsaPropertiesTest {
  private final List<String> calls = new ArrayList<>();

  @Test
  void theTestsRunOnTheIntendedSpringBoot() {
    assertThat(SpringBootVersion.getVersion())
        .startsWith(System.getProperty("balsa.spring-boot", "3.5."));
  }

  @Test
  void memberPropertiesReachTheBuilder() {
    bind("members=a:1,b:2 id=2 directory=data cluster-name=orders listen=0.0.0.0:2 join=true"
            + " rejoin=true insecure-plaintext=true election-timeout=2s heartbeat-interval=200ms"
            + " request-timeout=3s lease-ttl=1m tls.certificate=c tls.private-key=k"
            + " tls.trusted-ca=t quota=1GB memory-quota=1MB store-memory=0 store-cache=1KB"
            + " max-txn-ops=500")
        .applyTo(recording(MemberBuilder.class));

    assertThat(calls)
        .containsExactlyInAnyOrder(
            "members[[a:1, b:2]]",
            "id[2]",
            "directory[data]",
            "clusterName[orders]",
            "listen[0.0.0.0:2]",
            "join",
            "rejoin",
            "insecurePlaintext",
            "electionTimeout[PT2S]",
            "heartbeatInterval[PT0.2S]",
            "quotaBytes[1073741824]",
            "memoryQuotaBytes[1048576]",
            "storeMemoryBytes[0]",
            "storeCacheBytes[1024]",
            "maxTxnOps[500]",
            "requestTimeout[PT3S]",
            "leaseTtl[PT1M]",
            "tls[c, k, t]");
  }

  @Test
  void theNamespaceReachesBothBuilders() {
    bind("members=a:1 id=1 directory=data namespace=a").applyTo(recording(MemberBuilder.class));
    bind("endpoints=a:1 namespace=b").applyTo(recording(ClientBuilder.class));

    assertThat(calls).contains("namespace[a]", "namespace[b]");
  }

  @Test
  void aStatefulSetNeedsOnlyADomainAndADirectory() {
    BalsaProperties properties = bind("stateful-set.service-domain=orders.shop directory=data");
    properties.applyTo(recording(MemberBuilder.class));

    assertThat(properties.mode()).isEqualTo(BalsaProperties.Mode.MEMBER);
    assertThat(calls).containsExactly("statefulSet[orders.shop, 2380, 3]", "directory[data]");
  }

  @Test
  void clientPropertiesReachTheBuilder() {
    BalsaProperties properties =
        bind(
            "endpoints=a:1 username=u password=secret tls.trusted-ca=t require-exactly-once=true"
                + " lazy=true discover-endpoints=true request-timeout=3s lease-ttl=1m");
    properties.applyTo(recording(ClientBuilder.class));

    assertThat(properties.toString()).doesNotContain("secret");
    assertThat(calls)
        .containsExactlyInAnyOrder(
            "credentials[u, secret]",
            "tls[t]",
            "requireExactlyOnce",
            "discoverEndpoints",
            "lazy[true]",
            "requestTimeout[PT3S]",
            "leaseTtl[PT1M]");
  }

  @Test
  void aClientCertificateNeedsItsKey() {
    ClientBuilder builder = recording(ClientBuilder.class);
    bind("tls.certificate=c tls.private-key=k tls.trusted-ca=t").applyTo(builder);

    assertThat(calls).containsExactly("tls[c, k, t]");
    assertThatThrownBy(() -> bind("tls.certificate=c tls.trusted-ca=t").applyTo(builder))
        .hasMessageContaining("balsa.tls.private-key");
  }

  /** Runs the test below in a loader that has the class path without the client. */
  @Test
  void aMissingClientIsReported() throws Exception {
    List<URL> urls = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    Class<?> builder = Balsa.client("a:1").getClass();
    String client = builder.getProtectionDomain().getCodeSource().getLocation().getPath();
    urls.removeIf(url -> url.getPath().equals(client));
    Thread thread = Thread.currentThread();
    ClassLoader previous = thread.getContextClassLoader();
    try (var loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      thread.setContextClassLoader(loader);
      ReflectionTestUtils.invokeMethod(
          BeanUtils.instantiateClass(loader.loadClass(getClass().getName())),
          "aMistakeStopsTheStartWithAnAnalysis",
          "endpoints[0]=a:1",
          "Add the dependency dev.balsa:balsa-client");
    } finally {
      thread.setContextClassLoader(previous);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "endpoints=a:1 members[0]=b:2, but balsa.members selects an embedded member",
    "endpoints=a:1 stateful-set.service-domain=d, but balsa.stateful-set selects",
    "members=a:1 directory=d, require balsa.id",
    "members=a:1 id=1, require balsa.directory",
    "stateful-set.port=1 directory=d, require balsa.stateful-set.service-domain",
    "stateful-set.service-domain=d id=1, Remove balsa.members and balsa.id",
    "members= id=2, balsa.id is set",
    "endpoints= username=u, balsa.username is set"
  })
  void aMistakeStopsTheStartWithAnAnalysis(String properties, String text) {
    new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(BalsaAutoConfiguration.class))
        .withPropertyValues(prefixed(properties))
        .run(context -> {
          assertThat(context).hasFailed();
          FailureAnalysis analysis =
              new StartFailureAnalyzer().analyze(context.getStartupFailure());
          assertThat(analysis.getDescription() + analysis.getAction()).contains(text);
        });
  }

  @Test
  void theMetadataDescribesEveryProperty() throws IOException {
    String classes =
        BalsaProperties.class.getProtectionDomain().getCodeSource().getLocation().toString();
    JsonNode metadata;
    try (InputStream in =
        URI.create(classes + "META-INF/spring-configuration-metadata.json").toURL().openStream()) {
      metadata = new JsonMapper().readTree(new String(in.readAllBytes(), UTF_8));
    }

    assertThat(metadata.get("properties").values())
        .allMatch(property -> property.has("description"))
        .extracting(property -> property.get("name").asString())
        .contains("balsa.endpoints", "balsa.stateful-set.service-domain", "balsa.tls.trusted-ca");
  }

  private static BalsaProperties bind(String properties) {
    var environment = new StandardEnvironment();
    TestPropertyValues.of(prefixed(properties)).applyTo(environment);
    return Binder.get(environment).bindOrCreate("balsa", BalsaProperties.class);
  }

  private static String[] prefixed(String properties) {
    return ("balsa." + properties.replace(" ", " balsa.")).split(" ", -1);
  }

  private <B> B recording(Class<B> builder) {
    return builder.cast(
        Proxy.newProxyInstance(
            builder.getClassLoader(),
            new Class<?>[] {builder},
            (proxy, method, arguments) -> {
              String list = arguments == null ? "" : Arrays.deepToString(arguments);
              calls.add(method.getName() + list);
              return proxy;
            }));
  }
}
