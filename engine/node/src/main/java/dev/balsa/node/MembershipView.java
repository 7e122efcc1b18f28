package dev.balsa.node;

import dev.balsa.core.Configuration;
import dev.balsa.core.CoreStatus;

/**
 * One member's view of the cluster membership.
 *
 * @param configuration the current configuration; another leader may roll it back until it is
 *     committed (§6)
 * @param index the index of the entry or snapshot that contains the configuration, or 0 for the
 *     initial configuration
 * @param isCommitted whether the configuration is known to be committed
 */
public record MembershipView(Configuration configuration, long index, boolean isCommitted) {
  /** Returns the view of the given core. */
  public static MembershipView of(CoreStatus core) {
    return new MembershipView(
        core.configuration().configuration(),
        core.configuration().index(),
        core.configurationIsCommitted());
  }

  /** Returns whether a membership change is in progress. */
  public boolean isChanging() {
    return !isCommitted || !configuration.isStable();
  }
}
