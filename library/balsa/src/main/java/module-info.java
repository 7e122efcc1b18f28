/** The embedded library: replicated data structures, coordination recipes and state machines. */
module dev.balsa {
  requires static org.jspecify;
  requires transitive dev.balsa.kv;
  requires transitive dev.balsa.net;
  requires transitive tools.jackson.databind;

  exports dev.balsa.backup;
  exports dev.balsa;
  exports dev.balsa.recipes;
  exports dev.balsa.telemetry;
}
