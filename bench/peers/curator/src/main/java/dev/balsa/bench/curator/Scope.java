package dev.balsa.bench.curator;

import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** The threads, listeners and caches of one measurement. */
final class Scope implements Closeable {
  final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Closeable> open = new ArrayList<>();

  void add(Closeable resource) {
    open.add(resource);
  }

  /** Repeats a task in the background, until it throws or the scope interrupts it. */
  void loop(Client.Task task) {
    threads.submit(() -> {
      while (true) {
        task.run();
      }
    });
  }

  @Override
  public void close() throws IOException {
    threads.shutdownNow();
    threads.close();
    for (Closeable resource : open) {
      resource.close();
    }
  }
}
