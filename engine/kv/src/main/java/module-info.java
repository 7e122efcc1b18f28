/** The replicated key-value state machine. */
module dev.balsa.kv {
  requires static org.jspecify;
  requires transitive dev.balsa.node;

  exports dev.balsa.kv.duties;
  exports dev.balsa.kv.requests;
  exports dev.balsa.kv.responses;
  exports dev.balsa.kv.watch;
  exports dev.balsa.kv.auth;
  exports dev.balsa.kv;
}
