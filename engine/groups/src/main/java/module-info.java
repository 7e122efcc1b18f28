/** Many Raft groups in one process. */
module dev.balsa.groups {
  requires static org.jspecify;
  requires transitive dev.balsa.net;

  exports dev.balsa.groups.journal;
  exports dev.balsa.groups;
}
