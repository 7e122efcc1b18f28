package dev.balsa.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.recipes.Hold;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Closes a context, as SIGTERM does, while a scheduled task holds a lock and a ShedLock lock. */
@SystemTest
class ContextShutdownTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "spring.task.scheduling.pool.size=1", // waits for tasks in its lifecycle phase
        "spring.task.scheduling.shutdown.await-termination=true", // waits when it is destroyed
        "spring.threads.virtual.enabled=true" // does not wait
      })
  void aRunningTaskKeepsItsLocksAndReleasesThem(String scheduler) throws Exception {
    String address = "127.0.0.1:" + Ports.reserve();
    var job = new CompletableFuture<Job>();
    new ApplicationContextRunner()
        .withConfiguration(
            AutoConfigurations.of(
                BalsaAutoConfiguration.class, TaskSchedulingAutoConfiguration.class))
        .withUserConfiguration(Application.class)
        .withPropertyValues(
            scheduler,
            "spring.task.scheduling.shutdown.await-termination-period="
                + (scheduler.contains("await") ? "1m" : ""),
            "balsa.shutdown-timeout=1m",
            "balsa.members=" + address,
            "balsa.id=1",
            "balsa.directory=" + directory)
        .run(context -> {
          job.complete(context.getBean(Job.class));
          Await.until("the task holds its locks", () -> job.join().locked.getCount() == 0);
        });

    assertThat(Await.result(job.join().heldUntilTheEnd)).isTrue();
    assertThat(job.join().countAtDestruction).isEqualTo(2);
    try (BalsaMember restarted =
        Balsa.builder().members(address).id(1).directory(directory).start()) {
      assertThat(restarted.waitUntilReady(Await.TIMEOUT)).isTrue();
      assertThat(restarted.map("shedlock", String.class).size()).isZero();
    }
  }

  @Configuration(proxyBeanMethods = false)
  @EnableScheduling
  static class Application {
    @Bean
    Job job(ObjectProvider<Balsa> balsa, ObjectProvider<LockProvider> provider) {
      return new Job(balsa, provider);
    }
  }

  /** Is created before Balsa and does not depend on it, so Spring would destroy Balsa first. */
  static final class Job implements DisposableBean {
    private final CountDownLatch locked = new CountDownLatch(1);
    private final CompletableFuture<Boolean> heldUntilTheEnd = new CompletableFuture<>();
    private final ObjectProvider<Balsa> balsas;
    private final ObjectProvider<LockProvider> providers;
    private final Thread closing = Thread.currentThread();
    private volatile Balsa balsa;
    private long countAtDestruction;

    Job(ObjectProvider<Balsa> balsas, ObjectProvider<LockProvider> providers) {
      this.balsas = balsas;
      this.providers = providers;
    }

    @Scheduled(fixedRate = 3_600_000)
    void run() {
      try {
        balsa = balsas.getObject();
        assertThat(balsa.waitUntilReady(Await.TIMEOUT)).isTrue();
        var hour = new LockConfiguration(Instant.now(), "job", Duration.ofHours(1), Duration.ZERO);
        SimpleLock lock = providers.getObject().lock(hour).orElseThrow();
        boolean isHeld;
        try (Hold hold = balsa.lock("job").acquire()) {
          balsa.counter("steps").add(1);
          locked.countDown();
          // Polls on another thread, because the task ignores its scheduler's interrupts.
          CompletableFuture.runAsync(
                  () -> Await.until("the shutdown waits for the task", this::isShutdownWaiting))
              .join();
          Thread.interrupted();
          isHeld = hold.isHeld();
        }
        lock.unlock();
        heldUntilTheEnd.complete(isHeld);
      } catch (Throwable failure) {
        heldUntilTheEnd.completeExceptionally(failure);
        locked.countDown();
      }
    }

    private boolean isShutdownWaiting() {
      List<String> methods =
          Stream.of(closing.getStackTrace()).map(StackTraceElement::getMethodName).toList();
      return methods.contains("doClose")
          && methods.contains("parkNanos")
          && !methods.contains("addAtDestruction");
    }

    @Override
    public void destroy() {
      countAtDestruction = addAtDestruction();
    }

    private long addAtDestruction() {
      return balsa.counter("steps").addAndGet(1);
    }
  }
}
