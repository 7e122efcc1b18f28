package dev.balsa.simulator.invariants;

/**
 * The commit index handed to the state machine does not exceed the durable entries of this member
 * (rule 4 of docs/internals/design.md), so that a crash never loses an applied entry.
 */
final class CommitIsDurable implements Property {
  @Override
  public void committing(Member member, long index, boolean isNews) {
    if (!member.keeps(index, member.log.termAt(index))) {
      throw new BrokenProperty(
          "applied entries are durable here",
          member
              + " may apply up to "
              + index
              + " and its disk holds up to "
              + member.durable.lastIndex());
    }
  }
}
