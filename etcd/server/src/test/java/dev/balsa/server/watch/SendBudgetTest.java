package dev.balsa.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SendBudgetTest {
  private final List<String> calls = new ArrayList<>();
  private final SendBudget budget = new SendBudget(100, 2000);
  private final SendBudget.Sender older = sender("older");
  private final SendBudget.Sender waiter = sender("waiter");

  @BeforeEach
  void useItUp() {
    budget.charge(older, 50, 0);
    budget.charge(sender("younger"), 50, 10);
  }

  @Test
  void keepsFullStreamsIfNoneIsWaiting() {
    budget.step(1_000_000);
    assertThat(calls).isEmpty();
  }

  @Test
  void resumesWaiterWhenStreamDrains() {
    assertThat(budget.admits(waiter)).isFalse();
    budget.step(1999);
    assertThat(calls).isEmpty();
    budget.release(older);
    budget.step(1999);
    assertThat(calls).containsExactly("resume waiter");
  }

  @Test
  void abortsOnlyAsManyStalledStreamsAsNeeded() {
    assertThat(budget.admits(waiter)).isFalse();
    assertThat(budget.deadlineMillis()).isEqualTo(2000);
    budget.step(5000);
    assertThat(calls).containsExactly("abort older", "resume waiter");
  }

  private SendBudget.Sender sender(String name) {
    return new SendBudget.Sender() {
      @Override
      public void resume() {
        calls.add("resume " + name);
      }

      @Override
      public void abort() {
        calls.add("abort " + name);
      }
    };
  }
}
