package example;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import java.io.PrintStream;
import java.util.concurrent.CompletableFuture;

/** Registers a service's address under a lease, looks it up, and watches it expire. */
public final class ServiceDiscovery {
  private ServiceDiscovery() {}

  /**
   * Runs the example. The arguments are client URLs; the default is {@code http://localhost:2379}.
   */
  public static void main(String[] arguments) throws Exception {
    run(System.out, arguments.length > 0 ? arguments : new String[] {"http://localhost:2379"});
  }

  static void run(PrintStream out, String... endpoints) throws Exception {
    try (Client client = Client.builder().endpoints(endpoints).build()) {
      ByteSequence key = ByteSequence.from("services/billing", UTF_8);
      ByteSequence address = ByteSequence.from("billing-1:8080", UTF_8);

      // A real service calls keepAlive on its lease for as long as it runs.
      long lease = client.getLeaseClient().grant(5).get(30, SECONDS).getID();
      PutOption leased = PutOption.builder().withLeaseId(lease).build();
      client.getKVClient().put(key, address, leased).get(30, SECONDS);

      GetResponse found = client.getKVClient().get(key).get(30, SECONDS);
      out.println("billing is at " + found.getKvs().getFirst().getValue());

      // The watch begins right after the revision of the read, so it misses no change.
      long next = found.getHeader().getRevision() + 1;
      var change = new CompletableFuture<WatchResponse>();
      WatchOption from = WatchOption.builder().withRevision(next).build();
      try (Watch.Watcher watcher = client.getWatchClient().watch(key, from, change::complete)) {
        WatchEvent event = change.get(30, SECONDS).getEvents().getFirst();
        out.println(event.getEventType() + " " + event.getKeyValue().getKey());
      }
    }
  }
}
