package dev.balsa.testkit;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** The failing test of docs/library/testing.md, which {@link TestingPageTest} runs. */
@org.junit.jupiter.api.Disabled("fails on purpose")
class BillingTest {
  @SeedTest(seeds = 100)
  void invoiceNumbersAreUnique(SeedRun run) {
    run.application(app -> {
      List<Integer> mailed = new ArrayList<>(); // outside the processes, so it survives their crashes
      app.clients(2, balsa -> Billing.run(balsa, mailed));
      app.always("no number is mailed twice", () -> Set.copyOf(mailed).size() == mailed.size());
      app.eventually("100 invoices are mailed", balsa -> mailed.size() >= 100);
    });
  }
}
