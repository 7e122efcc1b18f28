import dev.balsa.recipes.Hold;
import dev.balsa.recipes.PartitionTask;

/** A {@link Worker} on the current API. */
record CurrentWorker(Worker worker) implements PartitionTask {
  static void main(String[] args) throws InterruptedException {
    Worker.run(args[0], (group, worker) -> group.join(new CurrentWorker(worker)));
  }

  @Override
  public void run(int partition, Hold hold) throws InterruptedException {
    worker.add(partition, hold);
    try {
      while (true) {
        worker.failIfTold(partition);
        Thread.sleep(50);
      }
    } finally {
      Thread.sleep(100);
    }
  }
}
