package dev.balsa.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.server.ClientPort;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the contracts on clients of an embedded member. */
class ClientPortTest extends ContractSuite {
  private List<BalsaMember> members = List.of();

  @Override
  List<InetSocketAddress> start(Path directory) {
    members = startMembers(1, directory);
    return List.of(openPort(members.getFirst()));
  }

  @Override
  public boolean has(Feature feature) {
    return true;
  }

  @Test
  void memberSeesCommandsAndWritesOfClient() {
    BalsaMember member = members.getFirst();
    long balance = first().machine("Ledger", Long.class, Long.class).apply(7L);
    assertThat(member.machine(Ledger.class).read(Ledger::save)).isEqualTo(balance);
    String name = Deployment.newName();
    first().counter(name).add(3);
    assertThat(member.counter(name).get()).isEqualTo(3);
  }

  @Test
  void plaintextPortMustBeOnLoopback() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> ClientPort.open(members.getFirst(), new InetSocketAddress(0)));
  }
}
