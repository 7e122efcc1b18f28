/** The Raft consensus algorithm as a deterministic function of events. */
module dev.balsa.core {
  requires static org.jspecify;

  exports dev.balsa.core;
  exports dev.balsa.core.json;
}
