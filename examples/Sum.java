import dev.balsa.core.*;
import dev.balsa.log.*;
import dev.balsa.log.directory.*;
import dev.balsa.net.*;
import dev.balsa.net.tcp.TcpTransport;
import dev.balsa.node.*;
import dev.balsa.node.driver.RaftNode;
import java.io.*;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.*;

/** A replicated sum. Each command is a number, which is added. */
class Sum implements StateMachine {
  private long sum;

  @Override
  public Bytes apply(Entry entry) {
    sum += Integer.parseInt(entry.payload().utf8());
    return Bytes.utf8(Long.toString(sum)); // the result of the proposal
  }

  @Override
  public String rejection(Bytes command) { // keeps out of the log what apply cannot read
    return command.utf8().matches("-?\\d{1,9}") ? null : "not a number: " + command.utf8();
  }

  @Override
  public FrozenState freeze() { // for a snapshot, which is written while the sum goes on
    byte[] frozen = Bytes.utf8(Long.toString(sum)).toArray();
    return out -> out.write(frozen);
  }

  @Override
  public void restore(InputStream snapshot) throws IOException {
    sum = Long.parseLong(Bytes.wrap(snapshot.readAllBytes()).utf8());
  }

  /** A member, with its data directory. */
  record Member(RaftNode node, DataDirectory directory, PeerStore peers) implements AutoCloseable {
    static Member start(long id, SortedMap<Long, InetSocketAddress> members) throws IOException {
      long cluster = 4711; // the same on all members, and on those of no other cluster
      Bootstrap beginning = Bootstrap.of(cluster, List.copyOf(members.keySet()));
      DataDirectory directory = DataDirectory.open(Path.of("data/sum-" + id), cluster, id, beginning);
      // The voters were recorded at the first start. Later lists only give addresses.
      Configuration voters = new Configuration(directory.bootstrap().voters());
      PeerStore peers = new PeerStore(directory);
      NetSettings connections =
          NetSettings.of(directory.identity(), members.get(id), members)
              .withKnown(directory.knownPeers());
      RaftNode node =
          RaftNode.start(
              NodeSettings.of(id, voters, new Random().nextLong()),
              directory.openLog(LogSettings.DEFAULT),
              TcpTransport.of(connections, peers),
              new Sum());
      peers.fenced().thenRun(node::shutdown);
      return new Member(node, directory, peers);
    }

    @Override
    public void close() throws IOException {
      node.close();
      peers.close();
      directory.close();
    }
  }

  public static void main(String[] args) throws Exception {
    var members = new TreeMap<Long, InetSocketAddress>();
    for (String address : List.of("127.0.0.1:8000", "127.0.0.1:8001", "127.0.0.1:8002")) {
      String[] parts = address.split(":");
      members.put(members.size() + 1L, new InetSocketAddress(parts[0], Integer.parseInt(parts[1])));
    }
    try (var one = Member.start(1, members);
        var two = Member.start(2, members);
        var three = Member.start(3, members)) {
      one.node().propose(Bytes.utf8("40")).get();
      System.out.println(three.node().propose(Bytes.utf8("2")).get().utf8());
    }
  }
}
