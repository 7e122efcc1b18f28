/** The durable log. */
module dev.balsa.log {
  requires static org.jspecify;
  requires transitive dev.balsa.core;

  exports dev.balsa.log.backup;
  exports dev.balsa.log.directory;
  exports dev.balsa.log.disk;
  exports dev.balsa.log.listing;
  exports dev.balsa.log.segments;
  exports dev.balsa.log.snapshots;
  exports dev.balsa.log;
}
