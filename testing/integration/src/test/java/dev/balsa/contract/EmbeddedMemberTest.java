package dev.balsa.contract;

import dev.balsa.Balsa;
import dev.balsa.BalsaMember;
import dev.balsa.testing.SystemTest;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the whole contract on two embedded members. */
@SystemTest
class EmbeddedMemberTest extends ContractSuite implements WholeContract {
  private List<BalsaMember> members = List.of();

  /** By default, the members have tables and a raised level. */
  EmbeddedMemberTest() {
    super(/* seedOffset= */ 4);
  }

  @Override
  List<InetSocketAddress> start() {
    members = startMembers(2);
    return List.of(openConfiguredPort(members.getFirst()));
  }

  @Override
  List<Balsa> twoInstances() {
    return List.copyOf(members);
  }

  @Override
  public Balsa newInstance() {
    return startMembers(1).getFirst();
  }

  @Override
  public List<Balsa> newInstanceAndObserver() {
    return List.copyOf(startMembers(3).subList(0, 2));
  }

  @Override
  public boolean has(Feature feature) {
    return true;
  }

  /** Overridden so that it also runs outside the campaign. */
  @Test
  @Override
  public void largeDeque() {
    WholeContract.super.largeDeque();
  }
}
