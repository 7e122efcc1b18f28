/** The replicated key-value state machine. */
@SuppressWarnings("module") // the targets of qualified exports are compiled later
module dev.balsa.kv {
  requires static io.soabase.recordbuilder.core;
  requires static java.compiler; // for @Generated
  requires static org.jspecify;
  requires transitive dev.balsa.node;

  exports dev.balsa.kv to
      dev.balsa,
      dev.balsa.client,
      dev.balsa.simulator,
      dev.balsa.testkit;
  exports dev.balsa.kv.auth to
      dev.balsa,
      dev.balsa.simulator;
  exports dev.balsa.kv.codec to
      dev.balsa,
      dev.balsa.simulator,
      dev.balsa.testkit;
  exports dev.balsa.kv.duties to
      dev.balsa,
      dev.balsa.simulator;
  exports dev.balsa.kv.history to
      dev.balsa,
      dev.balsa.client,
      dev.balsa.simulator,
      dev.balsa.testkit;
  exports dev.balsa.kv.requests to
      dev.balsa,
      dev.balsa.client,
      dev.balsa.simulator,
      dev.balsa.testkit;
  exports dev.balsa.kv.responses to
      dev.balsa,
      dev.balsa.client,
      dev.balsa.simulator,
      dev.balsa.testkit;
  exports dev.balsa.kv.table to
      dev.balsa,
      dev.balsa.client,
      dev.balsa.simulator,
      dev.balsa.testkit;
  exports dev.balsa.kv.watch to
      dev.balsa,
      dev.balsa.client,
      dev.balsa.simulator,
      dev.balsa.testkit;
}
