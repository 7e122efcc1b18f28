package dev.balsa.spring.boot;

import static java.lang.System.Logger.Level.WARNING;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.ClientBuilder;
import dev.balsa.MemberBuilder;
import dev.balsa.exception.BalsaStartException;
import dev.balsa.spring.boot.BalsaProperties.Mode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.FileSystemUtils;

/** Creates the member or the client, unless the application defines its own. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnMissingBean(Balsa.class)
class InstanceConfiguration {
  private static final int PORT_ATTEMPTS_MAX = 5;

  /** The properties that describe a deployment, and mean nothing to a local member. */
  private static final String CLUSTER_PROPERTY =
      "balsa\\.(endpoints|username|password|members|id|stateful.?set|directory|cluster.?name"
          + "|listen|join|rejoin|form.?with.?majority|tls)\\b.*";

  @Bean(destroyMethod = "")
  @Conditional(OnClient.class)
  Balsa balsaClient(
      BalsaProperties properties,
      ObjectProvider<ClientBuilderCustomizer> customizers,
      Shutdown shutdown)
      throws InterruptedException {
    ClientBuilder builder;
    try {
      builder = Balsa.client(properties.endpoints().toArray(String[]::new));
    } catch (IllegalStateException missing) {
      throw new InvalidSettingsException(
          "balsa.endpoints selects the client, which is not on the class path.",
          "Add the dependency dev.balsa:balsa-client.",
          missing);
    }
    properties.applyTo(builder);
    if (properties.startupTimeout() != null) {
      builder.lazy(true); // Connecting would otherwise give up after the request timeout.
    }
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    Balsa client = builder.connect();
    shutdown.add(client);
    awaitCluster(client, properties.startupTimeout());
    return client;
  }

  /** The member is never lazy, because its peers need its vote. */
  @Bean(destroyMethod = "")
  @Conditional(OnMember.class)
  @Lazy(false)
  BalsaMember balsaMember(
      Environment environment,
      ObjectProvider<MemberBuilderCustomizer> customizers,
      Shutdown shutdown)
      throws IOException, InterruptedException {
    BalsaProperties properties = properties(environment);
    // Only now is a cluster required, because a test may replace this bean with a mock.
    boolean isLocal = properties.mode() == Mode.LOCAL;
    MemberBuilder builder = Balsa.builder();
    properties.applyTo(builder);
    customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
    BalsaMember member = isLocal ? startLocal(builder, shutdown) : builder.start();
    shutdown.add(() -> Shutdown.LOG.info("Closed Balsa member " + member.self().id()));
    shutdown.add(member);
    awaitCluster(member, properties.startupTimeout());
    return member;
  }

  /** Delays the beans that depend on Balsa, so that their constructors can use it. */
  private static void awaitCluster(Balsa balsa, @Nullable Duration timeout)
      throws InterruptedException {
    if (timeout == null || waitUnlessExiting(balsa, timeout)) {
      return;
    }
    CompletableFuture<?> terminated = balsa.terminated();
    if (terminated.isCompletedExceptionally()) {
      throw new CompletionException(terminated.exceptionNow());
    }
    throw new BalsaStartException(
        BalsaStartException.Kind.UNREACHABLE,
        ("The cluster did not respond within balsa.startup-timeout, which is %d ms. Start its"
                + " members, and check that they can be reached.")
            .formatted(timeout.toMillis()),
        null);
  }

  /**
   * After a signal, Spring waits for a start that is under way, and interrupts only a wait without
   * a time limit. So another thread does the timed wait, which ends when Balsa is closed.
   *
   * @throws IllegalStateException if the signal has come before the wait
   */
  private static boolean waitUnlessExiting(Balsa balsa, Duration timeout)
      throws InterruptedException {
    var isReady = new FutureTask<>(() -> balsa.waitUntilReady(timeout));
    Thread.ofPlatform().name("balsa-startup").daemon().start(isReady);
    // Only the methods for hooks tell whether the JVM is shutting down.
    Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
    try {
      return isReady.get();
    } catch (ExecutionException failed) {
      throw new CompletionException(failed.getCause());
    }
  }

  private static BalsaMember startLocal(MemberBuilder builder, Shutdown shutdown)
      throws IOException {
    Path root = Files.createTempDirectory("balsa-");
    shutdown.add(() -> FileSystemUtils.deleteRecursively(root));
    for (int attempt = 1; ; attempt++) {
      String address = "127.0.0.1:" + freePort();
      Path directory = root.resolve(Integer.toString(attempt));
      try {
        BalsaMember member = builder.members(address).id(1).directory(directory).start();
        BalsaAutoConfiguration.LOGGER.log(
            WARNING,
            "Started a single local Balsa member for tests and development at "
                + address
                + ". It shares no locks or data with other instances, and deletes "
                + directory
                + " at shutdown. In production, replace balsa.local with balsa.members or"
                + " balsa.endpoints.");
        return member;
      } catch (BalsaStartException failed) {
        // Another process can take the port between the probe and the start.
        if (failed.kind() != BalsaStartException.Kind.ADDRESS_IN_USE
            || attempt == PORT_ATTEMPTS_MAX) {
          throw failed;
        }
      }
    }
  }

  private static int freePort() throws IOException {
    try (var probe = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return probe.getLocalPort();
    }
  }

  /** Reports a misspelled property before its consequences, and without its value. */
  private static BalsaProperties properties(Environment environment) {
    var strict =
        new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter());
    try {
      return binder(environment).bindOrCreate("balsa", Bindable.of(BalsaProperties.class), strict);
    } catch (BindException failed) {
      if (failed.getCause() instanceof UnboundConfigurationPropertiesException unknown) {
        throw new InvalidSettingsException(
            unknown.getUnboundProperties().stream()
                .map(property -> property.getName().toString())
                .collect(Collectors.joining(", ", "Unknown properties: ", ".")),
            "Correct or remove them.");
      }
      throw failed;
    }
  }

  /**
   * Lets balsa.local hide a cluster in sources of lower precedence, as a test needs. In the reverse
   * order, the property was deployed by mistake, and the conflict must fail the start.
   */
  private static Binder binder(Environment environment) {
    boolean isLocal = Binder.get(environment).bind("balsa.local", Boolean.class).orElse(false);
    boolean hides = false;
    var sources = new ArrayList<ConfigurationPropertySource>();
    for (ConfigurationPropertySource each : ConfigurationPropertySources.get(environment)) {
      sources.add(hides ? each.filter(name -> !name.toString().matches(CLUSTER_PROPERTY)) : each);
      hides |= isLocal && new Binder(each).bind("balsa.local", String.class).isBound();
    }
    return new Binder(sources, new PropertySourcesPlaceholdersResolver(environment));
  }

  static final class OnClient implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      BalsaProperties properties = properties(context.getEnvironment());
      return !properties.endpoints().isEmpty() && properties.mode() == Mode.CLIENT;
    }
  }

  static final class OnMember implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return properties(context.getEnvironment()).endpoints().isEmpty();
    }
  }
}
