package example;

import dev.balsa.Balsa;
import dev.balsa.micrometer.BalsaMetrics;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Makes the application a cluster member. Copy this class into your application. */
@Configuration(proxyBeanMethods = false)
class BalsaConfiguration {
  /**
   * Spring closes the member after it has stopped the web server and the schedulers, and destroyed
   * the beans that depend on it. A lifecycle phase would close it while tasks still hold locks.
   */
  @Bean(destroyMethod = "close")
  Balsa balsa(
      @Value("${balsa.members}") String[] members,
      @Value("${balsa.member}") long member,
      @Value("${balsa.directory}") Path directory) {
    return Balsa.builder().members(members).directory(directory).id(member).start();
  }

  /** Supplies /actuator/health/readiness and /actuator/health/liveness. */
  @Bean
  ApplicationAvailabilityBean availability(Balsa balsa) {
    return new ApplicationAvailabilityBean() {
      @Override
      public ReadinessState getReadinessState() {
        return balsa.leader().isPresent()
            ? super.getReadinessState()
            : ReadinessState.REFUSING_TRAFFIC;
      }

      @Override
      public LivenessState getLivenessState() {
        return balsa.terminated().isDone() ? LivenessState.BROKEN : super.getLivenessState();
      }
    };
  }

  @Bean
  BalsaMetrics balsaMetrics(Balsa balsa) {
    return new BalsaMetrics(balsa);
  }
}
