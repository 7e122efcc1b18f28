package dev.balsa.testkit;

import dev.balsa.Balsa;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Examines the members and clients of one cluster. Only Balsa's own tests install such a check. */
interface InstanceCheck {
  /** Creates the check of each new cluster. */
  AtomicReference<Supplier<InstanceCheck>> FACTORY =
      new AtomicReference<>(() -> new InstanceCheck() {});

  default void onStart(Balsa instance, SimulatedProcess process, ThreadScheduler scheduler) {}

  /** Is called when the test closes the cluster, while simulated time can still advance. */
  default void beforeEnd(TestCluster cluster) {}
}
