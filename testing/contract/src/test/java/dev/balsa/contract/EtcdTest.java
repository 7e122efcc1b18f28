package dev.balsa.contract;

import static dev.balsa.contract.Deployment.assertRejected;

import dev.balsa.Balsa;
import dev.balsa.exception.RejectedException.Reason;
import dev.balsa.testing.Prerequisites;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs the contracts on clients of etcd. */
class EtcdTest extends ContractSuite {
  private String[] endpoints = {};

  @Override
  List<Balsa> start(Path directory) throws Exception {
    List<String> etcd = List.of(Prerequisites.program("etcd").toString());
    endpoints = endpoints(startServers(1, etcd, directory));
    return List.of(connect(endpoints), connect(endpoints));
  }

  @Override
  public boolean has(Feature feature) {
    return false;
  }

  @Test
  void clientThatRequiresExactlyOnceIsRejected() {
    assertRejected(
        Reason.UNSUPPORTED,
        () -> {
          try (Balsa strict = Balsa.client(endpoints).requireExactlyOnce().connect()) {
            strict.counter(Deployment.newName()).add(1);
          }
        });
  }
}
