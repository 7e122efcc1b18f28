package dev.balsa.simulator.invariants;

/**
 * The commit index passed to the state machine never exceeds the member's durable log (rule 4 of
 * docs/internals/design.md), so a crash never loses an applied entry.
 */
final class CommitIsDurable implements Property {
  @Override
  public void committing(Member member, long index, boolean isNews) {
    if (!member.keeps(index, member.log.termAt(index))) {
      throw new InvariantViolation(
          "applied entries are locally durable",
          member
              + " may apply up to "
              + index
              + ", but its durable log ends at "
              + member.durable.lastIndex());
    }
  }
}
