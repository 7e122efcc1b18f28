package dev.balsa.contract;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.testing.SystemTest;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;

/** Runs the contracts on two embedded members. */
@SystemTest
class EmbeddedMemberTest extends ContractSuite {
  private List<BalsaMember> members = List.of();
  private Path directory = Path.of("");

  @Override
  List<InetSocketAddress> start(Path parent) {
    directory = parent;
    members = startMembers(2, directory);
    return List.of(openPort(members.getFirst()));
  }

  @Override
  List<Balsa> twoInstances() {
    return List.copyOf(members);
  }

  @Override
  public Balsa newInstance() {
    return startMembers(1, directory).getFirst();
  }

  @Override
  public boolean has(Feature feature) {
    return true;
  }
}
