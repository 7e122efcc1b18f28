package dev.balsa.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.testing.SystemTest;
import java.lang.reflect.Proxy;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.bean.override.convention.TestBean;

/** Tests the ways in which an application's tests do without its cluster. */
class ApplicationTestsTest {
  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(BalsaAutoConfiguration.class));

  @SystemTest
  @ParameterizedTest
  @ValueSource(
      strings = {
        "stateful-set.service-domain=s stateful-set.port=7 directory=/d tls.certificate=c",
        "statefulSet.serviceDomain=s directory=/d cluster-name=${UNSET} rejoin=true",
        "members[0]=a:1 members[1]=b:1 id=2 directory=/d listen=a:1 join=true",
        "endpoints=a:1 username=u password=p tls.trusted-ca=t"
      })
  void localOverridesOnlyAClusterOfLowerPrecedence(String deployed) {
    String[] cluster = ("balsa." + deployed.replace(" ", " balsa.")).split(" ", -1);
    var local = new MapPropertySource("local", Map.of("balsa.local", "true"));
    var configured = runner.withInitializer(TestPropertyValues.of(cluster)::applyTo);

    configured
        .withInitializer(context -> context.getEnvironment().getPropertySources().addFirst(local))
        .run(context ->
            assertThat(context.getBean(BalsaMember.class).self().address())
                .startsWith("127.0.0.1:"));
    configured
        .withInitializer(context -> context.getEnvironment().getPropertySources().addLast(local))
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining("local is set"));
  }

  @ImportAutoConfiguration(BalsaAutoConfiguration.class)
  static class Application {}

  /** {@code @TestBean} replaces a bean in the same way as {@code @MockitoBean}. */
  @ContextConfiguration(classes = Application.class)
  static class WithMock {
    @TestBean BalsaMember member;
    @Autowired Balsa injected;

    /** Returns null from every method of Balsa, like a mock without stubs. */
    static BalsaMember member() {
      var identity = new Object();
      return (BalsaMember)
          Proxy.newProxyInstance(
              BalsaMember.class.getClassLoader(),
              new Class<?>[] {BalsaMember.class},
              (proxy, method, arguments) ->
                  method.getDeclaringClass() == Object.class
                      ? method.invoke(identity, arguments)
                      : null);
    }
  }

  @Test
  void aMockedMemberNeedsNoCluster() throws Exception {
    var test = new WithMock();
    var contexts = new TestContextManager(WithMock.class);
    contexts.prepareTestInstance(test);
    contexts.getTestContext().markApplicationContextDirty(null);

    assertThat(test.injected == test.member && Proxy.isProxyClass(test.member.getClass())).isTrue();
  }
}
