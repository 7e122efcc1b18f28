package dev.balsa.spring.boot;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * Auto-configures a {@link dev.balsa.Balsa} bean and its integrations.
 *
 * <ul>
 *   <li>{@code balsa.endpoints} selects a client, which requires {@code dev.balsa:balsa-client}.
 *   <li>{@code balsa.members} or {@code balsa.stateful-set.service-domain} selects an embedded
 *       {@link dev.balsa.BalsaMember}.
 *   <li>{@code balsa.local=true} selects a single member with a temporary directory, for tests and
 *       development. It overrides a cluster in property sources of lower precedence.
 * </ul>
 *
 * <p>The application fails to start unless exactly one of these is set, or it defines its own
 * {@code Balsa} bean. It also fails if a {@code balsa.*} property is unknown.
 *
 * <p>Balsa starts before the beans that use it. It is closed after the web server, the schedulers
 * and the executors have stopped and the application's beans have been destroyed.
 *
 * <p>If their frameworks are on the class path, this also defines a health indicator, metrics, an
 * actuator endpoint for members, a ShedLock {@code LockProvider} and a Spring Integration {@code
 * LockRegistry}. An application's own bean replaces any of them.
 *
 * @see MemberBuilderCustomizer
 * @see ClientBuilderCustomizer
 */
@AutoConfiguration(before = ApplicationAvailabilityAutoConfiguration.class)
@EnableConfigurationProperties(BalsaProperties.class)
@Import({InstanceConfiguration.class, IntegrationsConfiguration.class})
public final class BalsaAutoConfiguration {
  static final System.Logger LOGGER = System.getLogger(BalsaAutoConfiguration.class.getName());

  BalsaAutoConfiguration() {}

  @Bean
  static Shutdown balsaShutdown() {
    return new Shutdown();
  }
}
