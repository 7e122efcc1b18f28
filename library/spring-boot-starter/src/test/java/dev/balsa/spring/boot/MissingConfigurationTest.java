package dev.balsa.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** A property that is missing, empty or misspelled must stop the application from starting. */
class MissingConfigurationTest {
  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(BalsaAutoConfiguration.class));

  @ParameterizedTest
  @CsvSource({
    "other=1, balsa.local=true",
    "balsa.endpoints=, balsa.local=true",
    "balsa.members=, balsa.local=true",
    "balsa.local=false, balsa.local=true",
    "balsa.endpoint=a:1, Unknown properties: balsa.endpoint.",
    "balsa.endpoints=a:1 balsa.pasword=secret, balsa.pasword",
    "balsa.endpoints=a:1 balsa.tls.trusted=t, balsa.tls.trusted",
    "balsa.endpoints=a:1 balsa.ssl.trusted-ca=t, balsa.ssl.trusted-ca",
    "balsa.local=true balsa.endpoints=a:1, balsa.local is set",
    "balsa.local=true balsa.members=a:1 balsa.id=1 balsa.directory=d, balsa.local is set",
    "balsa.local=true balsa.password=secret, only to a client",
    "balsa.members=a:1 balsa.id=1 balsa.directory=d balsa.username=u, only to a client",
    "balsa.members=a:1 balsa.id=1 balsa.directory=, require balsa.directory",
    "balsa.members=a:1 balsa.id=1 balsa.directory=target/${UNSET}, balsa.directory has",
    "balsa.local=true balsa.cluster-name=${UNSET}, balsa.cluster-name has",
    "balsa.local=true balsa.namespace=${UNSET}, balsa.namespace has",
    "balsa.members=a:1 balsa.id=1 balsa.directory=d balsa.tls.certificate=, balsa.tls.certificate"
  })
  void theApplicationDoesNotStart(String properties, String text) {
    assertFails(runner.withPropertyValues(properties.split(" ", -1)), text);
  }

  /** Kubernetes defines variables such as BALSA_PORT for a service that is named balsa. */
  @Test
  void environmentVariablesAreNotUnknownProperties() {
    var variables =
        new SystemEnvironmentPropertySource(
            "systemEnvironment", Map.of("BALSA_PORT", "tcp://a:1", "BALSA_ENDPOINT", "a:1"));

    assertFails(
        runner.withInitializer(
            context -> context.getEnvironment().getPropertySources().addFirst(variables)),
        "balsa.local=true");
  }

  private static void assertFails(ApplicationContextRunner runner, String text) {
    runner.run(context -> {
      assertThat(context).hasFailed();
      FailureAnalysis analysis = new StartFailureAnalyzer().analyze(context.getStartupFailure());
      assertThat(analysis.getDescription() + analysis.getAction())
          .contains(text)
          .doesNotContain("secret");
    });
  }
}
