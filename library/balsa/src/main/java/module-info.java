/** Replicated data structures, which most programs embed. */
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
