/** Many Raft groups in one process. */
@SuppressWarnings("module") // the targets of qualified exports are compiled later
module dev.balsa.groups {
  requires static org.jspecify;
  requires transitive dev.balsa.net;

  exports dev.balsa.groups to
      dev.balsa.simulator;
  exports dev.balsa.groups.journal to
      dev.balsa.simulator;
}
