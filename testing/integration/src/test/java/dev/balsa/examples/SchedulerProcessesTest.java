package dev.balsa.examples;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.faults.ChildProcess;
import dev.balsa.testing.Await;
import dev.balsa.testing.Ports;
import dev.balsa.testing.Sources;
import dev.balsa.testing.SystemTest;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.CRC32;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs examples/scheduler as three processes, and kills one and stops another. */
@SystemTest
class SchedulerProcessesTest {
  private static final String CLASS_PATH = System.getProperty("java.class.path");

  @TempDir Path directory;
  private final String members =
      Ports.reserve(3).stream().map(port -> "127.0.0.1:" + port).collect(joining(","));
  private final Map<Integer, ChildProcess> workers = new HashMap<>();

  /** The lines of all processes, each after the ID of its process. */
  private final List<String> output = new CopyOnWriteArrayList<>();

  @AfterEach
  void stopWorkers() {
    workers.values().forEach(worker -> worker.stop(Duration.ZERO));
    output.forEach(System.out::println);
  }

  @Test
  void survivesKillAndStop() throws Exception {
    Path sources = Sources.root().resolve("examples/scheduler/src/main/java");
    String[] arguments = {
      "-proc:none",
      "-cp",
      CLASS_PATH,
      "-d",
      directory.toString(),
      sources.resolve("example/Scheduler.java").toString(),
      sources.resolve("example/Main.java").toString()
    };
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    for (int id = 1; id <= 3; id++) {
      start(id);
    }

    for (int id = 1; id <= 3; id++) {
      awaitShards(id, 0);
    }
    int killed = 1;
    workers.get(killed).kill();
    workers.get(killed).awaitExit();
    runJobs(2, "flaky-after-kill-");
    int seen = output.size();
    start(killed);
    awaitShards(killed, seen);

    int stopped = 2;
    workers.get(stopped).pause();
    runJobs(3, "after-stop-");
    seen = output.size();
    workers.get(stopped).resume();

    awaitShards(stopped, seen);
    for (int round = 0; !hasLine(stopped + " Handled: after-resume-"); round++) {
      assertThat(round).as("rounds until the resumed worker handles a job").isLessThan(1000);
      runJobs(stopped, "after-resume-" + round + "-");
    }
    assertThat(workers.values()).allMatch(ChildProcess::isAlive);
  }

  private void start(int id) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    var builder =
        new ProcessBuilder(java, "-Xmx256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1")
            .directory(directory.toFile())
            .redirectErrorStream(true);
    builder.command().addAll(List.of("example.Main", "" + id, members));
    builder.environment().put("CLASSPATH", directory + File.pathSeparator + CLASS_PATH);
    ChildProcess worker = new ChildProcess(builder);
    workers.put(id, worker);
    Thread.ofPlatform()
        .daemon()
        .start(() ->
            worker.process().inputReader().lines().forEach(line -> output.add(id + " " + line)));
  }

  private boolean hasLine(String part) {
    return output.stream().anyMatch(line -> line.contains(part));
  }

  /** Waits until a worker has got a shard, after a number of lines. */
  private void awaitShards(int id, int seen) {
    String message = "worker-" + id + " has the shard";
    Await.until(message, () -> output.stream().skip(seen).anyMatch(line -> line.contains(message)));
  }

  /** Submits a job to each of the six shards, and waits until they are handled. */
  private void runJobs(int submitter, String prefix) throws IOException {
    Map<Long, String> byShard = new HashMap<>();
    for (int i = 0; byShard.size() < 6; i++) {
      String job = prefix + i + ".";
      CRC32 checksum = new CRC32();
      checksum.update(job.getBytes(StandardCharsets.UTF_8));
      byShard.putIfAbsent(checksum.getValue() % 6, job);
    }
    List<String> jobs = List.copyOf(byShard.values());
    for (String job : jobs) {
      while (!hasLine("Submitted: " + job)) {
        long answers = answers(job);
        workers.get(submitter).writeLine(job);
        Await.until(job + " is answered", () -> answers(job) > answers);
      }
    }
    Await.until(
        jobs + " are handled", () -> jobs.stream().allMatch(job -> hasLine("Handled: " + job)));
  }

  private long answers(String job) {
    return output.stream()
        .filter(line -> line.contains("Submitted: " + job) || line.contains("confirmed: " + job))
        .count();
  }
}
