package dev.balsa.core;

/**
 * Tracks this server's own membership and reports configuration changes (dissertation chapter 4).
 */
final class Membership {
  /*
   * Implementation note: which servers may start an election. A server that is not in the latest
   * configuration may still be needed: if it alone has that entry, its log is the longest and no
   * other server can win an election (dissertation §4.2.2). It therefore campaigns, without
   * counting its own vote, as long as the entry is not known to be committed and it is a voter in
   * the previous configuration. After that, it stops campaigning.
   *
   * A removed server that missed the commit would request pre-votes forever. To prevent this, a
   * server whose committed configuration excludes the requester returns the index of that
   * configuration. The requester accepts this only if it has no later configuration. Its own
   * configurations are then identical, older, or will never commit, so the removal is the latest
   * decision about it. Accepting the removal is always safe: a server that never campaigns does no
   * harm, and it participates again if a leader sends it a configuration that includes it.
   */
  private final long id;
  private final ConfigurationHistory configurations;
  private final EffectCollector effects;
  private Configuration reportedConfiguration;
  private long reportedIndex;
  private boolean reportedCommitted;
  private long reportedCommitIndex;
  private long removedAtIndex;
  private boolean removalReported;

  Membership(
      long id, ConfigurationHistory configurations, EffectCollector effects, long commitIndex) {
    this.id = id;
    this.configurations = configurations;
    this.effects = effects;
    this.reportedConfiguration = configurations.latest();
    this.reportedIndex = configurations.latestIndex();
    this.reportedCommitted = reportedIndex <= commitIndex;
    this.reportedCommitIndex = commitIndex;
  }

  /** Returns whether this server may start an election. */
  boolean mayCampaign(long commitIndex) {
    return !isRemoved() && configurations.votesFrom(commitIndex, id);
  }

  /** Returns whether this server is the sole voter. */
  boolean isSoleVoter() {
    Configuration latest = configurations.latest();
    return latest.voters().size() == 1 && latest.isQuorum(member -> member == id);
  }

  /**
   * Returns the index of the committed configuration if both it and the latest configuration
   * exclude the server; otherwise 0.
   */
  long absentSince(long server, long commitIndex) {
    ConfigurationAt committed = configurations.asOf(commitIndex);
    boolean absent =
        !committed.configuration().isNone()
            && !committed.configuration().isMember(server)
            && !configurations.latest().isMember(server);
    return absent ? committed.index() : 0;
  }

  /** Handles a report that the committed configuration at the index excludes this server. */
  void onRemovalReported(long index) {
    if (index > 0 && index >= configurations.latestIndex()) {
      remove(index);
    }
  }

  private boolean isRemoved() {
    return removedAtIndex > 0 && removedAtIndex >= configurations.latestIndex();
  }

  /**
   * Detects a removal when a snapshot replaces the log. Uncommitted configurations are ignored,
   * because the snapshot may predate the addition of this server.
   */
  void replaced(SnapshotMeta meta, long commitIndex) {
    if (configurations.asOf(commitIndex).configuration().isMember(id)
        && !meta.configuration().isMember(id)) {
      remove(meta.index());
    }
  }

  /** Reports the configuration changes of this turn. */
  void endTurn(long commitIndex) {
    if (commitIndex > reportedCommitIndex) {
      for (ConfigurationAt each : configurations.between(reportedCommitIndex, commitIndex)) {
        // A snapshot may repeat a configuration that was already reported as committed.
        if (!reportedCommitted || !each.configuration().equals(reportedConfiguration)) {
          report(each, true);
        }
        reportedIndex = each.index();
      }
      reportedCommitIndex = commitIndex;
      ConfigurationAt committed = configurations.asOf(commitIndex);
      if (committed.index() == configurations.latestIndex()
          && !committed.configuration().isMember(id)
          && configurations.wasMemberBefore(committed.index(), id)) {
        remove(committed.index());
      }
    }
    if (configurations.latestIndex() != reportedIndex
        || !configurations.latest().equals(reportedConfiguration)) {
      report(configurations.asOf(Long.MAX_VALUE), configurations.latestIndex() <= commitIndex);
      removalReported &= isRemoved();
    }
  }

  private void report(ConfigurationAt each, boolean committed) {
    reportedConfiguration = each.configuration();
    reportedIndex = each.index();
    reportedCommitted = committed;
    effects.observe(new Effect.ConfigurationChanged(each.index(), each.configuration(), committed));
  }

  private void remove(long index) {
    removedAtIndex = index;
    if (!removalReported) {
      removalReported = true;
      effects.observe(new Effect.Removed(index));
    }
  }
}
