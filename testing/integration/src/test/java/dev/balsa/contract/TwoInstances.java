package dev.balsa.contract;

import dev.balsa.Balsa;
import dev.balsa.testing.Await;
import java.util.concurrent.Callable;

/** The part of a {@link Deployment} that the test kit can provide too. */
interface TwoInstances {
  Balsa first();

  Balsa second();

  /** Lets time pass until a condition holds. */
  default void until(String description, Callable<Boolean> condition) {
    Await.until(description, condition);
  }
}
