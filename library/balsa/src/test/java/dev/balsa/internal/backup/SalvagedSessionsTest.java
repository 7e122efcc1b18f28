package dev.balsa.internal.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.balsa.Clusters;
import dev.balsa.Machine;
import dev.balsa.core.Bytes;
import dev.balsa.internal.machine.MachineCommand;
import dev.balsa.internal.member.EmbeddedMember;
import dev.balsa.internal.member.MemberConfig;
import dev.balsa.internal.settings.StoreMemory;
import dev.balsa.kv.Commands;
import dev.balsa.kv.StoreLimits;
import dev.balsa.kv.StoreView;
import dev.balsa.kv.requests.PutRequest;
import dev.balsa.kv.requests.RangeRequest;
import dev.balsa.log.backup.ImportDirectory;
import dev.balsa.node.sessions.SessionCommand;
import dev.balsa.node.sessions.SessionLimits;
import dev.balsa.node.sessions.SessionResult;
import dev.balsa.testing.Await;
import dev.balsa.testing.Seeds;
import dev.balsa.testing.SystemTest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a salvage applies exactly those commands of sessions that the cluster applied. */
@SystemTest
class SalvagedSessionsTest {
  private static final SessionLimits LIMITS = new SessionLimits(8, 64, 1024, 4096, 3_600_000);

  /** Returns as many bytes as a command asks for. */
  static final class Zeros implements Machine<Integer, byte[], Integer> {
    @Override
    public byte[] apply(Integer length) {
      return new byte[length];
    }

    @Override
    public Integer save() {
      return 0;
    }

    @Override
    public void load(Integer saved) {}
  }

  @TempDir Path directory;

  private final List<Bytes> machineCommands = new ArrayList<>();

  @Test
  void appliesSameCommandsAsCluster() throws Exception {
    // A spill would take a snapshot, and the salvage would not replay the earlier commands.
    StoreMemory memory = new StoreMemory(0, 1 << 20, 1 << 20);
    MemberConfig cluster =
        Clusters.of(1)
            .settings(Clusters.SETTINGS.withMemory(memory))
            .machine(Zeros::new)
            .directory(directory.resolve("data"));
    List<String> keys;
    try (EmbeddedMember member = cluster.start(1)) {
      member.map("ready", String.class).put("k", "v");
      sendCommands(member);
      keys = keys(member.store().view());
      member.backUp(directory.resolve("backup"));
    }
    try (ImportDirectory target = new ImportDirectory(directory.resolve("new"))) {
      Salvage salvage = Salvage.read(directory.resolve("backup"), target, memory.tableSettings());
      assertThat(keys(salvage.store().view())).isEqualTo(keys);
      assertThat(salvage.machineCommands().stream().filter(c -> MachineCommand.decode(c) != null))
          .containsExactlyElementsOf(machineCommands);
    }
  }

  /** Sends writes and commands with large results in sessions that rarely acknowledge them. */
  private void sendCommands(EmbeddedMember member) throws Exception {
    SplittableRandom random = new SplittableRandom(Seeds.FIRST);
    for (int owner = 0; owner < 6; owner++) {
      long session = SessionCommand.REMOTE_MIN + owner;
      send(member, new SessionCommand.Open(LIMITS, session, 0, owner));
      long number = 1;
      for (int step = 0; step < 12; step++) {
        boolean isForMachine = step == 0 || random.nextBoolean();
        Bytes command =
            isForMachine
                ? new MachineCommand("Zeros", Bytes.utf8("" + random.nextInt(4096))).encode()
                : Commands.encode(
                    PutRequest.of(Bytes.utf8("key " + owner + " " + step), Bytes.EMPTY),
                    StoreLimits.DEFAULT);
        if (send(member, new SessionCommand.Numbered(session, number, 1, 0, command))
            instanceof SessionResult.Done) {
          number++;
          if (isForMachine) {
            machineCommands.add(command);
          }
        }
      }
    }
  }

  private static List<String> keys(StoreView view) {
    return view.range(RangeRequest.prefix(Bytes.utf8("key "))).kvs().stream()
        .map(pair -> pair.key().utf8())
        .toList();
  }

  private static SessionResult send(EmbeddedMember member, SessionCommand command)
      throws Exception {
    return SessionResult.decode(Await.result(member.raftNode().propose(command.encode())));
  }
}
