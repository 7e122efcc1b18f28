/** The Raft consensus algorithm as a deterministic function of events. */
@SuppressWarnings("module") // the targets of qualified exports are compiled later
module dev.balsa.core {
  requires static org.jspecify;

  exports dev.balsa.core to
      dev.balsa,
      dev.balsa.client,
      dev.balsa.kv,
      dev.balsa.log,
      dev.balsa.net,
      dev.balsa.node,
      dev.balsa.simulator,
      dev.balsa.testkit;
  exports dev.balsa.core.json to
      dev.balsa;
  exports dev.balsa.core.safety to
      dev.balsa.simulator;
}
