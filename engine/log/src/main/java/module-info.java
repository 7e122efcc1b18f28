/** The durable log. */
@SuppressWarnings("module") // the targets of qualified exports are compiled later
module dev.balsa.log {
  requires static io.soabase.recordbuilder.core;
  requires static java.compiler; // for @Generated
  requires static java.logging;
  requires static org.jspecify;
  requires transitive dev.balsa.core;

  exports dev.balsa.log to
      dev.balsa,
      dev.balsa.client,
      dev.balsa.kv,
      dev.balsa.net,
      dev.balsa.node,
      dev.balsa.simulator,
      dev.balsa.testkit;
  exports dev.balsa.log.backup to
      dev.balsa,
      dev.balsa.simulator;
  exports dev.balsa.log.directory to
      dev.balsa,
      dev.balsa.net,
      dev.balsa.node,
      dev.balsa.simulator,
      dev.balsa.testkit;
  exports dev.balsa.log.disk to
      dev.balsa,
      dev.balsa.net,
      dev.balsa.node;
  exports dev.balsa.log.statefiles to
      dev.balsa,
      dev.balsa.kv,
      dev.balsa.node,
      dev.balsa.simulator,
      dev.balsa.testkit;
  exports dev.balsa.log.listing to
      dev.balsa,
      dev.balsa.simulator;
  exports dev.balsa.log.segments to
      dev.balsa,
      dev.balsa.node,
      dev.balsa.simulator;
  exports dev.balsa.log.snapshots to
      dev.balsa,
      dev.balsa.node,
      dev.balsa.simulator;
}
