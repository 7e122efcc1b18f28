import dev.balsa.recipes.Hold;
import dev.balsa.recipes.PartitionListener;

/** A {@link Worker} on the API of the released commit. */
record ReleasedWorker(Worker worker) implements PartitionListener {
  static void main(String[] args) throws InterruptedException {
    Worker.run(args[0], (group, worker) -> group.join(new ReleasedWorker(worker)));
  }

  @Override
  public void onAssigned(int partition, Hold hold) {
    worker.add(partition, hold);
  }

  @Override
  public void onRevoked(int partition, Hold hold) throws InterruptedException {
    Thread.sleep(100);
  }
}
