/** A Raft node for applications that supply their own state machine. */
@SuppressWarnings("module") // the targets of qualified exports are compiled later
module dev.balsa.node {
  requires static io.soabase.recordbuilder.core;
  requires static java.compiler; // for @Generated
  requires static org.jspecify;
  requires transitive dev.balsa.log;

  exports dev.balsa.node to
      dev.balsa,
      dev.balsa.kv,
      dev.balsa.net,
      dev.balsa.simulator,
      dev.balsa.testkit;
  exports dev.balsa.node.admission to
      dev.balsa,
      dev.balsa.net,
      dev.balsa.simulator;
  exports dev.balsa.node.divergence to
      dev.balsa;
  exports dev.balsa.node.driver to
      dev.balsa,
      dev.balsa.simulator,
      dev.balsa.testkit;
  exports dev.balsa.node.statefiles to
      dev.balsa,
      dev.balsa.simulator;
  exports dev.balsa.node.sessions to
      dev.balsa,
      dev.balsa.client,
      dev.balsa.simulator,
      dev.balsa.testkit;
  exports dev.balsa.node.transport to
      dev.balsa,
      dev.balsa.net,
      dev.balsa.simulator;
  exports dev.balsa.node.agents to
      dev.balsa,
      dev.balsa.net,
      dev.balsa.simulator;
}
