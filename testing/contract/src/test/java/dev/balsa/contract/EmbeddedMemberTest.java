package dev.balsa.contract;

import dev.balsa.Balsa;
import java.nio.file.Path;
import java.util.List;

/** Runs the contracts on two embedded members. */
class EmbeddedMemberTest extends ContractSuite {
  @Override
  List<Balsa> start(Path directory) {
    return List.copyOf(startMembers(2, directory));
  }

  @Override
  public boolean has(Feature feature) {
    return true;
  }
}
