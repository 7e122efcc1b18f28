package example;

import dev.balsa.Balsa;
import dev.balsa.micrometer.BalsaMetrics;
import java.nio.file.Path;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.availability.ApplicationAvailabilityBean;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Makes the application a member of a cluster. Copy it into yours. */
@Configuration(proxyBeanMethods = false)
class BalsaConfiguration {
  @Bean
  Balsa balsa(
      @Value("${balsa.members}") String[] members,
      @Value("${balsa.member}") long member,
      @Value("${balsa.directory}") Path directory) {
    return Balsa.cluster(members).directory(directory).start(member);
  }

  @Bean
  Closing closing(Balsa balsa) {
    return new Closing(balsa);
  }

  /** Closes the member after the last requests are answered, and before the web server stops. */
  record Closing(Balsa balsa) implements SmartLifecycle {
    @Override
    public int getPhase() {
      return DEFAULT_PHASE - 1536; // requests end at - 1024, the web server at - 2048
    }

    @Override
    public boolean isRunning() {
      return !balsa.terminated().isDone();
    }

    @Override
    public void start() {}

    @Override
    public void stop() {
      balsa.close();
    }
  }

  /** For /actuator/health/readiness and /actuator/health/liveness. */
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
