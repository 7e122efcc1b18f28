package dev.balsa.testkit;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.fail;

import dev.balsa.Balsa;
import dev.balsa.exception.RequestFailedException;
import dev.balsa.testing.Await;
import dev.balsa.testing.FaultsTest;
import dev.balsa.testing.SystemTest;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class ApplicationRunTest {
  private static void run(int seeds, Consumer<ApplicationRun> description) {
    new SeedRun("ShopTest#sells", 1, 1, seeds)
        .application(app -> description.accept(app.configure(b -> b.leaseTtl(ofSeconds(2)))));
  }

  private static Throwable failureOf(Consumer<ApplicationRun> description) {
    return catchThrowable(() -> run(1, description));
  }

  @Test
  void failureHasSeedTimelineOutputAndCommandAndIsRepeatable() {
    Consumer<ApplicationRun> description =
        app -> {
          app.clients(
              2,
              balsa -> {
                while (true) {
                  System.out.println("printed " + app.random().nextInt(100));
                  System.getLogger("shop").log(System.Logger.Level.INFO, "logged {0}", "this");
                  balsa.sleep(ofSeconds(1));
                }
              });
          app.always("the faults go on", () -> !app.haveFaultsEnded());
        };
    Throwable failure = failureOf(description);
    assertThat(failure)
        .hasMessageStartingWith("seed 1: \"the faults go on\" was violated")
        .hasMessageFindingMatch("s  -- client \\d (is killed|loses power|pauses|is isolated)")
        .hasMessageFindingMatch("s  client \\d: printed \\d+")
        .hasMessageFindingMatch("s  client \\d: logged this")
        .hasMessageEndingWith("mvn test -Dtest='ShopTest#sells' -Dbalsa.seed=1");
    assertThat(failure.getMessage().lines()).hasSizeLessThan(60);
    assertThat(failureOf(description)).hasMessage(failure.getMessage());
  }

  @Test
  void killedProcessRunsNoFinallyBlockAndIsRestarted() {
    AtomicInteger starts = new AtomicInteger();
    run(
        3,
        app -> {
          AtomicInteger ends = new AtomicInteger();
          Application application =
              balsa -> {
                starts.incrementAndGet();
                try {
                  balsa.sleep(ofHours(2));
                } finally {
                  ends.incrementAndGet();
                }
              };
          app.members(1, application).etcdClients(1, application);
          app.always("no process ends", () -> ends.get() == 0);
        });
    assertThat(starts).hasValueGreaterThan(3 * 2);
  }

  @Test
  void resourcesAreClosedExactlyWhenTheirProcessEnds() {
    List<AtomicInteger> allOpen = new ArrayList<>();
    run(
        3,
        app -> {
          AtomicInteger open = new AtomicInteger();
          allOpen.add(open);
          Application application =
              balsa -> {
                AtomicBoolean isClosed = new AtomicBoolean();
                open.incrementAndGet();
                app.closeOnKill(() -> isClosed.set(open.decrementAndGet() >= 0));
                while (!isClosed.get()) {
                  balsa.sleep(ofSeconds(1));
                }
                fail("a resource of a running process was closed");
              };
          app.members(1, application).clients(1, application);
          app.always("each process has one resource", () -> open.get() <= 2);
        });
    assertThat(allOpen).allMatch(open -> open.get() == 0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void processThatCatchesEverythingStops(boolean isSupervised) throws Exception {
    List<Thread> threads = new CopyOnWriteArrayList<>();
    List<Application> steps =
        List.of(
            balsa -> balsa.sleep(ofSeconds(1)),
            balsa -> balsa.queue("empty", String.class).receive(),
            balsa -> {
              balsa.lock("l").acquire();
              balsa.lock("l").acquire();
            });
    Application stubborn =
        balsa ->
            steps.forEach(step ->
                balsa.runAsync(() -> {
                  threads.add(Thread.currentThread());
                  while (true) {
                    try {
                      step.run(balsa);
                    } catch (Throwable _) {
                      // It tries again.
                    }
                  }
                }));
    if (isSupervised) {
      run(1, app -> app.clients(1, stubborn));
    } else {
      try (TestCluster cluster = new TestCluster(1, 1)) {
        Balsa client = cluster.client();
        stubborn.run(client);
        cluster.advance(ofSeconds(3));
        cluster.kill(client);
        cluster.advance(ofSeconds(3));
      }
    }
    assertThat(threads).isNotEmpty();
    Await.until(
        "all threads have stopped",
        () ->
            threads.stream()
                .allMatch(each -> Arrays.toString(each.getStackTrace()).contains("parkForever")));
  }

  @Test
  void reportHasTheExceptionOfEachDeadWorkerDespiteLaterOutput() {
    Throwable failure =
        failureOf(app -> {
          app.members(1, balsa -> balsa.runAsync(() -> Integer.parseInt("async"))).named("cron");
          app.clients(
                  2,
                  balsa -> {
                    new IllegalStateException("logged").printStackTrace();
                    var executor = app.executor(balsa, 1);
                    executor.execute(() -> Integer.parseInt("task"));
                    var _ =
                        executor.scheduleAtFixedRate(
                            () -> System.out.println("noise"), 0, 100, TimeUnit.MILLISECONDS);
                  })
              .named("relay");
          app.always("the faults go on", () -> !app.haveFaultsEnded());
        });
    assertThat(failure)
        .hasMessageFindingMatch(
            "cron \\(member 1\\): a task ends.* with .*NumberFormatException.*async")
        .hasMessageFindingMatch("relay 2: a task ends.* with .*NumberFormatException.*task")
        .hasMessageContaining("relay 1: java.lang.IllegalStateException: logged")
        .hasMessageContaining("lines of output are omitted");
  }

  @Test
  void reportSaysIfSecondRunDiffers() {
    AtomicInteger runs = new AtomicInteger();
    Application once = balsa -> assertThat(runs.getAndIncrement()).isPositive();
    assertThat(failureOf(app -> app.clients(1, once)))
        .hasMessageContaining("A second run of this seed passed")
        .hasMessageNotContaining("Repeat it");
    Application later =
        balsa -> {
          balsa.sleep(ofMillis(runs.incrementAndGet()));
          fail("planted");
        };
    assertThat(failureOf(app -> app.clients(1, later)))
        .hasMessageContainingAll("failed differently", "ThreadLocalRandom");
  }

  @Test
  void briefViolationBetweenTwoWaitsIsFound() {
    assertThat(
            failureOf(app -> {
              AtomicInteger level = new AtomicInteger();
              app.clients(
                  1,
                  balsa -> {
                    level.set(1);
                    balsa.sleep(Duration.ofNanos(1));
                    level.set(0);
                  });
              app.always("the level is 0", () -> level.get() == 0);
            }))
        .hasMessageContaining("\"the level is 0\" was violated");
  }

  @Test
  @FaultsTest
  void propertiesOfStoredDataAreChecked() {
    Application counting =
        balsa -> {
          while (true) {
            try {
              balsa.counter("c").add(1);
            } catch (RequestFailedException unavailable) {
              // It tries again.
            }
            balsa.sleep(ofSeconds(1));
          }
        };
    assertThat(
            failureOf(
                app -> app.clients(1, counting).always("below 3", b -> b.counter("c").get() < 3)))
        .hasMessageContaining("\"below 3\" was violated");
    assertThat(
            failureOf(app ->
                app.clients(1, counting).eventually("negative", b -> b.counter("c").get() < 0)))
        .hasMessageContaining("\"negative\" did not come true within 5 minutes");
  }

  @Test
  void exceptionOfProcessOrPropertyFailsTheTest() {
    assertThat(failureOf(app -> app.clients(1, balsa -> Integer.parseInt("x"))))
        .hasMessageContaining("client 1 ended with java.lang.NumberFormatException");
    assertThat(
            failureOf(app -> {
              List<Balsa> instances = new ArrayList<>();
              app.clients(1, instances::add);
              app.always("reads", () -> instances.getFirst().counter("c").get() == 0);
            }))
        .hasMessageContaining("a property must not make a blocking Balsa call");
  }

  @Test
  void invalidDescriptionIsRejected() {
    assertThat(failureOf(app -> {})).hasMessageContaining("there is no process");
    assertThat(failureOf(app -> app.members(2, balsa -> {})))
        .hasMessageContaining("the cluster has only 1 members");
  }

  static Stream<Named<Application>> waitsOutside() {
    return Stream.of(
        Named.of("sleep", balsa -> Thread.sleep(ofHours(1))),
        Named.of("TimeUnit", balsa -> TimeUnit.HOURS.sleep(1)),
        Named.of("latch", balsa -> new CountDownLatch(1).await()),
        Named.of("queue", balsa -> new LinkedBlockingQueue<>().poll(1, TimeUnit.HOURS)),
        Named.of("future", balsa -> new CompletableFuture<>().get()));
  }

  @ParameterizedTest
  @MethodSource("waitsOutside")
  void threadThatWaitsOutsideFailsWithItsStack(Application waiting) {
    Throwable failure = failureOf(app -> app.clients(1, waiting));
    assertThat(failure)
        .hasMessageFindingMatch(
            "thread \"main of client 1\" (sleeps|waits) at .*ApplicationRunTest.java:\\d+")
        .hasMessageContaining("balsa.sleep")
        .rootCause()
        .hasStackTraceContaining("lambda$waitsOutside");
  }

  @Test
  void sleepOfTestOrCallbackFailsAnyTestCluster() {
    assertThatThrownBy(
            () -> {
              try (TestCluster cluster = new TestCluster(1, 1)) {
                cluster
                    .member(1)
                    .async(() -> {
                      Thread.sleep(ofHours(1));
                      return true;
                    })
                    .join();
              }
            })
        .hasMessageContaining("call balsa.sleep(duration)");
    TestCluster cluster = new TestCluster(1, 1);
    assertThatThrownBy(() -> Thread.sleep(ofHours(1))).isInstanceOf(InterruptedException.class);
    assertThatThrownBy(cluster::close).hasMessageContaining("cluster.advance(duration)");
  }

  @Test
  @SystemTest
  void loopThatWaitsForTheClockFails() {
    Application spinning =
        balsa -> {
          Instant end = balsa.clock().instant().plusSeconds(1);
          while (balsa.clock().instant().isBefore(end)) {
            Thread.onSpinWait();
          }
        };
    assertThat(failureOf(app -> app.clients(1, spinning)))
        .hasMessageContaining("client 1 reads the clock in a loop");
  }

  @Test
  void callOnThreadOutsideTheSimulationFails() {
    Application forking =
        balsa -> {
          Thread thread = Thread.ofPlatform().start(() -> balsa.counter("c").add(1));
          while (thread.isAlive()) {
            Thread.onSpinWait(); // joining it would be reported as a wait
          }
        };
    assertThat(failureOf(app -> app.clients(1, forking)))
        .hasMessageContaining("client 1 calls Balsa on a thread outside the simulation")
        .hasMessageContaining("client 1: (" + getClass().getName() + " creates a thread");
  }

  static Stream<Named<Application>> failedAssertions() {
    return Stream.of(
        Named.of("async", balsa -> balsa.async(() -> fail("planted")).isDone()),
        Named.of("follow", balsa -> balsa.map("m", Long.class).follow(all -> fail("planted"))),
        Named.of(
            "onLeader",
            balsa -> {
              var election = balsa.election("e");
              election.onLeader(hold -> fail("planted"));
              election.campaign("a");
            }));
  }

  @ParameterizedTest
  @MethodSource("failedAssertions")
  void assertionOnAnyThreadOfProcessFailsTheTest(Application asserting) {
    assertThat(failureOf(app -> app.clients(1, asserting).eventually("never", balsa -> false)))
        .hasMessageContaining("client 1 failed with java.lang.AssertionError: planted");
  }

  @Test
  void busyThreadIsNotReported() {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      var busy =
          cluster
              .member(1)
              .async(() -> {
                long start = System.nanoTime();
                while (System.nanoTime() - start < ofMillis(200).toNanos()) {
                  Thread.onSpinWait();
                }
                return true;
              });
      assertThat(busy.join()).isTrue();
    }
  }

  @Test
  void clocksShowSimulatedTimeAndSleepAdvancesIt() throws InterruptedException {
    try (TestCluster cluster = new TestCluster(1, 1)) {
      cluster.advance(ofSeconds(5));
      Balsa client = cluster.client();
      Instant start = cluster.member(1).clock().instant();
      assertThat(client.clock().instant()).isEqualTo(start);
      client.sleep(ofSeconds(-1));
      client.sleep(ofSeconds(30));
      assertThat(cluster.member(1).clock().instant()).isEqualTo(start.plusSeconds(30));
      Thread.currentThread().interrupt();
      assertThatThrownBy(() -> client.sleep(Duration.ZERO))
          .isInstanceOf(InterruptedException.class);
    }
  }
}
