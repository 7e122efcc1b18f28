package dev.balsa.core;

import java.util.List;

/**
 * The state of a server after a turn.
 *
 * @param votedFor the member that got its vote in this term, or {@link HardState#NONE}
 * @param leader the leader that it knows, or {@link HardState#NONE}
 * @param lastIndex index of the last entry of its log
 * @param durableIndex index of the last durable entry of its log
 * @param commitIndex index of the last entry that is known to be committed and is durable here
 * @param snapshotIndex index of the last entry that the newest snapshot replaces, 0 if there is
 *     none
 * @param configuration the configuration in force; until it is committed, another leader may undo
 *     it (§6)
 * @param configurationIsCommitted whether it is known to be committed
 * @param diskFull whether its disk has no room for more entries
 * @param followers on the leader the followers that have answered it in this term, ascending by
 *     member; else empty. A core may give a list whose elements are read only on access, by any
 *     thread, and have the values of that moment
 */
public record CoreStatus(
    RoleName role,
    long term,
    long votedFor,
    long leader,
    long lastIndex,
    long durableIndex,
    long commitIndex,
    long snapshotIndex,
    ConfigurationAt configuration,
    boolean configurationIsCommitted,
    boolean diskFull,
    List<FollowerStatus> followers) {
  /** The same with a copy of the followers, which no longer changes. */
  public CoreStatus settled() {
    return new CoreStatus(
        role,
        term,
        votedFor,
        leader,
        lastIndex,
        durableIndex,
        commitIndex,
        snapshotIndex,
        configuration,
        configurationIsCommitted,
        diskFull,
        List.copyOf(followers));
  }
}
