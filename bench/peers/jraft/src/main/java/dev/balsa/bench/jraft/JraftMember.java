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
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.option.NodeOptions;
import com.alipay.sofa.jraft.option.RaftOptions;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import dev.balsa.bench.framework.MapStateMachine;
import dev.balsa.bench.framework.MemberConfig;
import dev.balsa.bench.library.Contestant;
import dev.balsa.bench.library.LibraryMember;
import dev.balsa.core.Bytes;
import dev.balsa.node.FrozenState;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** A member of SOFAJRaft, with its own RPC and a log in RocksDB. */
record JraftMember(RaftGroupService service, Node node, MapStateMachine machine)
    implements LibraryMember {
  private static final int HEARTBEAT_MILLIS = 100;

  /** Runs a {@link Contestant} in the given data directory. */
  public static void main(String[] args) {
    Contestant.run(Path.of(args[0]), JraftMember::start);
  }

  private static JraftMember start(MemberConfig config) throws IOException {
    List<PeerId> peers = config.addresses().stream().map(JraftMember::peer).toList();
    Path directory = Files.createDirectories(config.directory());
    MapStateMachine machine = new MapStateMachine();
    RaftOptions raft = new RaftOptions();
    raft.setSync(true);
    raft.setElectionHeartbeatFactor(Contestant.TIMEOUT_MILLIS / HEARTBEAT_MILLIS);
    NodeOptions options = new NodeOptions();
    options.setElectionTimeoutMs(Contestant.TIMEOUT_MILLIS);
    options.setRpcDefaultTimeout(Contestant.TIMEOUT_MILLIS);
    options.setRaftOptions(raft);
    options.setFsm(new Commands(machine));
    options.setInitialConf(new Configuration(peers));
    options.setLogUri(directory.resolve("log").toString());
    options.setRaftMetaUri(directory.resolve("meta").toString());
    options.setSnapshotUri(directory.resolve("snapshot").toString());
    // It checks once a second whether enough entries have been applied.
    options.setSnapshotIntervalSecs(1);
    options.setSnapshotLogIndexMargin((int) (Contestant.SNAPSHOT_EVERY_BYTES / Contestant.BYTES));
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
    private static final String FILE = "state";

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

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
      FrozenState state = machine.snapshot();
      Thread.ofPlatform().start(() -> done.run(save(state, writer)));
    }

    private static Status save(FrozenState state, SnapshotWriter writer) {
      try (var out = new FileOutputStream(Path.of(writer.getPath(), FILE).toFile())) {
        state.writeTo(out);
        out.getFD().sync();
        writer.addFile(FILE);
        return Status.OK();
      } catch (IOException e) {
        return new Status(RaftError.EIO, "%s", e);
      }
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
      try (InputStream in = Files.newInputStream(Path.of(reader.getPath(), FILE))) {
        machine.restore(in);
        return true;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
