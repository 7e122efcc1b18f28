package dev.balsa.bench.jgroups;

import dev.balsa.bench.framework.MapStateMachine;
import dev.balsa.bench.framework.MemberConfig;
import dev.balsa.bench.library.Contestant;
import dev.balsa.bench.library.LibraryMember;
import dev.balsa.core.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.jgroups.JChannel;
import org.jgroups.protocols.FD_ALL3;
import org.jgroups.protocols.FRAG4;
import org.jgroups.protocols.MERGE3;
import org.jgroups.protocols.MFC;
import org.jgroups.protocols.TCP;
import org.jgroups.protocols.TCPPING;
import org.jgroups.protocols.UFC;
import org.jgroups.protocols.UNICAST3;
import org.jgroups.protocols.VERIFY_SUSPECT2;
import org.jgroups.protocols.pbcast.GMS;
import org.jgroups.protocols.pbcast.NAKACK2;
import org.jgroups.protocols.pbcast.STABLE;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.NO_DUPES;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.REDIRECT;
import org.jgroups.raft.RaftHandle;
import org.jgroups.raft.StateMachine;

/** A member of JGroups-raft, with TCP connections and a file-based log. */
record JgroupsMember(RaftHandle handle, MapStateMachine machine) implements LibraryMember {
  private static final byte[] NO_RESULT = new byte[0];

  /** Runs a {@link Contestant} in the given data directory. */
  public static void main(String[] args) {
    Contestant.run(Path.of(args[0]), JgroupsMember::start);
  }

  private static JgroupsMember start(MemberConfig config) throws Exception {
    String name = "member-" + config.id();
    TCP tcp = new TCP();
    tcp.setBindAddress(config.address().getAddress());
    tcp.setBindPort(config.address().getPort());
    tcp.setPortRange(0);
    RAFT raft =
        new RAFT()
            .members(config.ids().stream().map(id -> "member-" + id).toList())
            .raftId(name)
            .logDir(Files.createDirectories(config.directory()).toString())
            .logClass(FileBasedLog.class.getName())
            .maxLogSize(Contestant.SNAPSHOT_EVERY_BYTES)
            .logUseFsync(true); // Otherwise writes reach only the page cache.
    JChannel channel =
        new JChannel(
            tcp,
            new TCPPING().initialHosts(config.addresses()).setPortRange(0),
            new MERGE3(),
            new FD_ALL3(),
            new VERIFY_SUSPECT2(),
            new NAKACK2().useMcastXmit(false),
            new UNICAST3(),
            new STABLE(),
            new NO_DUPES(),
            new GMS().setJoinTimeout(1000),
            new UFC(),
            new MFC(),
            new FRAG4(),
            new ELECTION(),
            raft,
            new REDIRECT());
    channel.setName(name);
    MapStateMachine machine = new MapStateMachine();
    RaftHandle handle = new RaftHandle(channel, new Commands(machine));
    channel.connect("bench");
    return new JgroupsMember(handle, machine);
  }

  @Override
  public boolean isLeader() {
    return handle.isLeader();
  }

  @Override
  public CompletableFuture<?> propose(byte[] command) {
    try {
      return handle.setAsync(command, 0, command.length);
    } catch (Exception e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  @Override
  public void close() {
    handle.channel().close();
  }

  /** Passes commands to the state machine. */
  private record Commands(MapStateMachine machine) implements StateMachine {
    @Override
    public byte[] apply(byte[] data, int offset, int length, boolean serializeResponse) {
      machine.apply(Bytes.wrap(Arrays.copyOfRange(data, offset, offset + length)));
      return NO_RESULT;
    }

    @Override
    public void readContentFrom(DataInput in) throws IOException {
      byte[] snapshot = new byte[in.readInt()];
      in.readFully(snapshot);
      machine.restore(new ByteArrayInputStream(snapshot));
    }

    @Override
    public void writeContentTo(DataOutput out) throws IOException {
      ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
      machine.snapshot().writeTo(snapshot);
      out.writeInt(snapshot.size());
      out.write(snapshot.toByteArray());
    }
  }
}
