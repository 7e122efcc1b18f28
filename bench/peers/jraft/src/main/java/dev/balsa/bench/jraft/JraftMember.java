package dev.balsa.bench.jraft;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.RaftGroupService;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.core.StateMachineAdapter;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.Task;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import dev.balsa.bench.framework.MapStateMachine;
import dev.balsa.bench.framework.MemberConfig;
import dev.balsa.bench.library.LibraryMember;
import dev.balsa.core.Bytes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A member of SOFAJRaft, with its own RPC and a log in RocksDB. */
record JraftMember(RaftGroupService service, Node node, MapStateMachine machine)
    implements LibraryMember {
  static JraftMember start(MemberConfig config) throws IOException {
    List<PeerId> peers = config.addresses().stream().map(JraftMember::peer).toList();
    Path directory = Files.createDirectories(config.directory());
    MapStateMachine machine = new MapStateMachine();
    RaftOptions raft = new RaftOptions();
    raft.setSync(true);
    NodeOptions options = new NodeOptions();
    options.setRaftOptions(raft);
    options.setFsm(new Commands(machine));
    options.setInitialConf(new Configuration(peers));
    options.setLogUri(directory.resolve("log").toString());
    options.setRaftMetaUri(directory.resolve("meta").toString());
    options.setSnapshotUri(directory.resolve("snapshot").toString());
    options.setSnapshotIntervalSecs(0); // The state machine does not support snapshots.
    RaftGroupService service = new RaftGroupService("bench", peer(config.address()), options);
    return new JraftMember(service, service.start(), machine);
  }

  private static PeerId peer(InetSocketAddress address) {
    return new PeerId(address.getAddress().getHostAddress(), address.getPort());
  }

  @Override
  public boolean isLeader() {
    return node.isLeader();
  }

  @Override
  public CompletableFuture<?> propose(byte[] command) {
    Response response = new Response();
    node.apply(new Task(ByteBuffer.wrap(command), response));
    return response;
  }

  @Override
  public void close() {
    service.shutdown();
    try {
      service.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Completes with the status of a proposal. */
  private static final class Response extends CompletableFuture<Status> implements Closure {
    @Override
    public void run(Status status) {
      if (status.isOk()) {
        complete(status);
      } else {
        completeExceptionally(new IllegalStateException(status.toString()));
      }
    }
  }

  /** Passes commands to the state machine. */
  private static final class Commands extends StateMachineAdapter {
    private final MapStateMachine machine;

    Commands(MapStateMachine machine) {
      this.machine = machine;
    }

    @Override
    public void onApply(Iterator entries) {
      while (entries.hasNext()) {
        ByteBuffer data = entries.getData().duplicate();
        byte[] command = new byte[data.remaining()];
        data.get(command);
        machine.apply(Bytes.wrap(command));
        if (entries.done() != null) {
          entries.done().run(Status.OK());
        }
        entries.next();
      }
    }
  }
}
