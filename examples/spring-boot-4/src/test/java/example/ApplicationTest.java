package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.Balsa;
import io.netty.util.Version;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.stereotype.Component;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Three applications, each with its own web server and member. */
class ApplicationTest {
  private final HttpClient client = HttpClient.newHttpClient();
  private final List<ConfigurableApplicationContext> applications = new ArrayList<>();
  @TempDir Path data;

  @BeforeEach
  void start() throws Exception {
    String members = freeAddresses();
    for (int member = 1; member <= 3; member++) {
      applications.add(
          new SpringApplicationBuilder(Application.class)
              .run(
                  "--server.port=0",
                  "--balsa.members=" + members,
                  "--balsa.member=" + member,
                  "--balsa.directory=" + data.resolve("" + member)));
    }
    for (var application : applications) {
      assertTrue(application.getBean(Balsa.class).waitUntilReady(Duration.ofSeconds(30)));
    }
  }

  @AfterEach
  void close() {
    applications.forEach(ConfigurableApplicationContext::close);
  }

  @Test
  void membersShareCounterUsingSpringBootsNetty() throws Exception {
    assertEquals("1", post(0, "/visits").body());
    assertEquals("2", post(1, "/visits").body());
    assertTrue(get(2, "/actuator/metrics/balsa.log.entries").body().contains("COUNT"));
    String netty = Version.identify().get("netty-common").artifactVersion();
    assertTrue(netty.startsWith(System.getProperty("netty")), netty);
  }

  @Test
  void readyOnlyWhileLeaderIsKnown() throws Exception {
    assertEquals(200, get(2, "/actuator/health/readiness").statusCode());
    applications.get(0).close();
    applications.get(1).close();
    long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
    while (get(2, "/actuator/health/readiness").statusCode() != 503) {
      assertTrue(System.nanoTime() < end, "still ready without a majority");
    }
    assertEquals(200, get(2, "/actuator/health/liveness").statusCode());
  }

  @Test
  void inFlightRequestCompletesDuringShutdown() throws Exception {
    var answer = CompletableFuture.supplyAsync(() -> post(0, "/slow-visits"));
    applications.get(0).getBean(SlowVisits.class).begun.await();
    applications.get(0).close();
    assertEquals("1", answer.get().body());
  }

  @Test
  void memberOutlivesDependentBeans() {
    LastVisits visits = applications.get(0).getBean(LastVisits.class);
    visits.isEnabled = true;
    applications.get(0).close();
    assertEquals(List.of(1L, 2L), visits.counts);
  }

  /** Uses the member in the last lifecycle phase, after schedulers, and when it is destroyed. */
  @Component
  static class LastVisits implements SmartLifecycle, DisposableBean {
    private final Balsa balsa;
    private final List<Long> counts = new ArrayList<>();
    private boolean isEnabled;

    LastVisits(Balsa balsa) {
      this.balsa = balsa;
    }

    @Override
    public int getPhase() {
      return Integer.MIN_VALUE;
    }

    @Override
    public boolean isRunning() {
      return isEnabled;
    }

    @Override
    public void start() {}

    @Override
    public void stop() {
      counts.add(balsa.counter("last").add(1));
    }

    @Override
    public void destroy() {
      if (isEnabled) {
        stop();
      }
    }
  }

  /** Uses the member only once the web server has started its graceful shutdown. */
  @RestController
  static class SlowVisits implements SmartLifecycle {
    private final Application.Visits visits;
    private final CountDownLatch begun = new CountDownLatch(1);
    private final CountDownLatch closing = new CountDownLatch(1);

    SlowVisits(Application.Visits visits) {
      this.visits = visits;
    }

    @PostMapping("/slow-visits")
    long visit() throws InterruptedException {
      begun.countDown();
      closing.await();
      return visits.visit();
    }

    @Override
    public int getPhase() {
      return DEFAULT_PHASE - 1024;
    }

    @Override
    public boolean isRunning() {
      return closing.getCount() > 0;
    }

    @Override
    public void start() {}

    @Override
    public void stop() {
      closing.countDown();
    }
  }

  private HttpResponse<String> get(int application, String path) {
    return send(HttpRequest.newBuilder(uri(application, path)));
  }

  private HttpResponse<String> post(int application, String path) {
    return send(HttpRequest.newBuilder(uri(application, path)).POST(BodyPublishers.noBody()));
  }

  private URI uri(int application, String path) {
    String port = applications.get(application).getEnvironment().getProperty("local.server.port");
    return URI.create("http://127.0.0.1:" + port + path);
  }

  private HttpResponse<String> send(HttpRequest.Builder request) {
    return client.sendAsync(request.build(), BodyHandlers.ofString()).join();
  }

  private static String freeAddresses() throws IOException {
    InetAddress here = InetAddress.getLoopbackAddress();
    try (var one = new ServerSocket(0, 1, here);
        var two = new ServerSocket(0, 1, here);
        var three = new ServerSocket(0, 1, here)) {
      return "127.0.0.1:%d,127.0.0.1:%d,127.0.0.1:%d"
          .formatted(one.getLocalPort(), two.getLocalPort(), three.getLocalPort());
    }
  }
}
