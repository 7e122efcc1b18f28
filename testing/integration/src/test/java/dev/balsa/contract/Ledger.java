package dev.balsa.contract;

import dev.balsa.Machine;

/** A state machine that adds amounts to a balance. */
public final class Ledger implements Machine<Long, Long, Long> {
  private long balance;

  @Override
  public Long apply(Long amount) {
    balance += amount;
    return balance;
  }

  @Override
  public Long save() {
    return balance;
  }

  @Override
  public void load(Long saved) {
    balance = saved;
  }
}
