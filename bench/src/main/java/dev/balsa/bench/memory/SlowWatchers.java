package dev.balsa.bench.memory;

import com.google.protobuf.ByteString;
import dev.balsa.bench.etcd.CountingWatch;
import dev.balsa.bench.etcd.KvRequests;
import dev.balsa.bench.framework.LoadGenerator;
import dev.balsa.etcd.client.EtcdClient;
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
  private static final ByteString VALUE = KvRequests.value(2048);

  @Override
  public long quotaBytes() {
    return (16 << 20) + 12_000L * watchers;
  }

  @Override
  public void run(MemberMonitor member, CaseReport report)
      throws IOException, InterruptedException {
    List<EtcdClient> clients = Stream.generate(member::connect).limit(10).toList();
    int readers = watchers - watchers / 100;
    List<CountingWatch> all = new ArrayList<>();
    LoadGenerator.sendAll(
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
    KvRequests.putAll(
        member.connect(), puts, 10, i -> KvRequests.put("w/" + i % readers + "/" + i, VALUE));
    LongSupplier received = () -> all.stream().mapToLong(CountingWatch::events).sum();
    member.await("all events arrive", () -> received.getAsLong() >= puts);
    report.note(
        "events that they have not read, MiB",
        ((long) puts * VALUE.size() * (watchers - readers)) >> 20);
    report.exactly("events that the others received", received.getAsLong(), puts);
    member.reportHeap(report);

    CountingWatch late = all.getLast();
    late.read();
    member.await("the slow watcher receives all events", () -> late.events() >= puts);
    report.exactly("events of a slow watcher after it resumes", late.events(), puts);
  }
}
