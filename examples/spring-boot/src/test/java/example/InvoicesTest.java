package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.balsa.Balsa;
import dev.balsa.exception.LockLostException;
import dev.balsa.recipes.Hold;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest(properties = {"balsa.local=true", "ledger=target/test-ledger.txt"})
class InvoicesTest {
  @Test
  void onlyTheHolderTakesNumbers(@Autowired Invoices invoices, @Autowired Balsa balsa)
      throws Exception {
    assertThat(invoices.create(0)).isEqualTo(1);

    Hold former = balsa.lock("ledger").acquire();
    former.close();
    assertThatThrownBy(() -> invoices.nextNumber(former)).isInstanceOf(LockLostException.class);

    assertThat(invoices.create(0)).isEqualTo(2);
  }
}
