import dev.balsa.Balsa;
import dev.balsa.recipes.Hold;
import dev.balsa.recipes.PartitionGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/**
 * One of three members that share a group in the check "upgrade". It keeps asking every hold that it
 * has ever had, and prints "PARTITION TOKEN BEFORE AFTER" for a valid one. The times enclose the
 * question, and come from the monotonic clock that the processes of a Linux machine share.
 */
final class Worker {
  private final Map<Hold, Integer> partitions = new ConcurrentHashMap<>();
  private final String id;

  private Worker(String id) {
    this.id = id;
  }

  static void run(String id, BiConsumer<PartitionGroup, Worker> join) throws InterruptedException {
    Balsa balsa =
        Balsa.builder()
            .members("127.0.0.1:8101", "127.0.0.1:8102", "127.0.0.1:8103")
            .id(Integer.parseInt(id))
            .directory(Path.of("data", id))
            .leaseTtl(Duration.ofSeconds(3))
            .start();
    Worker worker = new Worker(id);
    join.accept(balsa.partitions("work", 6), worker);
    while (true) {
      worker.partitions.forEach(Worker::printIfHeld);
      Thread.sleep(5);
    }
  }

  private static void printIfHeld(Hold hold, int partition) {
    long beforeMicros = System.nanoTime() / 1000;
    if (hold.isHeld()) {
      IO.println(partition + " " + hold.token() + " " + beforeMicros + " " + System.nanoTime() / 1000);
    }
  }

  void add(int partition, Hold hold) {
    partitions.put(hold, partition);
  }

  /** Throws while the file {@code fail-ID-PARTITION} exists. */
  void failIfTold(int partition) {
    if (Files.exists(Path.of("fail-" + id + "-" + partition))) {
      throw new IllegalStateException("planted in partition " + partition);
    }
  }
}
