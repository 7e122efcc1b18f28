package dev.balsa.node;

import dev.balsa.core.Configuration;
import dev.balsa.core.CoreStatus;

/**
 * The members of a cluster, as one of them knows them.
 *
 * @param configuration the configuration in force; until it is committed, another leader may undo
 *     it (§6)
 * @param index index of the configuration's entry, or of the snapshot that holds it; 0 if the
 *     cluster began with it
 * @param isCommitted whether it is known to be committed
 */
public record MembershipView(Configuration configuration, long index, boolean isCommitted) {
  /** The members that a core knows. */
  public static MembershipView of(CoreStatus core) {
    return new MembershipView(
        core.configuration().configuration(),
        core.configuration().index(),
        core.configurationIsCommitted());
  }

  /** Whether a membership change is going on. */
  public boolean isChanging() {
    return !isCommitted || !configuration.isStable();
  }
}
