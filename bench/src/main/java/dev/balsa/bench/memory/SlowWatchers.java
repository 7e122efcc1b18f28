package dev.balsa.bench.memory;

import dev.balsa.core.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Each watcher has a stream. One in a hundred watches all keys and does not read; the others share
 * its connection and watch a prefix each.
 */
record SlowWatchers(int watchers) implements Workload {
  private static final int PUTS_PER_WATCHER = 5;
  private static final Bytes VALUE = LoadClient.value(2048);

  @Override
  public long quotaBytes() {
    return (16 << 20) + 12_000L * watchers;
  }

  @Override
  public void run(MeasuredMember member, CaseReport report) throws IOException {
    List<LoadClient> clients = Stream.generate(member::connect).limit(10).toList();
    int readers = watchers - watchers / 100;
    List<CountingWatch> all = new ArrayList<>();
    LoadClient.pipeline(
        watchers,
        64,
        i -> {
          all.add(
              new CountingWatch(
                  clients.get(i % clients.size()), i < readers ? "w/" + i + "/" : "w/", 0));
          return all.getLast().created();
        });
    all.subList(0, readers).forEach(CountingWatch::read);
    report.note("watchers", watchers);
    report.note("watchers that do not read", watchers - readers);

    int puts = readers * PUTS_PER_WATCHER;
    member.connect().putAll(puts, 10, i -> LoadClient.put("w/" + i % readers + "/" + i, VALUE));
    LongSupplier received = () -> all.stream().mapToLong(CountingWatch::events).sum();
    member.await("the events", () -> received.getAsLong() >= puts);
    report.note(
        "events that they have not read, MiB",
        ((long) puts * VALUE.length() * (watchers - readers)) >> 20);
    report.exactly("events that the others received", received.getAsLong(), puts);
    member.reportHeap(report);

    CountingWatch late = all.getLast();
    late.read();
    member.await("the events of a slow watcher", () -> late.events() >= puts);
    report.exactly("events of a slow watcher that reads at last", late.events(), puts);
  }
}
