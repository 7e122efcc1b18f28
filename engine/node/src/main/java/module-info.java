/** A Raft node for applications that supply their own state machine. */
module dev.balsa.node {
  requires static org.jspecify;
  requires transitive dev.balsa.log;

  exports dev.balsa.node.admission;
  exports dev.balsa.node.divergence;
  exports dev.balsa.node.driver;
  exports dev.balsa.node.sessions;
  exports dev.balsa.node.timing;
  exports dev.balsa.node.transport;
  exports dev.balsa.node.turns;
  exports dev.balsa.node;
}
